#include "pbft.h"

#include "parts/bft.h"
#include "scene.h"
#include "situation.h"

lane_set pbft_played(struct play *p, int skipped, int count)
{
	lane_set nodes = 0;
	for (int i = skipped; i < skipped + count; i++)
		nodes |= lane_bit(i < N4 ? i : i + 1);
	assert(!(nodes & ~scene_all(p)));
	return nodes;
}

const char *pbft_signed_body(struct play *p, int node, const char *members, const char *more)
{
	return play_text(p, "{%s%s,\"sig\":\"%s\"}", members, more, play_signature(p, node, members));
}

uint64_t pbft_send_from(struct play *p, lane_set nodes, const char *members, const char *more)
{
	uint64_t seq = 0;
	for (; nodes; nodes &= nodes - 1)
		seq = play_inject(p, &(struct injection){ lane_first(nodes), N4,
			pbft_signed_body(p, lane_first(nodes), members, more), "a scripted message", true });
	play_for(p, 1);
	return seq;
}

uint64_t pbft_send_forged(struct play *p, int node, const char *members, const char *more)
{
	const char *body = play_text(p, "{%s%s,\"sig\":\"%s\"}", members, more, play_digest(p, members));
	uint64_t seq = play_inject(p, &(struct injection){ node, N4, body, "a message with an invalid signature", true });
	play_for(p, 1);
	return seq;
}

const char *pbft_no_op_certificate(struct play *p, int view, int number)
{
	const char *sigs = "";
	for (lane_set rest = pbft_played(p, 0, bft_quorum(p)); rest; rest &= rest - 1) {
		int node = lane_first(rest);
		const char *type = node == pbft_primary(p, view) ? "pre_prepare" : "prepare";
		sigs = play_text(p, "%s%s\"%s\":\"%s\"", sigs, *sigs ? "," : "", play_node_name(p, node),
			play_signature(p, node, pbft_members(p, type, view, number, PBFT_NULL)));
	}
	return play_text(p, "{\"view\":%d,\"number\":%d,\"digest\":\"null\",\"sigs\":{%s}}", view, number, sigs);
}

const char *pbft_change_evidence(struct play *p, const char *prepared)
{
	return play_text(p, ",\"stable\":{\"view\":0,\"number\":0,\"digest\":\"null\",\"sigs\":{}},\"prepared\":[%s]",
		prepared);
}

uint64_t pbft_request_view(struct play *p, lane_set nodes, int64_t view)
{
	return pbft_send_from(p, nodes, pbft_members(p, "view_change", view, 0, play_digest(p, "")),
		pbft_change_evidence(p, ""));
}

uint64_t pbft_send_request(struct play *p, int client)
{
	return play_send_body(p, client, N4, SLICE("{\"type\":\"add\",\"amount\":1}"), BFT_REPLY_MS)->call_seq;
}

struct search {
	uint64_t read;
	int64_t above;
	const struct event *found;
};

static bool has_requested(struct play *p, void *arg)
{
	struct search *s = arg;
	while (!s->found && s->read < trace_count(play_trace(p))) {
		const struct event *e = message_since(p, s->read, EVENT_SEND, "view_change", lane_bit(N4), scene_all(p));
		s->read = e ? e->seq : trace_count(play_trace(p));
		s->found = e && bft_int(e, "view") > s->above ? e : NULL;
	}
	return s->found != NULL;
}

const struct event *pbft_await_request(struct play *p, uint64_t since, int64_t above, int64_t ms)
{
	struct search s = { since, above, NULL };
	if (!has_requested(p, &s))
		play_until(p, has_requested, &s, ms);
	return s.found;
}

const char *pbft_say_request(struct play *p, const struct event *e, int64_t ms)
{
	return e ? play_text(p, "requested view %lld", (long long)bft_int(e, "view")) :
		play_text(p, "sent none within %lld s", (long long)(ms / 1000));
}

void pbft_play_script(struct play *p)
{
	if (!bft_is_timed(p))
		return;
	play_note(p, "the grader plays all replicas but n4");
	play_replace(p, scene_all(p) & ~lane_bit(N4));
	enum pbft_script *drawn = PLAY_STATE(p, enum pbft_script);
	while (*drawn < STALLED_VIEWS && !rng_below(play_rng(p), 2))
		++*drawn;
	play_phases(p, NULL);
	if (*drawn == STALLED_VIEWS)
		pbft_send_request(p, 1); /* a run without any request does not pass */
}

bool pbft_is_drawn(struct play *p) { return *PLAY_STATE(p, enum pbft_script) == play_phase_number(p); }

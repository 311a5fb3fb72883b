#include "pbft_catch_up.h"

#include "inject.h"
#include "parts/bft.h"
#include "pbft_votes.h"
#include "scene.h"
#include "swarm.h"

/* Four at a time, from this many clients in turn. */
static void add_concurrently(struct play *p, int rounds, int clients)
{
	enum { CLIENTS = 4 };
	const struct op *adds[CLIENTS];
	for (int round = 0; round < rounds; round++) {
		for (int i = 0; i < CLIENTS; i++) {
			const char *body = play_text(p, "{\"type\":\"add\",\"amount\":%d}", round + i);
			adds[i] = play_send_body(p, 1 + (round * CLIENTS + i) % clients, ALL_NODES, slice_of(body), BFT_REPLY_MS);
		}
		for (int i = 0; i < CLIENTS; i++) {
			play_wait(p, adds[i]);
			if (adds[i]->status != OP_OK)
				pbft_judge_votes(p);
			need_answer(p, adds[i]);
		}
	}
}

/* The lesson leaves the format of a state open, so it is in a message of any other type. */
static bool may_be_state(struct play *p, const struct event *e)
{
	static const char *const fixed[] = { "pre_prepare", "prepare", "commit", "checkpoint", "view_change", "new_view",
		"add", "read" };
	for (size_t i = 0; i < ARRAY_LEN(fixed); i++)
		if (slice_is(trace_type_name(play_trace(p), e->type), fixed[i]))
			return false;
	return *bft_string(p, e, "type") != '\0';
}

/* Delivers the first state from a correct replica after that place again. */
static void repeat_state(struct play *p, uint64_t since)
{
	for (uint64_t seq = since; seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && (e->src == N2 || e->src == N3) && e->dst == N4 && may_be_state(p, e)) {
			play_inject(p, &(struct injection){ e->src, N4, play_text(p, "%.*s", SLICE_ARG(e->text)),
				"a late duplicate", false });
			return;
		}
	}
}

static bool is_long_absence(struct play *p)
{
	return swarm_option(p, "a long absence") && swarm_option(p, "many clients") &&
		play_supports(p, EXACT_TIME, "the full length of a long outage");
}

/* n1 orders nothing in view 0, and lies about its state. n4 then requests view 1 after that has started, which is
 * when the lesson promises it a state transfer. */
void pbft_play_catch_up(struct play *p)
{
	enum { TRANSFER_MS = 1500, LONG_MS = 65000 };
	bool is_long = is_long_absence(p);
	int clients = is_long ? 68 : 4;
	play_cut_off(p, lane_bit(N4));
	add_concurrently(p, is_long ? 38 : 8, clients);
	play_for(p, is_long ? LONG_MS : TRANSFER_MS);
	play_heal(p);
	*PLAY_STATE(p, uint64_t) = trace_count(play_trace(p)); /* the state is transferred after this place */
	play_latency(p, lane_bit(N2) | lane_bit(N3), lane_bit(N4), 5, 0, DIST_CONSTANT);
	play_for(p, TRANSFER_MS);
	play_pause(p, N1);
	add_concurrently(p, 5, clients);
	const struct event *state = event_after(p, 0, EVENT_SEND, "state");
	if (!state || !*bft_string(p, state, "text"))
		play_skip(p, "the rejection of a forged state", "the grader cannot forge this node's format of state transfer");
}

bool pbft_has_late_state(struct play *p) { return !is_long_absence(p) && swarm_option(p, "a late state"); }

void pbft_play_late_state(struct play *p)
{
	repeat_state(p, *PLAY_STATE(p, uint64_t));
	add_concurrently(p, 6, 4);
}

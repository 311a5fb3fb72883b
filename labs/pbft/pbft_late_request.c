#include "pbft.h"

#include "parts/bft.h"
#include "query.h"
#include "scene.h"

enum { LATE_MS = 50, REPLY_MS = 440, FIRST_MSG_ID = 1000 }; /* together less than a replica's timeout */

static const struct wording no_reply = { "Liveness: a backup waits for a request that has not arrived",
	SOURCE_GUIDE ", part 1", "a reply from every replica to a read that reached {x} 50 ms after the others",
	"none from {y} within 440 ms after {@a}",
	"does your replica keep a pre_prepare and the votes for an unknown request, "
	"and vote and execute when it arrives?",
	.kind = FINDING_LIVENESS, .lesson_rule = RULE_VALIDITY, .subject = SUBJECT("request", "read", 0) };

static void send_read(struct play *p, lane_set nodes, int msg_id)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (nodes & lane_bit(node))
			play_throw(p, node, slice_of(play_text(p, "{\"type\":\"read\",\"msg_id\":%d}", msg_id)));
}

/* Marks the late replicas that never voted. If there are none, it marks all that did not reply. */
[[noreturn]]
static void fail_no_reply(struct play *p, lane_set late, lane_set missing, uint64_t since, uint64_t arrived)
{
	struct facts f = { .at = { arrived }, .text = { say_nodes(p, late), say_nodes(p, missing) }, .nodes = missing };
	lane_set idle = 0, voted = 0;
	size_t n = 0;
	FOR_EVENTS(e, p, since, EVENT_SEND, "prepare")
		voted |= lane_bit(e->src);
	FOR_EVENTS(e, p, since, EVENT_RECV, "pre_prepare") {
		if (e->seq > arrived || !(late & missing & ~voted & ~idle & lane_bit(e->dst)))
			continue;
		idle |= lane_bit(e->dst);
		f.claims[n++] = (struct finding_claim)CLAIM_WRONG(e->seq, "never voted for an early pre_prepare");
	}
	for (int node = 0; !idle && node < play_nodes(p) && n < FINDING_CLAIMS_MAX; node++)
		if (missing & lane_bit(node))
			f.claims[n++] = (struct finding_claim)CLAIM_NEVER(node, "did not reply");
	if (idle)
		f.hint = "does your replica keep a pre_prepare for an unknown request, and vote when it arrives?";
	else if (!(late & ~voted))
		f.hint = "{x} did vote. Does your replica keep the others' votes for an unknown request, and commit and "
			"execute when it arrives?";
	play_fail_as(p, &no_reply, &f);
}

static void need_late_request(struct play *p, lane_set late, int msg_id)
{
	uint64_t since = trace_count(play_trace(p));
	lane_set missing = scene_all(p);
	send_read(p, scene_all(p) & ~late, msg_id);
	play_for(p, LATE_MS);
	send_read(p, late, msg_id);
	uint64_t arrived = trace_count(play_trace(p));
	play_for(p, REPLY_MS);
	FOR_EVENTS(e, p, since, EVENT_REPLY, NULL)
		missing &= trace_request_id(play_trace(p), e) == msg_id ? ~lane_bit(e->src) : ~(lane_set)0;
	if (missing)
		fail_no_reply(p, late, missing, since, arrived);
}

void pbft_need_late_requests(struct play *p)
{
	need_late_request(p, lane_bit(N3) | lane_bit(N4), FIRST_MSG_ID);
	need_late_request(p, lane_bit(N4), FIRST_MSG_ID + 1);
}

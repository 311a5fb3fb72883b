#include "pbft_late_request.h"

#include "parts/bft.h"
#include "pbft_rules.h"
#include "scene.h"

enum { LATE_MS = 50, REPLY_MS = 440, FIRST_MSG_ID = 1000 }; /* together less than a replica's timeout */

static const struct wording no_reply = { "Liveness: a backup waits for a request that has not arrived",
	"the lab's guide, part 1", "a reply from every replica to a read that reached {x} 50 ms after the others",
	"none from {y} within 440 ms after {@a}",
	"does your replica keep a pre_prepare and the votes for an unknown request, "
	"and vote and execute when it arrives?", .lesson_rule = RULE_VALIDITY, .subject = SUBJECT("request", "read", 0) };

static void send_read(struct play *p, lane_set nodes, int msg_id)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (nodes & lane_bit(node))
			play_throw(p, node, slice_of(play_text(p, "{\"type\":\"read\",\"msg_id\":%d}", msg_id)));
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
		FAIL_AS(p, &no_reply, .at = { arrived }, .text = { say_nodes(p, late), say_nodes(p, missing) },
			.nodes = missing, .claims = { bft_claim_message(p, trace_at(play_trace(p), arrived)),
				CLAIM_NEVER(lane_first(missing & late ? missing & late : missing), "did not reply") });
}

void pbft_need_late_requests(struct play *p)
{
	need_late_request(p, lane_bit(N3) | lane_bit(N4), FIRST_MSG_ID);
	need_late_request(p, lane_bit(N4), FIRST_MSG_ID + 1);
}

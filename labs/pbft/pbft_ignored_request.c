/* pbft_ignored_request.c - a request is withheld from the primary. To the backups, the primary is censoring it. */
#include "pbft.h"

#include "parts/bft.h"
#include "scene.h"
#include "situation.h"

enum { MSG_ID = 1000000 };
enum { GAP_MS = 100 }; /* between the other requests; shorter than a replica's timeout */

static const struct wording not_noticed = { "View change: a replica suspects a primary that ignores a request",
	"Castro and Liskov (1999), section 4.4",
	"a view_change 500 ms after {@a}, when all backups had a read from c0 that the grader kept from the primary {x}",
	"no view_change and no reply to that read within 4 s. Meanwhile, {0} requests of other clients were answered",
	"does each request time out 500 ms after its own arrival? Executing another request must not restart its timeout, "
	"or a Byzantine primary can ignore one client forever", .kind = FINDING_OTHER,
	.lesson_rule = RULE_TIMEOUT, .subject = SUBJECT("request", "read", 0) };

/* A reply counts too, since a backup may forward the request. */
static bool is_noticed(struct play *p, uint64_t since)
{
	FOR_EVENTS(e, p, since, EVENT_REPLY, NULL)
		if (trace_request_id(play_trace(p), e) == MSG_ID)
			return true;
	return message_since(p, since, EVENT_SEND, "view_change", scene_all(p), scene_all(p)) != NULL;
}

static int latest_primary(struct play *p)
{
	int64_t view = 0;
	const struct event *e = NULL;
	while ((e = message_since(p, e ? e->seq : 0, EVENT_SEND, "pre_prepare", scene_all(p), scene_all(p))))
		view = bft_int(e, "view") > view ? bft_int(e, "view") : view;
	return (int)(view % play_nodes(p));
}

void pbft_need_ignored_request_noticed(struct play *p)
{
	int primary = latest_primary(p), answered = 0;
	uint64_t since = trace_count(play_trace(p));
	for (int node = 0; node < play_nodes(p); node++)
		if (node != primary)
			play_throw(p, node, slice_of(play_text(p, "{\"type\":\"read\",\"msg_id\":%d}", MSG_ID)));
	uint64_t sent = trace_count(play_trace(p));
	for (int ms = 0; ms < REACT_MS; ms += GAP_MS) {
		const struct op *other = play_send_body(p, -1, ALL_NODES, SLICE("{\"type\":\"read\"}"), BFT_REPLY_MS);
		play_for(p, GAP_MS);
		if (is_noticed(p, since))
			return;
		answered += other->status == OP_OK;
	}
	FAIL_AS(p, &not_noticed, .at = { sent }, .n = { answered }, .text = { play_node_name(p, primary) },
		.nodes = scene_all(p) & ~lane_bit(primary),
		.claims = { CLAIM_NEVER((primary + 1) % play_nodes(p), "then sent no view_change") });
}

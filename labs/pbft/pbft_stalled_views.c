/* pbft_stalled_views.c - a script (pbft_script.c) in which the others request views that never start. */
#include "pbft.h"

#include "parts/bft.h"
#include "scene.h"

#define PAPER "Castro and Liskov (1999), section 4.5.2"

enum { STALLED_MS = 30000 };

static const struct wording
	followed_few = { "View change: one replica cannot depose the primary", PAPER,
		"no view_change while no request waits and only f replicas have asked for one",
		"n4 requested view {0} at {@a}, after requests for several views from {x} alone",
		"does your replica count each sender once, and join only f + 1 of them, with f computed from node_ids?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_JOINING, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "requested it") } },
	followed_forgery = { "Authentication: messages with invalid signatures are ignored", PAPER,
		"no view_change while no request waits and only f replicas have validly asked for one",
		"n4 requested view {0} at {@a}, after a view_change with an invalid signature at {@b}",
		"does your replica verify the signature of a view_change before it counts the sender?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_AUTHENTICATION, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('b', "sent a forged request"), CLAIM_WRONG('a', "requested it") } },
	not_joined = { "View change: a replica joins the lowest view that f + 1 others request", PAPER,
		"a view_change for view 1. {x} had requested view 1001, and {y} view 1 at {@a}", "n4 {z}",
		"when f + 1 replicas request later views, even different ones, does your replica choose the lowest? A "
		"Byzantine replica can name any view", .lesson_rule = RULE_JOINING, .subject = SUBJECT("view", "1", 0),
		.kind = FINDING_OTHER, .claims = { CLAIM('a', "requested it") } },
	not_advanced = { "View change: a stalled view change leads to the next view", PAPER,
		"a view_change for view {0}. Since {@a}, 2f + 1 replicas had requested view {1} or a later one", "n4 {z}",
		"what starts the timer of a view change, and what happens when it fires? Does your replica also count itself, "
		"and those that have requested a later view? Does it start the timer again for each view, and then request "
		"exactly the next one?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_STALLED, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "requested view {1}") } },
	not_doubled = { "View change: the timeout doubles with each stalled view", PAPER,
		"n4 waits about four times as long for view 3 as for view 1",
		"it waited {0} ms for view 1, and {1} ms for view 3",
		"does your replica double the timeout whenever a view fails to start? "
		"Otherwise no view starts on a slow network", .kind = FINDING_OTHER,
		.lesson_rule = RULE_STALLED, .subject = SUBJECT("view", "3", 0),
		.claims = { CLAIM('a', "requested it"), CLAIM_WRONG('b', "requested the next after {1} ms") } },
	not_repeated = { "View change: a replica repeats its view_change until the view starts", PAPER,
		"a view_change for view {0} every 200 ms, since too few replicas have requested that view to go on",
		"more than a minute after it had requested that view at {@a}, n4 {z}",
		"does your replica keep repeating its request, however long that takes, and stay in that view?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TIMEOUT, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "requested it") } };

/* `e` is the view_change that n4 sent instead of the expected one, or NULL. */
static struct finding_claim claim_instead(struct play *p, const struct event *e)
{
	if (!e)
		return (struct finding_claim)CLAIM_NEVER(N4, "sent no such view_change");
	return (struct finding_claim)CLAIM_WRONG(e->seq, pbft_say_request(p, e, 0));
}

static const struct event *join(struct play *p, lane_set byzantine, lane_set correct)
{
	pbft_request_view(p, byzantine, 1);
	pbft_request_view(p, byzantine, FAR_VIEW - 1);
	pbft_request_view(p, byzantine, FAR_VIEW);
	const struct event *e = pbft_await_request(p, 0, 0, STEP_MS);
	if (e)
		FAIL_AS(p, &followed_few, .at = { e->seq }, .n = { bft_int(e, "view") }, .text = { say_nodes(p, byzantine) },
			.claims = { bft_claim_trigger(p, e) });
	uint64_t forged = pbft_send_forged(p, lane_first(correct), pbft_members(p, "view_change", 1, 0, play_digest(p, "")),
		pbft_change_evidence(p, ""));
	e = pbft_await_request(p, 0, 0, STEP_MS);
	if (e)
		FAIL_AS(p, &followed_forgery, .at = { e->seq, forged }, .n = { bft_int(e, "view") });
	uint64_t asked = pbft_request_view(p, lane_bit(lane_first(correct)), 1);
	e = pbft_await_request(p, asked, 0, REACT_MS);
	if (!e || bft_int(e, "view") != 1)
		FAIL_AS(p, &not_joined, .at = { asked, e ? e->seq : 0 }, .nodes = lane_bit(N4),
			.text = { say_nodes(p, byzantine), play_node_name(p, lane_first(correct)),
				pbft_say_request(p, e, REACT_MS) }, .claims = { claim_instead(p, e) });
	return e;
}

/* No view starts. n4 is the primary of view 3, but the Byzantine replicas never request that one. */
void pbft_play_stalled_views(struct play *p)
{
	enum { VIEWS = 3 };
	int faults = bft_quorum(p) / 2;
	lane_set byzantine = pbft_played(p, 0, faults), correct = pbft_played(p, faults, faults);
	const struct event *requests[VIEWS + 1] = { join(p, byzantine, correct) };
	for (int view = 1; view <= VIEWS; view++) {
		uint64_t asked = pbft_request_view(p, correct, view);
		const struct event *e = requests[view] = pbft_await_request(p, requests[view - 1]->seq, view, STALLED_MS);
		if (!e || bft_int(e, "view") != view + 1)
			FAIL_AS(p, &not_advanced, .at = { asked, e ? e->seq : 0 }, .n = { view + 1, view }, .nodes = lane_bit(N4),
				.text[2] = pbft_say_request(p, e, STALLED_MS), .claims = { claim_instead(p, e) });
	}
	int64_t first_ns = requests[1]->t_ns - requests[0]->t_ns, third_ns = requests[3]->t_ns - requests[2]->t_ns;
	if (2 * third_ns < 3 * first_ns)
		FAIL_AS(p, &not_doubled, .at = { requests[2]->seq, requests[3]->seq },
			.n = { first_ns / NS_PER_MS, third_ns / NS_PER_MS });
	play_for(p, 2 * STALLED_MS + REACT_MS);
	const struct event *e = pbft_await_request(p, trace_count(play_trace(p)), 0, STALLED_MS);
	if (!e || bft_int(e, "view") != VIEWS + 1)
		FAIL_AS(p, &not_repeated, .at = { requests[VIEWS]->seq, e ? e->seq : 0 }, .n = { VIEWS + 1 },
			.text[2] = pbft_say_request(p, e, STALLED_MS), .claims = { claim_instead(p, e) });
}

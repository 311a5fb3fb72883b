/* pbft_abandoned_views.c - a script (pbft_script.c) in which views start, but end before anything is prepared. What
 * such a view has assigned must not bind a later one. n2 is Byzantine: it shows a certificate only for view 1. */
#include "parts/bft.h"
#include "pbft.h"
#include "scene.h"
#include "situation.h"

#define PAPER "Castro and Liskov (1999), section 4.4"

enum { OWN_VIEW = 3, NEXT_VIEW = 4 };

static const struct wording
	not_ordered = { "View change: a new primary orders the requests that are waiting", PAPER,
		"a pre_prepare for the request of {@b} in view {0}, which n4 leads and which carries nothing over",
		"n4 sent none within 4 s of the last view_change, at {@a}",
		"does a new primary order every waiting request, also one that had a sequence number in an earlier view?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_RESUMING, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "requested it"), CLAIM('b', "got the request") } },
	not_prepared = { "View change: only the current new_view restricts a pre_prepare", PAPER,
		"a prepare for the waiting request at sequence number 1 in view {0}, whose new_view carries nothing over",
		"n4 sent none within 4 s of the pre_prepare at {@a}. View 1 had carried over a no-op at that number, and in "
		"view 3 n4 had proposed the request itself. Neither was prepared",
		"on entering a view, does your replica discard the assignments of earlier views, and vote again?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_NO_REASSIGNMENT, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "sent pre_prepare 1") } };

/* A replica must survive these. It has no stable checkpoint yet, so it has no state for one that is behind. */
static void send_extreme_checkpoints(struct play *p)
{
	static const int64_t numbers[] = { -1, -1000003, INT32_MAX };
	for (size_t i = 0; i < ARRAY_LEN(numbers); i++)
		pbft_send_from(p, lane_bit(N2), pbft_members(p, "view_change", 1, numbers[i], play_digest(p, "")),
			pbft_change_evidence(p, ""));
}

/* The view_change of each replica in `holders` has a certificate from view 0 for a no-op at number 1. */
static void start_view(struct play *p, int view, lane_set holders)
{
	const char *changes = "";
	for (lane_set rest = pbft_played(p, 0, bft_quorum(p)); rest; rest &= rest - 1) {
		int node = lane_first(rest);
		bool holds = holders & lane_bit(node);
		const char *members = pbft_members(p, "view_change", view, 0, play_digest(p, holds ? "0 1 null" : ""));
		const char *evidence = pbft_change_evidence(p, holds ? pbft_no_op_certificate(p, 0, 1) : "");
		pbft_send_from(p, lane_bit(node), members, evidence);
		changes = play_text(p, "%s%s\"%s\":%s", changes, *changes ? "," : "", play_node_name(p, node),
			pbft_signed_body(p, node, members, evidence));
	}
	pbft_send_from(p, lane_bit(pbft_primary(p, view)), pbft_members(p, "new_view", view, 0, PBFT_NULL),
		play_text(p, ",\"changes\":{%s}", changes));
}

struct search {
	const char *type;
	int64_t view;
	uint64_t read;
	const struct event *found;
};

static bool has_voted(struct play *p, void *arg)
{
	struct search *s = arg;
	while (!s->found && s->read < trace_count(play_trace(p))) {
		const struct event *e = message_since(p, s->read, EVENT_SEND, s->type, lane_bit(N4), scene_all(p));
		s->read = e ? e->seq : trace_count(play_trace(p));
		s->found = e && bft_int(e, "view") == s->view && strcmp(bft_string(p, e, "digest"), PBFT_NULL) != 0 ? e : NULL;
	}
	return s->found != NULL;
}

/* n4's first message of this type and view that is not for a no-op; NULL if there is none in time. */
static const struct event *await_vote(struct play *p, const char *type, int view)
{
	struct search s = { type, view, 0, NULL };
	if (!has_voted(p, &s))
		play_until(p, has_voted, &s, REACT_MS);
	return s.found;
}

/* Returns the digest that n4 gives the request. */
static const char *let_n4_lead(struct play *p, int view, uint64_t request)
{
	uint64_t asked = pbft_request_view(p, pbft_played(p, 0, bft_quorum(p)), view);
	const struct event *e = await_vote(p, "pre_prepare", view);
	if (!e)
		FAIL_AS(p, &not_ordered, .at = { asked, request }, .n = { view }, .nodes = lane_bit(N4),
			.claims = { CLAIM_NEVER(N4, "sent no such pre_prepare") });
	return bft_string(p, e, "digest");
}

void pbft_play_abandoned_views(struct play *p)
{
	send_extreme_checkpoints(p);
	start_view(p, 1, lane_bit(N2));
	pbft_send_from(p, lane_bit(N2), pbft_members(p, "pre_prepare", 1, 1, PBFT_NULL), "");
	uint64_t request = pbft_send_request(p, 1);
	play_for(p, 1);
	const char *digest = let_n4_lead(p, OWN_VIEW, request);
	if (!*digest) {
		play_skip(p, "the votes after an abandoned view", "`pre_prepare` lacks a string in the field `digest`");
		return;
	}
	start_view(p, NEXT_VIEW, 0);
	uint64_t ordered = pbft_send_from(p, lane_bit(pbft_primary(p, NEXT_VIEW)),
		pbft_members(p, "pre_prepare", NEXT_VIEW, 1, digest), "");
	if (!await_vote(p, "prepare", NEXT_VIEW))
		FAIL_AS(p, &not_prepared, .at = { ordered }, .n = { NEXT_VIEW }, .nodes = lane_bit(N4),
			.claims = { CLAIM_NEVER(N4, "sent no such prepare") });
	let_n4_lead(p, OWN_VIEW + play_nodes(p), request);
}

/* hotstuff_forgery.c - sends a forged QC, and explains a stalled run by one that a correct replica has adopted. */
#include "hotstuff.h"

#include "canon.h"
#include "inject.h"
#include "loops.h"

int hotstuff_valid_signatures(struct play *p, struct slice qc, const char *type)
{
	struct slice value = field_value(qc, "value"), parent = field_value(qc, "parent");
	if (!value.n || !parent.n || !field_value(qc, "view").n)
		return 0;
	const char *vote = play_text(p, "\"type\":\"%s\",\"view\":%.*s,\"value\":%.*s,\"parent\":%.*s", type,
		SLICE_ARG(json_member(qc, "view")), SLICE_ARG(value), SLICE_ARG(parent));
	const json_t *sigs = json_get(play_json(p, qc), "sigs");
	int valid = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const char *sig = json_get_string(sigs, play_node_name(p, node), NULL);
		valid += sig && strcmp(sig, play_signature(p, node, vote)) == 0;
	}
	return valid;
}

/* Of the QC in this message. */
static int valid_signatures(struct play *p, const struct event *e)
{
	return hotstuff_valid_signatures(p, json_member(e->text, "qc"), "vote");
}

/* 0 if the event is not a replica's message with a QC. */
static int64_t qc_view(struct play *p, const struct event *e)
{
	return e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) ? hotstuff_view_in(e, "qc") : 0;
}

/* The first message in which the receiver passes on an invalid QC for the same view; NULL if there is none. */
static const struct event *first_copy(struct play *p, const struct event *forged)
{
	int64_t view = qc_view(p, forged);
	FOR_TRACE(e, play_trace(p), forged->seq + 1)
		if (e->src == forged->dst && qc_view(p, e) == view && valid_signatures(p, e) < bft_quorum(p))
			return e;
	return NULL;
}

const char *hotstuff_forgery_hint(struct play *p)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (!event_is_lie(e) || qc_view(p, e) <= 0 || !lane_is_node(play_lanes(p), e->dst) ||
			!bft_is_correct(p, e->dst))
			continue;
		int valid = valid_signatures(p, e);
		const struct event *copy = valid < bft_quorum(p) ? first_copy(p, e) : NULL;
		if (copy)
			return play_text(p, "%s adopted a forged QC. The Byzantine replica %s, with a QC for view %lld that has "
				"%d valid signatures, and later %s with a QC for that view. Does your replica verify the QC inside a "
				"%s before it uses it?", play_node_name(p, e->dst), hint_cite(p, seq), (long long)qc_view(p, e), valid,
				hint_cite(p, copy->seq), trace_type_name(t, e->type).s);
	}
	return NULL;
}

/* The Byzantine n1 uses the `sync` that the lesson suggests, which a replica with a format of its own ignores. One that
 * adopts the QC shows it at its next timeout, which a request to it alone brings about. */
void hotstuff_play_forged_sync(struct play *p)
{
	enum { VIEW = 1000, WATCH_MS = 3000 };
	static const struct wording adopted = { "Quorum: a QC has 2f + 1 valid signatures", HOTSTUFF_PAPER "section 4.2",
		"no use of the QC for view 1000 in n1's `sync`, which has only two valid signatures",
		"{b} passed it on at {@b}", "does your replica verify the QC inside a sync before it uses it?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CATCHING_UP, .subject = SUBJECT("QC", "for view 1000", 0),
		.claims = { CLAIM('a', "sent a forged QC"), CLAIM_WRONG('b', "adopted it") } };
	struct hotstuff_block block = { VIEW, BFT_NIL, hotstuff_id(p, HOTSTUFF_GENESIS) };
	const char *sync = play_text(p, "{\"type\":\"sync\",\"qc\":%s}", hotstuff_certificate(p, "vote", block, "n3", N1));
	uint64_t forged = play_inject(p, &(struct injection){ N1, N2, sync, "a forged QC", true });
	play_send_body(p, -1, N2, SLICE("{\"type\":\"read\"}"), WATCH_MS);
	play_for(p, WATCH_MS);
	FOR_EVENTS(e, p, forged, EVENT_SEND, NULL)
		if (e->src == N2 && qc_view(p, e) == VIEW && valid_signatures(p, e) < bft_quorum(p) &&
			(bft_is_authored(p, e, "new_view") || bft_is_authored(p, e, "proposal")))
			FAIL_AS(p, &adopted, .at = { forged, e->seq });
}

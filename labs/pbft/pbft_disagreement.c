#include "pbft.h"

#include "parts/bft.h"

/* The senders of the votes of this type that the node of `e` had received before it, for the view, number and digest
 * of `like`. */
static lane_set voters_before(struct play *p, const struct event *e, const char *type, struct slice like)
{
	lane_set voters = 0;
	FOR_EVENTS(vote, p, 0, EVENT_RECV, type) {
		if (vote->seq > e->seq)
			break;
		if (vote->dst == e->src && fields_same(trace_body(play_trace(p), vote), like, "view number digest"))
			voters |= lane_bit(vote->src);
	}
	return voters;
}

/* The size of the largest set of matching commit votes, with the replica's own. */
static int count_commits(struct play *p, const struct event *reply, int64_t number)
{
	int most = 1;
	FOR_EVENTS(e, p, 0, EVENT_RECV, "commit") {
		struct slice vote = trace_body(play_trace(p), e);
		if (e->seq > reply->seq || e->dst != reply->src || field_int_or(vote, "number", 0) != number)
			continue;
		int count = lane_set_count(voters_before(p, reply, "commit", vote) | lane_bit(reply->src));
		most = count > most ? count : most;
	}
	return most;
}

/* Its own vote counts, and the primary's pre_prepare. */
static int count_prepares(struct play *p, const struct event *commit)
{
	lane_set primary = lane_bit(pbft_primary(p, bft_int(commit, "view")));
	return lane_set_count(voters_before(p, commit, "prepare", commit->text) | primary | lane_bit(commit->src));
}

static bool omits_certificate(struct play *p, const struct event *change, int64_t number)
{
	const json_t *list = json_get(play_json(p, change->text), "prepared");
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_get_int(json_array_get(list, i), "number", 0) == number)
			return false;
	return bft_int(change, "number") < number;
}

static struct ledger_cause too_few(struct play *p, int rule, const struct event *e, const char *did, int votes)
{
	const char *says = play_text(p, "%s with %d vote%s", did, votes, votes == 1 ? "" : "s");
	return (struct ledger_cause){ rule, CLAIM_WRONG(e->seq, says) };
}

struct ledger_cause pbft_cause_of_disagreement(struct play *p, int64_t number)
{
	lane_set prepared = 0;
	for (uint64_t seq = 1; play_steps_are_exact(p) && seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		bool is_sent = e->kind == EVENT_SEND || e->kind == EVENT_REPLY;
		if (!is_sent || !lane_is_node(play_lanes(p), e->src) || !bft_is_correct(p, e->src))
			continue;
		if (event_is(p, e, "view_change") && (prepared & lane_bit(e->src)) && omits_certificate(p, e, number))
			return (struct ledger_cause){ RULE_CERTIFICATES, CLAIM_WRONG(seq, "left out its certificate") };
		if (bft_int(e, "number") != number)
			continue;
		if (bft_answered_value(p, e) && count_commits(p, e, number) < bft_quorum(p))
			return too_few(p, RULE_EXECUTION, e, "executed", count_commits(p, e, number));
		if (!event_is(p, e, "commit"))
			continue;
		bool is_echo = lane_set_count(voters_before(p, e, "commit", e->text)) >= bft_quorum(p);
		if (!is_echo && count_prepares(p, e) < bft_quorum(p))
			return too_few(p, RULE_COMMIT, e, "sent commit", count_prepares(p, e));
		prepared |= is_echo ? 0 : lane_bit(e->src);
	}
	return (struct ledger_cause){ 0 };
}

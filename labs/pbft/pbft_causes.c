#include "pbft.h"

#include "array.h"
#include "loops.h"
#include "parts/bft.h"

static const struct wording other_sum = { "Correct replies: the sum reflects all earlier requests",
	"Castro and Liskov (1999), section 4.3", "the sum {1} at sequence number {0}, as {b} replied at {@b}",
	"{a} replied with the sum {2} at {@a}. The Byzantine replica {c} had sent it an altered state at {@c}",
	"does your replica install a transferred state only if its certificate is valid and the state has the certified "
	"digest? If so, does it restore all of that state?", .kind = FINDING_SAFETY,
	.lesson_rule = RULE_CATCHING_UP, .subject = SUBJECT("sequence number", "{0}", 0),
	.claims = { CLAIM('c', "sent an altered state"), CLAIM('b', "returned the sum {1}"),
		CLAIM_WRONG('a', "returned the sum {2}") } };

static const struct wording other_number = {
	"Agreement: correct replicas execute the same request at each sequence number",
	"Castro and Liskov (1999), section 4.3", "the sequence number {0} for this request, as {b} replied at {@b}",
	"{a} replied with the sequence number {1} at {@a}. By {@c}, 2f + 1 others had announced checkpoint {2} to it",
	"did your replica make that checkpoint stable, and discard votes that it still needed? A checkpoint is stable "
	"only once the replica has executed that far, or has received its state", .kind = FINDING_SAFETY,
	.lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("checkpoint", "{2}", 0),
	.claims = { CLAIM('c', "got 2f + 1 votes for it"), CLAIM('b', "replied with number {0}"),
		CLAIM_WRONG('a', "replied with number {1}") } };

static bool is_result(struct play *p, const struct event *e)
{
	return bft_answered_value(p, e) && bft_is_correct(p, e->src);
}

static bool is_same_request(struct play *p, const struct event *a, const struct event *b)
{
	return a->dst == b->dst && trace_request_id(play_trace(p), a) == trace_request_id(play_trace(p), b);
}

static void need_same_sum(struct play *p, const struct event *reply, const struct event *state)
{
	FOR_TRACE(e, play_trace(p), state->seq)
		if (e->kind == EVENT_REPLY && is_same_request(p, e, reply) && is_result(p, e) &&
			bft_int(e, "number") == bft_int(reply, "number") && bft_int(e, "sum") != bft_int(reply, "sum"))
			FAIL_AS(p, &other_sum, .at = { reply->seq, e->seq, state->seq },
				.n = { bft_int(e, "number"), bft_int(e, "sum"), bft_int(reply, "sum") });
}

void pbft_need_no_false_state(struct play *p)
{
	const struct event *state[NODES_MAX] = { 0 };
	if (lane_set_count(play_traitors(p)) > bft_quorum(p) / 2)
		return;
	FOR_TRACE(e, play_trace(p), 1) {
		if (event_is_lie(e) && e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->dst) &&
			slice_is(trace_type_name(play_trace(p), e->type), "state")) {
			const struct event *end = message_end(p, e->seq);
			state[e->dst] = end && end->kind == EVENT_RECV && !state[e->dst] ? e : state[e->dst];
		} else if (e->kind == EVENT_REPLY && is_result(p, e) && state[e->src]) {
			need_same_sum(p, e, state[e->src]);
		}
	}
}

/* Finds the first checkpoint above `executed` that was announced to the node before place `end`. Returns the
 * announcement of the (2f + 1)th other replica, or NULL. */
static const struct event *early_checkpoint(struct play *p, int node, int64_t executed, uint64_t end,
	int64_t *checkpoint)
{
	const struct trace *t = play_trace(p);
	lane_set senders = 0;
	*checkpoint = INT64_MAX;
	for (uint64_t seq = 1; seq < end; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_RECV || e->dst != node || !slice_is(trace_type_name(t, e->type), "checkpoint"))
			continue;
		int64_t number = field_int_or(trace_body(t, e), "number", -1);
		*checkpoint = number > executed && *checkpoint == INT64_MAX ? number : *checkpoint;
		senders |= number == *checkpoint ? lane_bit(e->src) : 0;
		if (lane_set_count(senders) >= bft_quorum(p))
			return e;
	}
	return NULL;
}

static void need_same_number(struct play *p, const struct event *a, const struct event *b)
{
	const struct event *low = bft_int(a, "number") < bft_int(b, "number") ? a : b, *high = low == a ? b : a;
	if (bft_int(low, "number") == bft_int(high, "number") || bft_int(low, "number") < 1)
		return;
	int64_t checkpoint;
	const struct event *early = early_checkpoint(p, low->src, bft_int(low, "number") - 1, low->seq, &checkpoint);
	if (early && bft_int(high, "number") > checkpoint)
		FAIL_AS(p, &other_number, .at = { low->seq, high->seq, early->seq },
			.n = { bft_int(high, "number"), bft_int(low, "number"), checkpoint });
}

void pbft_need_no_early_checkpoint(struct play *p)
{
	const struct event **first = NULL; /* the first correct reply to each request */
	size_t n = 0, cap = 0;
	if (lane_set_count(play_traitors(p)) > bft_quorum(p) / 2)
		return;
	FOR_TRACE(e, play_trace(p), 1) {
		if (e->kind != EVENT_REPLY || !is_result(p, e))
			continue;
		size_t i = n;
		while (i > 0 && !is_same_request(p, first[i - 1], e))
			i--;
		if (i > 0) {
			need_same_number(p, first[i - 1], e);
			continue;
		}
		ARENA_APPEND(play_arena(p), first, n, cap, e);
	}
}

static const char *hint_for(struct play *p, int node)
{
	const struct trace *t = play_trace(p);
	uint64_t replied = last_event(p, EVENT_REPLY, node, LANE_NONE, trace_count(t));
	int64_t executed = replied ? bft_int(trace_at(t, replied), "number") : -1, checkpoint;
	const struct event *early = early_checkpoint(p, node, executed, trace_count(t) + 1, &checkpoint);
	if (executed <= 0 || !early)
		return NULL;
	return hint_diagnosis(p, replied, early->seq, play_text(p,
		"%s last replied with sequence number %lld, and 2f + 1 others announced checkpoint %lld to "
		"it. Did it discard votes that it still needed? A checkpoint is stable only once the replica has executed "
		"that far. Otherwise, does every replica execute each request and reply?", play_node_name(p, node),
		(long long)executed, (long long)checkpoint));
}

const char *pbft_early_checkpoint_hint(struct play *p)
{
	const char *hint = NULL;
	for (int node = 0; node < play_nodes(p) && !hint; node++)
		hint = hint_for(p, node);
	return hint;
}

/* claim_paths.c - nominates the events on the paths between a finding's claims.
 *
 * The trace knows which input each handler ran for. Followed backwards from a claim, that gives its causes. Followed
 * forwards from the subject's origin and from each claim's request, it gives their trees of consequences. A finding
 * without claims has its evidence in their place. */
#include "trace/byzantine_mark.h"
#include "trace/field.h"
#include "body_text.h"
#include "inquiry.h"

enum { CAUSES_MAX = 6, DEPTH_MAX = 4, UNIQUE_FIELDS = 3 };

/* --- backwards --- */

static void nominate_lie(struct inquiry *q, const struct event *e)
{
	const struct event *sent = e->kind == EVENT_RECV ? inquiry_cause(q, e) : e;
	if (sent && event_is_lie(sent) && sent->seq > 1 && event_is_byzantine_note(trace_at(q->trace, sent->seq - 1)))
		inquiry_nominate(q, trace_at(q->trace, sent->seq - 1), RANK_TRIGGER);
}

static void nominate_causes(struct inquiry *q, const struct event *e)
{
	static const enum rank of_wrong[CAUSES_MAX] = { RANK_TRIGGER, RANK_TRAIL, RANK_CAUSE, RANK_CHANGE, RANK_CONTEXT };
	static const enum rank of_other[CAUSES_MAX] = { RANK_CAUSE, RANK_CONTEXT };
	/* A broken acknowledgement rested on a message that another node had accepted. */
	static const enum rank of_promise[CAUSES_MAX] = { RANK_CAUSE, RANK_EVIDENCE, RANK_CONTEXT };
	const enum rank *ranks = q->run->is_safety && e->kind == EVENT_REPLY && q->claims_n &&
		q->claims[0].seq == e->seq && !json_array_size(q->run->diagnosed) ? of_promise : of_other;
	ranks = e == q->culprit || inquiry_is_wrong(q, e) ? of_wrong : ranks;
	nominate_lie(q, e);
	if (e->kind == EVENT_START || e->kind == EVENT_READY)
		inquiry_nominate(q, inquiry_last(q, EVENT_KILL, e->src, e->seq), RANK_TRIGGER);
	inquiry_nominate(q, inquiry_request(q, e), RANK_CHANGE);
	for (int step = 0; step < CAUSES_MAX && (e = inquiry_cause(q, e)) && !inquiry_is_startup(q, e);)
		if (e->kind != EVENT_SEND)
			inquiry_nominate(q, e, ranks[step++]);
}

/* A timer has no cause in the trace. The node's last arrival was its last chance to reset or cancel it. */
static void nominate_before_timer(struct inquiry *q)
{
	const struct event *cause = q->culprit ? inquiry_cause(q, q->culprit) : NULL;
	if (cause && cause->kind == EVENT_TIMER)
		inquiry_nominate(q, inquiry_last(q, EVENT_RECV, cause->src, cause->seq), RANK_TRAIL);
}

/* --- forwards --- */

static enum rank rank_of_consequence(const struct inquiry *q, const struct event *end, int depth)
{
	bool reaches_suspect = inquiry_has(q, q->suspects, end->dst);
	if (end->kind == EVENT_DROP || inquiry_is_unusual_arrival(q, end))
		return reaches_suspect ? RANK_TRIGGER : inquiry_has(q, q->suspects, end->src) ? RANK_TRAIL : RANK_CHANGE;
	if (depth > 2)
		return reaches_suspect ? RANK_CHANGE : RANK_NONE;
	return reaches_suspect ? RANK_TRAIL : depth == 1 ? RANK_CHANGE : RANK_CONTEXT;
}

/* A tree grows from the client's request, or else from the input of the event's handler. */
static void plant(const struct inquiry *q, const struct event *e)
{
	const struct event *request = e->kind == EVENT_REPLY ? inquiry_request(q, e) : NULL;
	const struct event *input = event_is_report(e->kind) ? inquiry_cause(q, e) : NULL;
	q->depth[(request ? request : input && !inquiry_is_startup(q, input) ? input : e)->seq] = 1;
}

static void nominate_consequences(struct inquiry *q)
{
	uint64_t until = q->run->is_safety || q->symptom->kind == EVENT_REPLY ? q->symptom->seq : q->until;
	for (uint64_t seq = 1; seq <= until; seq++) {
		const struct event *e = trace_at(q->trace, seq), *cause = e->msg ? inquiry_cause(q, e) : NULL;
		bool is_end = e->kind == EVENT_RECV || e->kind == EVENT_DROP;
		if (q->depth[seq] || !cause || !q->depth[cause->seq] || q->depth[cause->seq] > DEPTH_MAX)
			continue;
		q->depth[seq] = (uint8_t)(q->depth[cause->seq] + is_end);
		if (!is_end)
			continue;
		inquiry_nominate(q, e, rank_of_consequence(q, e, q->depth[cause->seq]));
		q->involved |= e->kind == EVENT_RECV && lane_is_node(q->lanes, e->dst) ? lane_bit(e->dst) : 0;
	}
}

/* The first answer to a request that the client has now sent again. A read has too few fields to tell it apart. */
static void nominate_first_copy(struct inquiry *q)
{
	const struct event *retry = q->culprit->kind == EVENT_REPLY ? inquiry_request(q, q->culprit) : NULL;
	retry = retry && body_fields(retry->text) >= UNIQUE_FIELDS ? retry : NULL;
	uint64_t hash = retry ? body_hash(retry->text) : 0;
	for (uint64_t seq = 1; retry && seq < retry->seq; seq++) {
		const struct event *e = trace_at(q->trace, seq), *first = e->kind == EVENT_REPLY ? inquiry_request(q, e) : NULL;
		if (first && first->type == retry->type && !field_is(e->text, "type", "error") &&
			body_hash(first->text) == hash) {
			inquiry_nominate(q, e, RANK_EVIDENCE);
			return;
		}
	}
}

static const struct event *contradiction_of(const struct inquiry *q, const struct event *sent)
{
	for (uint64_t seq = sent->seq + 1; seq < q->culprit->seq; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == EVENT_SEND && e->src == sent->src && e->type == sent->type && subject_has_alias(q, e) &&
			body_hash(e->text) != body_hash(sent->text))
			return e;
	}
	return NULL;
}

/* A node that tires of waiting asks about the subject, under an id that the subject's first message introduced. That
 * exchange is in no tree, and its answer may contradict the outcome. */
static void nominate_query(struct inquiry *q)
{
	for (uint64_t seq = q->origin->seq; seq < q->culprit->seq && !q->query; seq++) {
		const struct event *e = trace_at(q->trace, seq), *cause = inquiry_cause(q, e), *end = inquiry_fate(q, e);
		bool has_arrived = end && end->kind == EVENT_RECV && e->dst == q->origin->dst;
		q->query = has_arrived && cause && cause->kind == EVENT_TIMER && subject_has_alias(q, e) ? e : NULL;
	}
	q->response = q->query ? inquiry_first_sent(q, inquiry_fate(q, q->query)) : NULL;
	inquiry_nominate(q, q->query, RANK_EVIDENCE);
	inquiry_nominate(q, q->response, RANK_EVIDENCE);
	q->outcome = q->response ? contradiction_of(q, q->response) : NULL;
	inquiry_nominate(q, q->outcome, RANK_EVIDENCE);
}

/* A silent node has no event that a path could lead to. Its last message to a peer shows where it stopped. */
static void nominate_last_exchange(struct inquiry *q, int node)
{
	assert(inquiry_has(q, q->silent, node));
	lane_set witnesses = q->involved & ~q->silent;
	const struct event *sent = inquiry_last(q, EVENT_SEND, node, q->until);
	while (sent && !inquiry_has(q, witnesses ? witnesses : ~q->silent, sent->dst))
		sent = inquiry_last(q, EVENT_SEND, node, sent->seq - 1);
	if (!sent)
		return;
	const struct event *reply = trace_reply(q->trace, sent);
	reply = reply ? reply : inquiry_first_sent(q, inquiry_fate(q, sent));
	inquiry_nominate(q, sent, RANK_TRIGGER);
	inquiry_nominate(q, reply && reply->dst == node ? reply : NULL, RANK_TRIGGER);
}

/* The node that progress waits for is silent, or else the diagnosis begins with a message to it. */
static void nominate_stuck_node(struct inquiry *q)
{
	const struct event *diagnosed = inquiry_listed(q, q->run->diagnosed, 0);
	int node = diagnosed ? diagnosed->dst : LANE_NONE;
	for (int i = q->lanes->nodes; i-- > 0;)
		node = inquiry_has(q, q->silent, i) ? i : node;
	if (q->silent)
		nominate_last_exchange(q, node);
	if (lane_is_node(q->lanes, node))
		inquiry_nominate(q, inquiry_last(q, EVENT_KILL, node, q->until), RANK_TRIGGER);
}

void nominate_paths(struct inquiry *q)
{
	if (!q->run->is_safety && !q->run->is_cost && !q->run->is_opaque)
		nominate_stuck_node(q);
	if (!q->symptom)
		return;
	inquiry_nominate(q, q->origin, RANK_TRAIL);
	if (q->origin)
		plant(q, q->origin);
	for (uint64_t seq = q->first->seq; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (q->rank[seq] < RANK_EVIDENCE)
			continue;
		nominate_causes(q, e);
		if (q->rank[seq] == RANK_CLAIM || !q->claims_n)
			plant(q, e);
	}
	if (q->run->is_opaque || inquiry_is_over_budget(q))
		return;
	nominate_before_timer(q);
	if (q->run->has_causes)
		nominate_consequences(q);
	if (q->origin && q->alias.n && q->run->is_safety)
		nominate_query(q);
	nominate_first_copy(q);
}

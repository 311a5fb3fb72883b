/* decisive_step.c - chooses the step in which a failure most likely began. The verdict shows it, and `dlab debug` stops
 * there, but no sentence states that it is the cause.
 *
 * Usually it is the step of the wrong claim. tests/cli/test_decisive_steps.py measures how often the choice is right,
 * and a new exception must raise that score. */
#include "trace/field.h"
#include "trace/node_steps.h"
#include "body_text.h"
#include "inquiry.h"

/* The events of a node that lie strictly between two others. */
struct window {
	int node;
	uint64_t after, before;
};

typedef bool input_filter(const struct inquiry *, const struct event *input);

/* --- searching a window. Each function may return NULL --- */

static bool is_about_subject(const struct inquiry *q, const struct event *input)
{
	return !inquiry_is_startup(q, input) && subject_concerns(q, input);
}

static bool is_arrival_of_subject(const struct inquiry *q, const struct event *input)
{
	return input->kind == EVENT_RECV && q->name.n && subject_concerns(q, input);
}

static bool is_late_or_duplicate(const struct inquiry *q, const struct event *input)
{
	return inquiry_is_unusual_arrival(q, input) && subject_concerns(q, input);
}

static const struct event *last_input(const struct inquiry *q, struct window w, input_filter *matches)
{
	assert(lane_is_node(q->lanes, w.node) && w.before - 1 <= q->until);
	for (uint64_t seq = w.before - 1; seq > w.after; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		if (step_receiver(q->lanes, e) == w.node && matches(q, e))
			return e;
	}
	return NULL;
}

static const struct event *first_arrival_with(const struct inquiry *q, struct window w, struct slice value)
{
	for (uint64_t seq = w.after + 1; value.n && seq < w.before; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == EVENT_RECV && e->dst == w.node && body_has(trace_body(q->trace, e), value))
			return e;
	}
	return NULL;
}

static const struct event *last_claim(const struct inquiry *q, struct window w)
{
	for (size_t i = q->claims_n; i-- > 0;) {
		uint64_t seq = q->claims[i].seq;
		if (q->claims[i].node == w.node && seq && seq < w.before && inquiry_step(q, trace_at(q->trace, seq)))
			return trace_at(q->trace, seq);
	}
	return NULL;
}

static const struct event *last_crash(const struct inquiry *q, struct window w)
{
	const struct event *crash = inquiry_last(q, EVENT_KILL, w.node, w.before - 1);
	return crash && crash->seq > w.after && !q->run->needs_no_crash ? crash : NULL;
}

/* --- the rules --- */

static bool is_error(const struct event *e)
{
	return e->kind == EVENT_REPLY && field_is(e->text, "type", "error");
}

/* The first wrong claim. But a request may be refused only after a read has shown its effect. NULL for an omission. */
static const struct event *wrong_event(const struct inquiry *q)
{
	for (const struct finding_claim *c = q->claims; c < q->claims + q->claims_n; c++)
		if (c->is_wrong && c->seq - 1 < q->until)
			return q->culprit && is_error(q->culprit) ? q->culprit : trace_at(q->trace, c->seq);
	return q->silent ? NULL : q->symptom;
}

/* What a node has forgotten was either not saved, or not loaded in its first step after the crash. */
static void nominate_recovery(struct inquiry *q, const struct event *crash)
{
	for (uint64_t seq = crash->seq; seq <= q->until && !q->recovery; seq++)
		if (step_receiver(q->lanes, trace_at(q->trace, seq)) == crash->src)
			q->recovery = trace_at(q->trace, seq);
	inquiry_nominate(q, crash, RANK_EVIDENCE);
	inquiry_nominate(q, q->recovery, RANK_TRIGGER);
}

/* The last input that an unanswered request led to, at any node. */
static const struct event *end_of_chain(struct inquiry *q, const struct event *request)
{
	const struct event *last = request;
	bool *follows = arena_zero(&q->arena, trace_count(q->trace) + 1);
	follows[request->seq] = true;
	for (uint64_t seq = request->seq + 1; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq), *cause = inquiry_cause(q, e);
		follows[seq] = cause && follows[cause->seq];
		if (follows[seq] && step_receiver(q->lanes, e) != LANE_NONE)
			last = e;
	}
	return last;
}

/* The last claim about a client's request that is not such a read, at any node. */
static const struct event *last_update(const struct inquiry *q, const struct event *read)
{
	for (size_t i = q->claims_n; i-- > 0;) {
		const struct event *e = q->claims[i].seq - 1 < read->seq ? trace_at(q->trace, q->claims[i].seq) : NULL;
		const struct event *request = e && e->kind == EVENT_REPLY ? inquiry_request(q, e) : e;
		if (request && request->kind == EVENT_CALL && request->type != read->type)
			return e;
	}
	return NULL;
}

/* A node that answers a read at once only shows what an earlier step has stored. If the request has no fields, there
 * is not even a lookup that could have gone wrong. */
static const struct event *cause_of_local_read(const struct inquiry *q, struct window w, const struct event *reply)
{
	const struct event *read = inquiry_request(q, reply), *stale = last_input(q, w, is_late_or_duplicate);
	if (stale || body_fields(read->text))
		return stale;
	const struct event *own = last_claim(q, w), *update = inquiry_request(q, own);
	if (!update || update->type == read->type) {
		w.after = q->recovery ? q->recovery->seq : w.after;
		const struct event *cause = last_update(q, read);
		cause = cause ? cause : last_input(q, w, is_about_subject);
		return cause ? cause : q->recovery;
	}
	const struct event *overwrite = first_arrival_with(q, w, field_value(reply->text, "value"));
	return overwrite ? overwrite : own;
}

static bool is_about_request(const struct inquiry *q)
{
	return !q->run->is_safety || (q->claims_n == 1 && strcmp(q->run->finding->subject.kind, "request") == 0);
}

/* An earlier step than the one with the wrong output; or NULL. */
static const struct event *cause_of_output(struct inquiry *q, const struct event *wrong, const struct event *step)
{
	assert(step_receiver(q->lanes, step) == step->dst && wrong->seq <= q->until);
	struct window w = { step->dst, 0, step->seq };
	const struct event *own = last_claim(q, w);
	const struct event *request = wrong->kind == EVENT_REPLY ? inquiry_request(q, wrong) : NULL;
	bool is_read = request && body_fields(wrong->text);
	if (own)
		w.after = own->seq;
	else if (q->origin && q->origin != request && q->origin->seq < step->seq)
		w.after = q->origin->seq;
	const struct event *crash = last_crash(q, w);
	if (crash && (own || is_read))
		nominate_recovery(q, crash);
	q->last_arrival = last_input(q, w, is_arrival_of_subject);
	if (own && crash) /* it did not save what it had promised */
		return own;
	if (q->outcome) /* it contradicts what the node had answered before */
		return q->response;
	if (q->arrival)
		return q->arrival;
	if (wrong->kind == EVENT_CALL)
		return end_of_chain(q, wrong);
	if (request && is_error(wrong) && step->kind == EVENT_TIMER && !q->run->is_safety) /* it gave up waiting */
		return end_of_chain(q, request);
	if (request && request == q->origin && is_about_request(q)) /* it should have been refused, or answered at once */
		return request;
	return is_read && request == step ? cause_of_local_read(q, w, wrong) : NULL;
}

/* The rule was broken by something that a node did not do. */
static const struct event *cause_of_silence(struct inquiry *q)
{
	struct window w = { 0, 0, q->until + 1 };
	while (!inquiry_has(q, q->silent, w.node))
		w.node++;
	const struct event *own = last_claim(q, w);
	return own ? own : last_input(q, w, is_arrival_of_subject);
}

/* Progress must not depend on a node that cannot be reached, so a message to it is only a symptom. */
static bool is_symptom(const struct inquiry *q, const struct event *e)
{
	const struct event *end = inquiry_fate(q, e);
	return !q->run->is_safety && end && end->kind == EVENT_DROP && (end->why == DROP_CUT || end->why == DROP_DEAD);
}

static const struct event *last_diagnosed_step(const struct inquiry *q)
{
	for (size_t i = json_array_size(q->run->diagnosed); i-- > 0;) {
		const struct event *e = inquiry_listed(q, q->run->diagnosed, i);
		if (e->seq <= q->until && inquiry_step(q, e))
			return is_symptom(q, e) ? NULL : e;
	}
	return NULL;
}

/* An acknowledgement or a service's reply may be the message that exceeds a budget, but its request was the cost. */
static bool is_mere_answer(const struct inquiry *q, const struct event *e)
{
	return e->kind == EVENT_SEND && inquiry_request(q, e) && (!body_fields(e->text) || !inquiry_step(q, e));
}

static const struct event *decisive_event(struct inquiry *q)
{
	const struct event *wrong = wrong_event(q), *step = wrong ? inquiry_step(q, wrong) : NULL, *cause = NULL;
	if (step && (wrong->kind == EVENT_EXIT || wrong->kind == EVENT_BAD))
		return wrong;
	if (inquiry_is_over_budget(q) && wrong && is_mere_answer(q, wrong))
		cause = inquiry_request(q, wrong);
	else if (step)
		cause = cause_of_output(q, wrong, step);
	else if (q->silent)
		cause = cause_of_silence(q);
	const struct event *diagnosed = last_diagnosed_step(q);
	if (diagnosed)
		return diagnosed;
	return cause ? cause : wrong;
}

/* A step is shown by the event that the check cites in it, or else by its input. A timer is shown by what it sent. */
static const struct event *shown_for(const struct inquiry *q, const struct event *e)
{
	if (!e || step_receiver(q->lanes, e) == LANE_NONE || q->rank[e->seq] == RANK_CLAIM)
		return e;
	for (const struct event *output = e; e->kind != EVENT_RECV && (output = inquiry_next_output(q, e, output));)
		if (q->rank[output->seq] >= RANK_EVIDENCE)
			return output;
	return e->kind == EVENT_TIMER && inquiry_first_sent(q, e) ? inquiry_first_sent(q, e) : e;
}

void nominate_decisive_step(struct inquiry *q)
{
	q->decisive = shown_for(q, decisive_event(q));
	assert(!q->decisive || q->decisive->seq <= q->until); /* or the story could not show it */
	inquiry_nominate(q, q->decisive, RANK_EVIDENCE);
	inquiry_nominate(q, q->last_arrival, RANK_TRIGGER);
}

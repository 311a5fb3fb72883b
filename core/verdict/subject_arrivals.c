/* subject_arrivals.c - lists the arrivals of the messages that carry a finding's subject, for `dlab replay --steps`.
 *
 * It makes no guess about the cause. If there are too many, it keeps the first arrival at each node, and then as varied
 * a sample as possible. A finding whose subject no message names gets the late and duplicate arrivals instead. */
#include "trace/node_steps.h"
#include "body_text.h"
#include "inquiry.h"

struct sample {
	const struct event *at[SUBJECT_ARRIVALS_MAX];
	size_t n;
};

static bool is_listed(const struct inquiry *q, const struct event *e, bool is_named)
{
	if (!e->msg || step_receiver(q->lanes, e) == LANE_NONE || inquiry_is_startup(q, e))
		return false;
	return is_named ? subject_is_carried(q, e) : inquiry_is_unusual_arrival(q, e);
}

/* How much of what this arrival shows is in the sample already. A late copy shows more than an ordinary message. */
static size_t redundancy(const struct inquiry *q, const struct sample *s, const struct event *e)
{
	size_t alike = inquiry_is_unusual_arrival(q, e) ? 0 : 1;
	for (size_t i = 0; i < s->n; i++) {
		if (s->at[i] == e)
			return SIZE_MAX;
		if (s->at[i]->type == e->type)
			alike += s->at[i]->dst == e->dst ? 2 : 1;
	}
	return alike;
}

static bool is_repeated_by(const struct inquiry *q, const struct event *e, const struct event *later)
{
	return e->src == later->src && e->dst == later->dst && e->type == later->type &&
		body_hash(trace_body(q->trace, e)) == body_hash(trace_body(q->trace, later));
}

/* Of equals, the latest. A repetition comes with the first arrival that it repeats. False if none is left. */
static bool add_least_redundant(const struct inquiry *q, struct sample *s, const uint64_t *listed, size_t n)
{
	assert(s->n < SUBJECT_ARRIVALS_MAX);
	size_t least = SIZE_MAX;
	const struct event *best = NULL;
	while (n-- > 0) {
		size_t alike = redundancy(q, s, trace_at(q->trace, listed[n]));
		best = alike < least ? trace_at(q->trace, listed[n]) : best;
		least = alike < least ? alike : least;
	}
	if (!best)
		return false;
	while (!is_repeated_by(q, trace_at(q->trace, *listed), best))
		listed++;
	if (*listed != best->seq && redundancy(q, s, trace_at(q->trace, *listed)) != SIZE_MAX)
		s->at[s->n++] = trace_at(q->trace, *listed);
	if (s->n < SUBJECT_ARRIVALS_MAX)
		s->at[s->n++] = best;
	return true;
}

json_t *subject_arrivals(struct inquiry *q)
{
	bool is_named = subject_is_named(q);
	uint64_t until = q->culprit && q->run->is_safety ? q->symptom->seq : q->until;
	uint64_t *listed = arena_alloc(&q->arena, (until + 1) * sizeof *listed);
	struct sample s = { .n = 0 };
	lane_set reached = 0;
	size_t n = 0;
	for (uint64_t seq = q->name.n || !q->alias.n ? 1 : q->origin->seq; seq <= until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (!is_listed(q, e, is_named))
			continue;
		listed[n++] = seq;
		if (is_named && !(reached & lane_bit(e->dst)) && s.n < SUBJECT_ARRIVALS_MAX / 2)
			s.at[s.n++] = e;
		reached |= lane_bit(e->dst);
	}
	while (s.n < SUBJECT_ARRIVALS_MAX && add_least_redundant(q, &s, listed, n))
		;
	json_t *events = json_array();
	for (size_t i = 0; i < s.n; i++)
		json_array_append_new(events, json_integer((json_int_t)s.at[i]->seq));
	return json_pack("{s:b, s:o}", "carry_subject", is_named, "events", events);
}

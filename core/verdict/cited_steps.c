#include "cited_steps.h"

#include <stdlib.h>

#include "advice.h"
#include "call_stacks.h"
#include "node_steps.h"
#include "text.h"

enum {
	OTHER_NODE_PENALTY = 15, /* of a step's priority, if its node is not the accused */
};

/* --- the steps --- */

static const struct event *event_of_line(const json_t *line, const struct trace *t)
{
	uint64_t seq = (uint64_t)json_get_int(line, "seq", 0);
	return seq - 1 < trace_count(t) ? trace_at(t, seq) : NULL;
}

static int priority_of_line(const json_t *line)
{
	int64_t priority = json_get_int(line, "priority", json_is_true(json_get(line, "evidence")) ? PRIORITY_EVIDENCE : 0);
	return priority < 0 ? 0 : priority < PRIORITY_SYMPTOM ? (int)priority : PRIORITY_SYMPTOM;
}

static int accused_node(const json_t *explanation, const struct trace *t)
{
	struct finding_data finding = finding_data_of(explanation, t);
	for (size_t i = 0; i < finding_claim_count(&finding); i++)
		if (finding.claims[i].is_wrong && lane_is_node(trace_lanes(t), finding.claims[i].node))
			return finding.claims[i].node;
	const json_t *story = json_get(explanation, "story"), *symptom = NULL;
	for (size_t i = 0; i < json_array_size(story); i++)
		if (priority_of_line(json_array_get(story, i)) >= priority_of_line(symptom))
			symptom = json_array_get(story, i);
	return event_of_line(symptom, t) ? event_lane(event_of_line(symptom, t)) : LANE_NONE;
}

static void add_cited_step(struct cited_steps *c, struct cited_step added)
{
	for (struct cited_step *s = c->at; s < c->at + c->n; s++)
		if (s->step == added.step) {
			*s = s->priority < added.priority ? added : *s;
			return;
		}
	if (added.step)
		c->at[c->n++] = added;
}

static int by_step_priority(const void *a, const void *b)
{
	const struct cited_step *x = a, *y = b;
	return x->priority != y->priority ? y->priority - x->priority : (x->step < y->step) - (x->step > y->step);
}

/* The diagnosis may cite an input of the accused node, or a message between two others. If not, the step is 0. */
static struct cited_step diagnosed_step(const json_t *explanation, const struct trace *t, int accused)
{
	const json_t *events = advice_basis_of(explanation) > ADVICE_STALL ? advice_events(explanation) : NULL;
	for (size_t i = 0; i < json_array_size(events); i++) {
		uint64_t seq = (uint64_t)json_integer_value(json_array_get(events, i));
		int node = seq - 1 < trace_count(t) ? step_receiver(trace_lanes(t), trace_at(t, seq)) : LANE_NONE;
		if (node == LANE_NONE)
			continue;
		if (node == accused || (trace_at(t, seq)->kind == EVENT_RECV && trace_at(t, seq)->src != accused))
			return (struct cited_step){ seq, seq, node, PRIORITY_ALWAYS };
	}
	return (struct cited_step){ .step = 0 };
}

struct cited_steps cited_steps_of(const json_t *explanation, const struct trace *t)
{
	struct cited_steps c = { .n = 0 };
	const json_t *story = json_get(explanation, "story");
	int accused = accused_node(explanation, t);
	add_cited_step(&c, diagnosed_step(explanation, t, accused));
	bool has_first = c.n;
	for (size_t i = 0; i < json_array_size(story) && i < STORY_LINES; i++) {
		const struct event *e = event_of_line(json_array_get(story, i), t);
		int priority = priority_of_line(json_array_get(story, i));
		bool is_shown = priority > PRIORITY_STATE && !json_get(json_array_get(story, i), "is_left_out");
		for (int side = 0; e && priority >= PRIORITY_CONTEXT && side < 2; side++) {
			int node = side ? e->dst : e->src;
			struct cited_step s = { step_behind(t, e->seq, node), e->seq, node, priority - side };
			if (node != accused) {
				s.priority -= OTHER_NODE_PENALTY;
			} else if (s.step && is_shown && (!has_first || (e->kind == EVENT_EXIT && priority == PRIORITY_SYMPTOM))) {
				s.priority = PRIORITY_ALWAYS + has_first;
				has_first = true;
			}
			add_cited_step(&c, s);
		}
	}
	qsort(c.at, c.n, sizeof *c.at, by_step_priority);
	return c;
}

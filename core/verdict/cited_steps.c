#include "cited_steps.h"

#include <stdlib.h>

#include "trace/node_steps.h"
#include "advice.h"

static int priority_of_line(const json_t *line)
{
	int64_t priority = json_get_int(line, "priority", json_is_true(json_get(line, "evidence")) ? PRIORITY_EVIDENCE : 0);
	return priority < 0 ? 0 : priority < PRIORITY_SYMPTOM ? (int)priority : PRIORITY_SYMPTOM;
}

static void add_cited_step(struct cited_steps *c, struct cited_step added)
{
	for (struct cited_step *s = c->at; s < c->at + c->n; s++)
		if (s->step == added.step) {
			*s = s->priority < added.priority ? added : *s;
			return;
		}
	assert(c->n < CITED_STEPS_MAX);
	if (added.step)
		c->at[c->n++] = added;
}

static int by_step_priority(const void *a, const void *b)
{
	const struct cited_step *x = a, *y = b;
	return x->priority != y->priority ? y->priority - x->priority : (x->step < y->step) - (x->step > y->step);
}

/* The other end of a message comes after all that the verdict shows. */
static void add_cited_line(struct cited_steps *c, const struct trace *t, const json_t *line, const struct event *e)
{
	int priority = json_is_true(json_get(line, "decisive")) ? PRIORITY_ALWAYS : priority_of_line(line);
	bool is_input = step_receiver(trace_lanes(t), e) != LANE_NONE;
	int node = is_input ? e->dst : e->src, other = is_input ? e->src : e->dst;
	uint64_t step = step_behind(t, e->seq, node);
	add_cited_step(c, (struct cited_step){ step, e->seq, node, priority });
	if (step && e->kind != EVENT_DROP && e->kind != EVENT_EXIT) {
		priority = priority >= PRIORITY_EVIDENCE ? PRIORITY_CONTEXT : 0;
		add_cited_step(c, (struct cited_step){ priority ? step_behind(t, e->seq, other) : 0, e->seq, other, priority });
	} else if (priority >= PRIORITY_CONTEXT) {
		add_cited_step(c, (struct cited_step){ e->seq, e->seq, LANE_NONE, priority_of_line(line) - 1 });
	}
}

struct cited_steps cited_steps_of(const json_t *explanation, const struct trace *t)
{
	struct cited_steps c = { .n = 0 };
	const json_t *story = json_get(explanation, "story");
	for (size_t i = 0; i < json_array_size(story) && i < STORY_LINES; i++) {
		uint64_t seq = (uint64_t)json_get_int(json_array_get(story, i), "seq", 0);
		if (seq - 1 < trace_count(t))
			add_cited_line(&c, t, json_array_get(story, i), trace_at(t, seq));
	}
	/* An SDK may warn of a mistake only in a rerun, after the events have been chosen. */
	uint64_t warned = (uint64_t)json_integer_value(json_array_get(advice_events(explanation), 0));
	int node = warned - 1 < trace_count(t) ? step_receiver(trace_lanes(t), trace_at(t, warned)) : LANE_NONE;
	if (node != LANE_NONE && advice_basis_of(explanation) == ADVICE_WARNING)
		add_cited_step(&c, (struct cited_step){ warned, warned, node, PRIORITY_ALWAYS + 1 });
	qsort(c.at, c.n, sizeof *c.at, by_step_priority);
	return c;
}

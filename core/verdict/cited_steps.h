/* cited_steps.h - the steps (node_steps.h) behind the events that a verdict cites, and the functions that they ran.
 *
 * A message stands for two steps: the one that sent it, and the one that handled it. The accused node is that of the
 * first wrong claim, or else of the event that broke the rule. */
#ifndef DLAB_CITED_STEPS_H
#define DLAB_CITED_STEPS_H

#include "explanation.h"

enum { CITED_STEPS_MAX = 2 * STORY_LINES + 1 };

struct cited_step {
	uint64_t step;
	uint64_t event; /* as the verdict numbers it */
	int node;
	int priority;
};

struct cited_steps {
	/* By priority. The first is the one that crashed, or else the diagnosed one, or else the accused node's first. */
	struct cited_step at[CITED_STEPS_MAX];
	size_t n;
};

/* The explanation may be NULL or malformed. A line of its story with the member "is_left_out" cannot be the first. */
struct cited_steps cited_steps_of(const json_t *explanation, const struct trace *);

#endif

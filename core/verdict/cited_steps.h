/* cited_steps.h - the steps (node_steps.h) behind the events of an explanation, for `dlab replay --steps` and
 * `dlab debug`. It makes no choice of its own. A message stands for the step that sent it and the one that got it. */
#ifndef DLAB_CITED_STEPS_H
#define DLAB_CITED_STEPS_H

#include "explanation.h"

enum { CITED_STEPS_MAX = 2 * STORY_LINES + 1 };

struct cited_step {
	uint64_t step;  /* for a fault or a loss, the event itself */
	uint64_t event; /* as the verdict numbers it */
	int node;       /* LANE_NONE for a fault or a loss */
	int priority;
};

struct cited_steps {
	struct cited_step at[CITED_STEPS_MAX]; /* the decisive step, and then the others by priority */
	size_t n;
};

/* The explanation may be NULL or malformed. */
struct cited_steps cited_steps_of(const json_t *explanation, const struct trace *);

#endif

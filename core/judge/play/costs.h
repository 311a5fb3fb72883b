/* costs.h - what a day costs in messages between nodes, and the end of one whose messages have none. Of day.c. */
#ifndef DLAB_COSTS_H
#define DLAB_COSTS_H

#include "explanation.h"
#include "lab.h"

/* Counts from now on; what is sent until the last costs_end is the price of the requests. */
void costs_begin(struct play *);
void costs_end(struct play *);
/* For a lab with its own budget: it counts from now on, and so does the verdict's table of messages. */
void play_cost_begins(struct play *);
/* need_at_most, for a budget that counts only some messages. The verdict shows those. */
void need_few_messages(struct play *, struct counted_messages, const char *what, double value, double most,
	const char *hint);
/* For every event: a storm ends the test at once, and so does a bound that is passed already. */
void costs_watch(struct play *, const struct event *);
/* The bounds of the test's day; those without one are figures. */
void need_costs(struct play *);

#endif

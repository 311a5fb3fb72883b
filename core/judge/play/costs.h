/* costs.h - what a day costs in messages between nodes, and the end of one whose messages have none. Of day.c. */
#ifndef DLAB_COSTS_H
#define DLAB_COSTS_H

#include "judge/lab/claims.h"
#include "judge/lab/lab.h"
#include "verdict/explanation.h"

/* For the `from` of counted_messages: the services' replies count too, as they do for measure_traffic. */
#define EVERY_SENDER (~(lane_set)0)
/* The claim about the first event beyond a limit. */
#define CLAIM_EXCESS(event) CLAIM_WRONG(event, "exceeded the limit here")

/* The counted message with which their number, or their bytes, first exceeded `most`; or 0. */
uint64_t first_message_beyond(const struct play *, struct counted_messages, double most);
uint64_t first_bytes_beyond(const struct play *, struct counted_messages, double most);
/* need_at_most, for a count. The verdict cites `excess`, which is the first event beyond the limit, or 0. */
void need_within_limit(struct play *, uint64_t excess, const char *what, double value, double most, const char *unit,
	const char *hint);

/* Counts from now on; what is sent until the last costs_end is the price of the requests. */
void costs_begin(struct play *);
void costs_end(struct play *);
/* For a lab with its own budget: it counts from now on, and so does the verdict's table of messages. */
void play_cost_begins(struct play *);
/* need_within_limit, for a value that is proportional to the number, or the bytes, of the counted messages so far. The
 * verdict's table has only those. */
void need_few_messages(struct play *, struct counted_messages, const char *what, double value, double most,
	const char *hint);
void need_few_bytes(struct play *, struct counted_messages, const char *what, double value, double most,
	const char *hint);
/* For every event: a storm ends the test at once, and so does a bound that is passed already. */
void costs_watch(struct play *, const struct event *);
/* The bounds of the test's day; those without one are figures. */
void need_costs(struct play *);

#endif

/* load_schedule.h - when the clients of `load N` and `load N/s` begin their operations.
 *
 * At a fixed rate, requests are due at even intervals, whether or not the earlier ones have ended. A free client claims
 * the earliest time that is left, and sends its request then. If that time has passed, the request is late, and the
 * delay counts towards its latency (call_origin.h). */
#ifndef DLAB_LOAD_SCHEDULE_H
#define DLAB_LOAD_SCHEDULE_H

#include "play.h"

struct load_schedule {
	int rate; /* requests a second; 0: a client begins as soon as it is free */
	int64_t start_ns, claimed;
	int64_t inserted; /* requests that continue an operation; each postpones all others by one interval */
};

/* A client's next operation. All zero: it has none. */
struct load_turn {
	bool is_on_agenda;
	int64_t t_ns;
	int64_t place; /* in the schedule, from 1, until it has sent the request; 0: it has not claimed one */
};

/* 0 if the turn has no place. */
int64_t load_turn_due_ns(const struct load_turn *, const struct load_schedule *);
/* False if the turn is on the agenda already. Otherwise, the caller must put it there at `t_ns` of the turn. */
bool load_turn_plan(struct load_turn *, struct load_schedule *, int64_t earliest_ns);
/* Called from the agenda. False if the turn has been cancelled or moved. */
bool load_turn_begin(struct load_turn *, int64_t now_ns);
/* The client has sent this request, or NULL if it had nothing to send. */
void load_turn_end(struct load_turn *, const struct load_schedule *, struct op *sent);

#endif

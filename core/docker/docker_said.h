/* docker_said.h - what the agents of the docker fabric have said, until its time has come: a heap by time,
 * and of what was said at the same time, by the order in which it was put in. Pure. */
#ifndef DLAB_DOCKER_SAID_H
#define DLAB_DOCKER_SAID_H

#include "base.h"
#include "lanes.h"

/* All zero: nothing. */
struct said_heap {
	struct said *said; /* owned */
	size_t n, cap;
	uint64_t order;
	int64_t held_ns[NODES_MAX + 1]; /* by pod: no report comes before this time; 0: none was postponed */
};

struct said {
	int64_t t_ns;
	int64_t reported_ns; /* t_ns before any postponement */
	uint64_t order;
	int node;
	char *line; /* owned by whoever holds it; "WORD T REST" */
	size_t n;
};

/* The line is copied. */
void said_add(struct said_heap *, int64_t t_ns, int node, struct slice line);
/* Puts back what was taken, for another time; the line is taken over. */
void said_put(struct said_heap *, struct said);
/* The same, and none of that node's later reports overtakes it, also of those that are added later. */
void said_postpone(struct said_heap *, struct said, int64_t until_ns);
/* The time of the earliest; INT64_MAX: there is none. */
int64_t said_due(const struct said_heap *);
/* Takes out the earliest; there must be one. */
struct said said_take(struct said_heap *);
void said_done(struct said_heap *);

#endif

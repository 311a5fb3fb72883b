/* sidecar_attempts.h - the attempts of a finished run, and what they imply about n1's hidden state.
 *
 * The lesson leaves open whether the count of failures restarts after an ejection, whether a late reply counts, and
 * what n1 remembers of a host after an update. So the functions say what must or may be true of every correct
 * sidecar. Everything is in the run's arena. */
#ifndef DLAB_SIDECAR_ATTEMPTS_H
#define DLAB_SIDECAR_ATTEMPTS_H

#include "sidecar.h"

#define MS(n) ((int64_t)(n) * NS_PER_MS)

enum { EARLIEST_TIMEOUT_MS = ATTEMPT_MS - 50 };

struct attempt {
	const struct op *op;
	const struct config *config;   /* in force when it was sent; NULL for a first attempt that an update overtook */
	const struct attempt *first;   /* of a retry; otherwise NULL */
	const struct event *sent;
	const struct event *reply;     /* however late; or NULL */
	const struct event *next;      /* the retry or the reply to the client that ended it; or NULL */
	int host;
	int64_t chosen_ns;             /* n1 chose the host between this time and the sending */
	bool got_work_ok;
	int64_t suspect_until_ns;      /* its failure may keep the host ejected until then; 0: it cannot */
};

struct attempts {
	struct play *p;
	const struct config *latest;
	struct attempt *all;           /* in the order of the trace */
	size_t n;
};

void attempts_read(struct attempts *, struct play *, const struct config *latest);

lane_set listed_in(const struct config *);
/* The hosts that all configurations list, or that any does, of those in force between two places of the trace. */
lane_set always_listed(const struct attempts *, uint64_t from, uint64_t to);
lane_set ever_listed(const struct attempts *, uint64_t from, uint64_t to);

/* Its reply came before n1 could have given up. */
bool is_answered_in_time(const struct attempt *);
/* n1 cannot have known its outcome before this time, and must have known it by that one. */
int64_t earliest_end_ns(const struct attempt *);
int64_t latest_end_ns(const struct attempt *);

/* The hosts that may have been ejected at some moment between these times. */
lane_set possibly_ejected(const struct attempts *, int64_t from_ns, int64_t to_ns);

#endif

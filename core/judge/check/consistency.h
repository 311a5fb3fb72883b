/* consistency.h - consistency levels of a shared object, from the strongest to the weakest.
 *
 *   linearizable  one order of all operations explains every result and respects real time
 *   sequential    one order explains every result and respects each client's own order
 *   causal        each client has an order that puts causes before effects (check_causal.h, CAUSAL_MEMORY)
 *   session       each client has an order that respects the order of every client's writes (CAUSAL_SESSION)
 *   eventual      after the last write, all clients read the same value, and that value was written
 *
 * A level never passes while a weaker one fails. A history can end before its replicas converge, so final reads that
 * disagree leave `eventual` undecided if a stronger level holds. Pure, like the checkers that it calls. */
#ifndef DLAB_CONSISTENCY_H
#define DLAB_CONSISTENCY_H

#include "arena.h"
#include "check_linear.h"

enum { CONSISTENCY_ALL = -1, CONSISTENCY_LINEARIZABLE, CONSISTENCY_SEQUENTIAL, CONSISTENCY_CAUSAL, CONSISTENCY_SESSION,
	CONSISTENCY_EVENTUAL, CONSISTENCY_LEVELS };

/* Minimizing a counterexample repeats the search many times, so only short histories get it. */
enum { MINIMIZED_MAX = 64 };

/* Borrowed. Operations are ordered by call, event numbers are distinct, and there is no refused cas or LIN_ANY. */
struct consistency_case {
	const struct lin_model *model;
	const struct lin_op *op;
	size_t n;
	bool keyed; /* each key is an object of its own */
};

struct consistency_edge {
	const char *kind, *says; /* "ww", "wr", "rw", "process" or "realtime"; the part of `detail` that explains it */
};

/* In the arena, or static. A zeroed report is a pass. */
struct consistency_report {
	int verdict;        /* enum lin_verdict */
	const char *says;   /* unless PASS: what the evidence shows, or why there is no verdict */
	const char *cause;  /* NULL, or a clause before that, about the update that accounts for the failure */
	size_t *op;         /* the evidence: each operation's `index` */
	size_t n, cap;
	const char *detail; /* NULL, or lines that refer to the evidence as T1, T2, ... */
	const char *anomaly; /* FAIL: its name for programs, such as "stale-read" or "G-single-realtime" */
	struct consistency_edge *edge; /* if the first `edges` operations form a cycle: from each to the next */
	size_t edges;
};

struct consistency {
	const char *name, *means; /* static */
};

/* The strongest first; ended by one without a name. */
extern const struct consistency consistencies[];

/* Fills in reports[level], or all CONSISTENCY_LEVELS reports. Asking for one level allows a longer search. */
void consistency_judge(struct arena *, const struct consistency_case *, int level, struct consistency_report *reports);
/* The first level alone. */
struct consistency_report consistency_linearizable(struct arena *, const struct consistency_case *);

/* A report with up to two operations as evidence; either may be NULL. */
struct consistency_report consistency_verdict(struct arena *, int verdict, const char *says, const struct lin_op *,
	const struct lin_op *);
/* The same for a failure. */
struct consistency_report consistency_violation(struct arena *, const char *anomaly, const char *says,
	const struct lin_op *, const struct lin_op *);
void consistency_cite(struct arena *, struct consistency_report *, size_t index);
/* Calls `check` on the operations of each key. Returns the first failure, or else the first undecided report. */
struct consistency_report consistency_by_key(struct arena *, const struct consistency_case *,
	struct consistency_report (*check)(struct arena *, const struct consistency_case *, void *ctx), void *ctx);

#endif

/* consistency.h - consistency levels of a shared object, from the strongest to the weakest.
 *
 *   linearizable  one order of all operations explains every result and respects real time
 *   sequential    one order explains every result and respects each client's own order
 *   causal        each client has an order that puts causes before effects (check_causal.c, CAUSAL_MEMORY)
 *   session       each client has an order that respects the order of every client's writes (CAUSAL_SESSION)
 *   eventual      after the last write, all clients read the same value, and that value was written
 *
 * A level never passes while a weaker one fails. A history can end before its replicas converge, so final reads that
 * disagree leave `eventual` undecided if a stronger level holds. Pure, like the checkers that it calls. */
#ifndef DLAB_CONSISTENCY_H
#define DLAB_CONSISTENCY_H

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

/* --- check_causal.c: does each client see the writes in an order that respects what came before what?
 *
 * Weaker than one order for all (check_linear.h): two clients may see concurrent writes in different orders.
 *
 *   CAUSAL_MEMORY   each client has an order of all writes and its own reads that keeps the order of every client, and
 *                   in which whoever read a value stands after who wrote it (Ahamad and others, "Causal Memory", 1995)
 *   CAUSAL_SESSION  the same, but only what the client has read itself counts: it sees the writes of each client in
 *                   their order, its own at once, and nothing goes back (PRAM: Lipton and Sandberg 1988; three of the
 *                   session guarantees of Terry and others, 1994)
 *
 * Where no value is written twice to a key, this takes polynomial time: of two writes to a key, the one that is not
 * read any more stands before the one that is; a cycle of such steps is the proof (Bouajjani, Enea, Guerraoui and
 * Hamza, "On Verifying Causal Consistency", POPL 2017). Where one is, there may be no answer: UNKNOWN.
 *
 * Pure: no trace, no clock, no chance. Operations are those of lin_map: read, write, cas, each on a key. Input is
 * borrowed until the call returns; all output is in the arena. */

enum causal_level { CAUSAL_MEMORY, CAUSAL_SESSION };

/* STALE: a read shows a value, or nothing, although word of a later write had come to that client. INVENTED: nobody
 * wrote what it shows. EARLY: it shows what was written because of it. TWICE: which write it shows is not known.
 * LONG: there are too many operations and clients. */
enum causal_why { CAUSAL_WELL, CAUSAL_STALE, CAUSAL_INVENTED, CAUSAL_EARLY, CAUSAL_TWICE, CAUSAL_LONG, CAUSAL_BUDGET };

struct causal_report {
	int verdict;   /* enum lin_verdict */
	int why;       /* enum causal_why */
	/* The proof, as indices of the operations that were given. STALE: the write that the read shows (left out when it
	 * shows nothing), and from there on one led to the next: to the write that replaced it, whose place among them is
	 * `replaced`, and to the read. INVENTED: the read. EARLY: a circle, the read at both ends. TWICE: the writes; one of
	 * them alone writes nothing, as all keys begin. */
	size_t *chain;
	size_t n, replaced;
};

struct causal_report causal_check(struct arena *, enum causal_level, const struct lin_op *, size_t n);
/* The same, but gives up with CAUSAL_BUDGET after about `work` clock entries. Checks the view of `suspect` first. */
struct causal_report causal_check_briefly(struct arena *, enum causal_level, const struct lin_op *, size_t n,
	uint64_t work, int suspect);

/* --- convergence.c: compares final reads: each client's last read of a key that starts after the key's last
 * update --- */

/* Passes if the final reads agree on a value that the updates can produce. Never fails a linearizable history. */
struct consistency_report convergence_check(struct arena *, const struct consistency_case *);

#endif

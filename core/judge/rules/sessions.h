/* sessions.h - session guarantees of a key-value store (Terry et al.: Session Guarantees for Weakly Consistent
 * Replicated Data, 1994).
 *
 * A session is one client of a workload, or in a live check a chain of requests that op->before links.
 * Writes are {key, value}, and reads are {key} with the reply {value}, which is
 * null or missing for a key without one. Values are integers, and a test writes each one at most once to a key. If a
 * user repeats one, the guarantees are not checked for reads that more than one write can explain.
 *
 * The store orders the writes of a key, but the checker cannot see how. It therefore reports a read only if the value
 * is older in every possible order. */
#ifndef DLAB_SESSIONS_H
#define DLAB_SESSIONS_H

#include "judge/lab/lab.h"

enum {
	READ_YOUR_WRITES = 1, /* a read returns nothing older than the session's acknowledged writes */
	MONOTONIC_READS = 2,  /* a read returns nothing older than the session's earlier reads */
};

struct sessions {
	const char *write, *read; /* the types of the requests */
	unsigned guarantees;
	/* Whether the store must order write `a` before write `b` of the same key. NULL: if `a` was acknowledged before `b`
	 * was sent, which holds for a store with one leader. */
	bool (*precedes)(struct play *, const struct op *a, const struct op *b);
	const char *read_your_writes_hint, *monotonic_reads_hint;
};

/* Checks the guarantees, and that every read, in a session or not, returns a value that a client wrote and that
 * messages could have carried to the node. Reports the percentage of stale reads. */
void need_sessions(struct play *, const struct sessions *);
/* For `ended`, in a live check of "read" and "write" whose `request` sets op->key and op->value. */
void sessions_live_ended(struct play *, struct op *);
/* That has found several writes that can explain the read. */
bool session_read_is_ambiguous(const struct play *, const struct op *);

#endif

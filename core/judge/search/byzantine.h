/* byzantine.h - Byzantine behaviour that is drawn from the seed, for variants of `storm`.
 *
 * .treason.twins      One node runs as two processes with the same name and key (Bano et al., "Twins: BFT Systems Made
 *                     Robust", OPODIS 2021). Each twin follows the protocol, but together they equivocate.
 * .treason.mutations  dlab alters some messages of .treason.traitors nodes, and signs them with their own keys (Winter
 *                     et al., "Randomized Testing of Byzantine Fault Tolerant Algorithms", OOPSLA 2023).
 *
 * Both also partition the network differently in each round (round_partitions.c). Generation stops after the
 * workload's `ms`, if it has any. Each partition and each mutation is a fault that shrink can leave out. */
#ifndef DLAB_BYZANTINE_H
#define DLAB_BYZANTINE_H

#include "fabric/interceptor.h"
#include "fabric/traitor.h"
#include "judge/lab/lab.h"
#include "verdict/advice.h"

/* What a round's partition may do to a message between two correct nodes. */
enum correct_links { LINKS_LOSSY, LINKS_DELAYED, LINKS_SYNCHRONOUS };

enum { ROUND_KEYS = 2 };

#define BYZANTINE_LIST(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* The message fields that the lesson fixes. Write its lists with BYZANTINE_LIST. */
struct byzantine_format {
	const char *round[ROUND_KEYS];   /* the integer fields that identify a round; the second may be NULL */
	const char *const *numbers;      /* integer fields to change by one; "KEY TYPE" if only that type has it */
	const char *value;               /* the string field that nodes vote on */
	const char *const *values;       /* what it may hold, besides what other messages have held */
	const char *author;              /* the field that names the signer; NULL: the sender signs */
	const char *const *certificates; /* fields that hold evidence; "qc parent" are two that belong together. Or NULL */
	/* The value that names this client request, in the run's arena; or NULL. */
	const char *(*request_value)(struct play *, const struct event *request);
	/* The request that twin B gets instead; or NULL. Twins also get requests in different orders. */
	struct slice (*twin_request)(struct play *, struct slice body);
	enum correct_links links;
	int64_t partition_ms;            /* a round's partition ends after this time, so a stalled round can finish */
};

/* --- for the engine --- */

static inline bool treason_is_generated(const struct treason *t)
{
	return t->twins || t->mutations;
}

/* Counts one more fault of the run. True if shrink has left it out. */
typedef bool (*fault_filter)(struct play *);

/* Chooses the Byzantine nodes, and sets `who` in the traitors, which must outlive the run. The result is in the run's
 * arena. NULL if the test generates nothing. */
const struct interceptor *byzantine_begin(struct play *, struct traitors *, fault_filter is_left_out);
/* A candidate if the node of this event had received a forged message; a strong one if it was handling that. */
struct advice byzantine_advice(struct play *, uint64_t seq);
/* This message has a signature that a mutation has made invalid. False for NULL. */
bool byzantine_is_forged(const struct event *sent);

#endif

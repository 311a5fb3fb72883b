/* counter.h - one counter that clients add to, wherever it is kept: what a read of it may show.
 *
 * True for every right counter, at every read and not only at the last one:
 *   R1 An add that was acknowledged before the read was asked is in its value.
 *   R2 Beside those, only adds that were asked before the read was answered can be in it, each once or not at all: the
 *      value is the sum of R1's and of a subset of these. An add without an answer, or with an indefinite error, stays
 *      one of these for ever: a copy of it may be under way.
 *   R3 An add with a definite error is in no value.
 *   R4 A read that is asked after another was answered shows no less, since what was shown may not get lost.
 * What clients add is above 0 and in op->value, what a read shows in op->result. Where no two adds are the same, a
 * value that is wrong mostly names the add that it is wrong by. */
#ifndef DLAB_COUNTER_H
#define DLAB_COUNTER_H

#include "judge/lab/lab.h"

enum counter_wrong { COUNTER_LOST, COUNTER_TWICE, COUNTER_REFUSED, COUNTER_BACK };

enum { COUNTER_SCORE_SURE = 5 }; /* the trace alone shows that the add went wrong */

/* What the lab knows of an add that would explain a wrong value. */
struct counter_story {
	int score;             /* how well the trace agrees; 0: it does not. The best one is told */
	const char *more;      /* a sentence that follows what was seen; NULL: none */
	uint64_t evidence[6];  /* places in the trace, in order */
	struct finding_claim claims[6]; /* what the nodes did with the add */
};

struct counter {
	const char *add, *read; /* the types of the requests */
	const char *key;        /* in the answer to a read */
	struct counter_story (*story)(struct play *, enum counter_wrong, const struct op *read, const struct op *add);
	/* What to look at; add NULL: no single one explains it. For COUNTER_BACK it is the read before. */
	const char *(*hint)(struct play *, enum counter_wrong, const struct op *read, const struct op *add);
	/* Optional: the trace shows that the read's value was computed before this add. That outweighs any sum that fits. */
	bool (*predates)(struct play *, const struct op *read, const struct op *add);
	/* Optional: the lesson's rule for a wrong read, with the arguments of `hint`; 0: that of the check's property. */
	int (*lesson_rule)(struct play *, enum counter_wrong, const struct op *read, const struct op *add);
	/* Optional, with the arguments of `hint`: where a node went wrong before the read. Event 0: unknown. */
	struct finding_claim (*culprit)(struct play *, enum counter_wrong, const struct op *read, const struct op *add);
};

/* Judges every read so far, in the order of the answers: the first wrong one is nearest to its cause. How many there
 * are. */
size_t need_counter(struct play *, const struct counter *);

#endif

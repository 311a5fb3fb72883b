/* explore_state.h - how far `dlab explore` has come, and the file that keeps it between commands.
 *
 * The order of the schedules follows from the node's runs, so a few counters are the whole state. They are valid only
 * for the build of dlab, which includes the labs, and for the node that produced them. */
#ifndef DLAB_EXPLORE_STATE_H
#define DLAB_EXPLORE_STATE_H

#include "base.h"

struct explore_position {
	int64_t singles, pairs, storms; /* runs that passed: with one fault, with two, and with random ones */
	int64_t sweep, first, second;   /* the next pair (explorer.h) */
	int64_t pairs_counted;          /* all pairs of the first faults that the first sweep has left behind */
	int64_t most_seconds;           /* the most second faults that one of those has */
};

struct explore_state {
	uint64_t build, node;  /* fingerprints of dlab and of the node's files */
	uint64_t behavior;     /* and of the runs without faults; 0: not known yet */
	bool is_nondeterministic;
	int64_t elapsed_ms;    /* of all commands */
	struct explore_position at;
};

/* 1 if the file was read; 0 if there is none; -1 and an error if it is damaged or too new. */
int explore_state_load(struct explore_state *, const char *path, struct err *);
/* Replaces the file as a whole. Its folder must exist. */
int explore_state_save(const struct explore_state *, const char *path, struct err *);

#endif

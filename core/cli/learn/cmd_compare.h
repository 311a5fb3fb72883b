/* cmd_compare.h - the parts of `dlab compare`. */
#ifndef DLAB_CMD_COMPARE_H
#define DLAB_CMD_COMPARE_H

#include "base/workspace.h"
#include "bench/comparison.h"

/* --- compare_candidates.c: the passing runs that `dlab compare` can use, ordered by how much they reveal of a
 * design --- */

struct candidate {
	const struct test *test;
	char *path;        /* owned; the latest passing run */
	uint64_t messages; /* between nodes; 0 for a run without requests */
	size_t requests;
};

struct candidates {
	struct candidate *all; /* owned */
	size_t n, cap;
};

/* Efficiency tests come first, and randomized fault tests last. Otherwise, busier runs come first. `typed` restricts
 * the choice to a test or a part; it may be NULL. */
void candidates_find(struct candidates *, const struct workspace *, const struct lab *, const char *typed);
void candidates_done(struct candidates *);

/* --- cmd_compare_protocols.c: `dlab compare --protocols`: measures a comparison, and prints it as a table or as
 * JSON --- */

/* Returns the exit status. */
int cmd_compare_protocols(const struct comparison *, int seeds, bool json);

#endif

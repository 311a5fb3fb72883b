/* seed_memory.h - which seeds `dlab test` runs for the edit-and-test loop, and what it remembers of them.
 *
 * Passed seeds are kept in the progress file with a fingerprint of the node, the course and dlab's build. A randomized
 * fault test is "being checked" from its first QUICK_STORMS seeds until it has passed all, or has failed. */
#ifndef DLAB_SEED_MEMORY_H
#define DLAB_SEED_MEMORY_H

#include "progress.h"
#include "test_events.h"

enum { QUICK_STORMS = 50 };

/* All zeros remembers nothing. */
struct seed_memory {
	struct progress *progress; /* borrowed, like the other pointers */
	const struct lab *lab;
	char *const *argv;
	const char *cwd;
	enum test_mode mode;
	uint64_t fingerprint;      /* 0: not known, or a file has been written since */
	uint64_t writes;
	int64_t saved_ns;
};

struct seed_plan {
	struct passed_seeds before; /* those that need no run; the runs continue this range */
	size_t runs;
	size_t quick;               /* after so many passes, the test is being checked; 0: it already is */
};

/* The caller sets the members up to `mode`. */
void seed_memory_open(struct seed_memory *);
/* False if this mode leaves the test for later. */
bool seed_memory_plan(const struct seed_memory *, const struct test *, struct seed_plan *);
uint64_t seed_plan_seed(const struct seed_plan *, const struct test *, size_t run);
/* The plan's first runs have passed. This is stored now and then, and always with `is_last`. */
void seed_memory_note(struct seed_memory *, const struct test *, const struct seed_plan *, size_t passed, bool is_last);
/* What to record with a pass: 0 if a file has been written since seed_memory_open. */
uint64_t seed_memory_fingerprint(struct seed_memory *);

#endif

/* comparison.h - runs the reference solutions of several labs on one test, to compare their protocols.
 *
 * A comparison is a row in comparison.c. Its test sees only client requests, `state` reports and message counts, so it
 * measures every protocol in the same way. The labs' own rules are not checked. The peak throughput comes from
 * separate runs (bench.h). */
#ifndef DLAB_COMPARISON_H
#define DLAB_COMPARISON_H

#include "judge/lab/lab.h"

enum {
	COMPARISON_LIST_MAX = 6, COMPARISON_SEEDS_MAX = 1000,
	COMPARISON_PEAK_CLIENTS = 8 /* with more, no reference solution serves more requests */
};

struct protocol {
	const char *name, *lab;
};

struct compared_figure {
	const char *measure;    /* as the test reports it */
	const char *key;        /* in JSON */
	const char *heading[2]; /* two lines */
};

/* Each list ends with a zeroed element. */
struct comparison {
	const char *name;
	const char *method; /* one paragraph */
	int stage;          /* whose page explains the results */
	int seeds;          /* by default */
	const struct test *test;
	int sizes[COMPARISON_LIST_MAX];
	struct protocol protocols[COMPARISON_LIST_MAX];
	struct compared_figure figures[COMPARISON_LIST_MAX];
};

/* Over the seeds. */
struct figure_range {
	double median, min, max;
};

struct comparison_row {
	const struct protocol *protocol;
	int nodes;
	struct figure_range figures[COMPARISON_LIST_MAX];
};

extern const struct comparison comparisons[]; /* ended by one without a name */

/* NULL if there is none with that name. */
const struct comparison *comparison_find(const char *name);
/* Fills in the figures for the row's protocol and size, from seeds 1 to `seeds` on sim. `home` has dlab's files.
 * Fails if the Python reference solution is missing or does not pass. */
[[nodiscard]]
int comparison_measure(const struct comparison *, struct comparison_row *, const char *home, int seeds, struct err *);

#endif

/* experiment_check.h - one fact on which an experiment's answer rests: how to measure it, and what to expect.
 *
 * A measure uses only what a lab's contract fixes, so it works with any names for the messages between nodes.
 * labs/README.md lists the measures and the expectations. */
#ifndef DLAB_EXPERIMENT_CHECK_H
#define DLAB_EXPERIMENT_CHECK_H

#include "source.h"

/* The strings are in the experiment's arena. */
struct experiment_check {
	const char *label;
	const char *measure;  /* "reply n3 read value" */
	const char *expected; /* "": it is only shown */
	int step;             /* of the part, from 1; 0: none */
	bool is_design;       /* a correct node may differ */
	size_t action;        /* it is measured when this action ends */
};

struct measured_value {
	int node;         /* or LANE_NONE */
	const char *text; /* JSON without its quotes, or a number with its unit */
	bool is_failure;  /* an error, or the lack of a reply or report */
};

struct measurement {
	struct measured_value *value;
	size_t n, cap;
};

int measure_validate(const char *measure, struct err *);
/* Action i lasts from bounds_ns[i] to bounds_ns[i + 1]. The result is in the arena. */
struct measurement measure_run(struct arena *, struct source *, const struct experiment_check *,
	const int64_t *bounds_ns);
/* `above` is the measurement of the previous check. */
bool expectation_holds(const char *expected, const struct measurement *, const struct measurement *above);
/* Whether the text contains the word, with no letter or digit next to it. */
bool mentions_word(struct slice text, struct slice word);

#endif

/* push_doubts.h - the reasons for which the check before an export (export_check.h) keeps a score out of Canvas. */
#ifndef DLAB_PUSH_DOUBTS_H
#define DLAB_PUSH_DOUBTS_H

#include "push_plan.h"

/* What one rule has found for one target. Strings are in the term's arena. */
struct push_doubt {
	const char *problem; /* the same for all targets */
	const char *detail;  /* follows the student's name; or NULL */
	const char *facts;   /* a confirmation holds as long as these are the same; NULL for the problem */
};

struct push_rule {
	bool (*finds)(struct push_plan *, const struct push_target *, struct push_doubt *);
	const char *advice;    /* or NULL */
	const char *arguments; /* that complete the advice to a command, before --labs; or NULL */
	const char *confirm;   /* what --yes does; NULL if it does not apply */
	bool is_expected;      /* the run does not fail */
};

/* In the order in which they apply. Ends with a row without a function. */
extern const struct push_rule push_rules[];

#endif

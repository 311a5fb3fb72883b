/* push_doubts.h - the reasons for which the check before an export (export_check.h) keeps a score out of Canvas. */
#ifndef DLAB_PUSH_DOUBTS_H
#define DLAB_PUSH_DOUBTS_H

#include "doubt.h"
#include "push_plan.h"

struct push_rule {
	bool (*finds)(struct push_plan *, const struct push_target *, struct doubt *);
	struct doubt_advice advice;
	bool only_push; /* it does not apply to an import of canvas.csv */
};

/* In the order in which they apply. Ends with a row without a function. */
extern const struct push_rule push_rules[];

#endif

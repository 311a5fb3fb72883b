/* late_deduction.h - applies an assignment's late policy to one submission, and explains the result.
 *
 * Work is on time until the end of the due date's last minute, plus the grace period. After that, each day or hour
 * that has begun since the due date counts. A day ends at the due date's time of day, also when the
 * clocks change. */
#ifndef DLAB_LATE_DEDUCTION_H
#define DLAB_LATE_DEDUCTION_H

#include "course.h"

/* What is known about when a submission was made. */
struct submission_time {
	enum { TIME_UNKNOWN, TIME_EXACT, TIME_DAYS_LATE, TIME_SECONDS_LATE, TIME_CANVAS_LATE, TIME_CANVAS_ON_TIME } kind;
	int64_t value;      /* seconds since 1970 in UTC, or days or seconds after the student's own due date */
	const char *source; /* of the value: "Gradescope" */
};

/* What applies to one student only. */
struct late_terms {
	const struct course_time *extension; /* or NULL */
	int64_t accepted_until_s;            /* a cutoff that the platform has moved; or 0 */
	int64_t slip_days;                   /* still available */
	const char *waiver;                  /* the reason why nothing is deducted; or NULL */
};

/* Returns an owned entry for "lateness" (assignments.h), which also has "slip_days" (spent) and "past_cutoff".
 * The assignment must have a due date. Without a time or a number of days, nothing is deducted. */
json_t *late_deduction(const struct course *, const struct assignment *, const struct late_terms *,
	const struct submission_time *);
/* Whether late work can lose points. */
bool late_policy_deducts(const struct late_policy *);

#endif

/* standing.h - a student's points in the assignments of the followed course, before any late deduction. */
#ifndef DLAB_STANDING_H
#define DLAB_STANDING_H

#include "course/course.h"
#include "progress.h"

struct standing {
	double earned;             /* after the safety cap */
	bool is_capped;            /* that cap has cost points */
	unsigned tests, passed;    /* of the visible tests */
	const struct test *unsafe; /* has a safety violation that is not cleared; or NULL */
};

/* The progress may be NULL: nothing was done yet. */
struct standing standing_of(const struct assignment *, struct progress *);
bool standing_has_passed(const struct lab *, const struct test *, struct progress *);
/* Whether the due date has passed while a visible test is still open. */
bool standing_is_overdue(const struct assignment *, const struct standing *);
/* Appends "Assignment raft-a: 12.5 of 60 points, due ..." and a newline. */
void standing_print(struct buf *, const struct assignment *, struct progress *);

#endif

/* student_report.h - what a student reads: a page, and the same content as Gradescope's results.json. */
#ifndef DLAB_STUDENT_REPORT_H
#define DLAB_STUDENT_REPORT_H

#include "grade/score/gradebook.h"

struct student_report {
	const char *who, *folder;
	const char *name, *about; /* the page's heading and the line below it; NULL for `who` alone */
	size_t *replay_room;      /* how many bytes of replays the page may still embed; NULL to link to them */
	const char *problem;      /* "" if the submission is graded */
	const char *const *notes; /* ended by NULL */
	const char *const *ungraded; /* assignments without a score, ended by NULL; or NULL */
	const char *provisional;     /* a sentence about the scores that are held back; or NULL */
	const struct grade *grades;
	int n;
	double late_days, late_factor;
	const json_t *rubric; /* or NULL */
};

void student_report_page(struct buf *, const struct student_report *);
/* A page with only the failures. */
void student_report_failures(struct buf *, const struct student_report *);
void student_report_gradescope(struct buf *, const struct student_report *);

/* --- score_summary.c: the table that begins a student's page: for each assignment, how its score came about --- */
/* The grades of an assignment must be adjacent. `ungraded` is NULL, or further names up to a NULL. */
void score_summary_add(struct buf *html, const struct grade *, int n, const char *const *ungraded);

#endif

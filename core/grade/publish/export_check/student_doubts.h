/* student_doubts.h - the rules of the check before an export (export_check.h) that need only the gradebook: entries
 * that conflict or have no effect, teams that the course has not declared, and results that cannot be used.
 *
 * Unlike those of export_rules.h, a rule may find several doubts about one student, and a confirmation does not end
 * with a new attempt unless the rule says so. */
#ifndef DLAB_STUDENT_DOUBTS_H
#define DLAB_STUDENT_DOUBTS_H

#include "export_check.h"

/* One student in one lab. */
struct student_case {
	const struct class_results *results;
	struct semester *term;
	size_t lab;
	json_t *disputes;  /* the stored facts (decisions.h) */
	const char *build; /* standard_build */

	const struct student_rule *rule;
	const struct student_result *row;
	const struct student *student;
	const struct student_lab *in;
	bool gets_total; /* the platform gets one score for all exported labs */

	json_t *found; /* maps the key of each doubt's confirmation to the detail after the student's name, or to null */
	const char *problem; /* for the instructor, if it can say more than the rule's; or NULL */
	const char *other_build; /* the one that graded all doubtful work so far, or "other builds"; or NULL */
	json_t *runs;  /* as keys: the runs that may have read a wrong download; or NULL */
	enum export_confirmation needed;
};

struct student_rule {
	void (*find)(struct student_case *);
	const char *problem;
	struct doubt_advice advice;
	bool has_no_score; /* the student is left out of the export, so there is nothing to hold */
};

/* Ends with a row without a function. */
extern const struct student_rule student_rules[];

/* The build that the others are compared with: this one if it has graded anything, or else that of the last attempt. */
const char *standard_build(const struct semester *, size_t lab);

#endif

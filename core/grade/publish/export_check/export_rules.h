/* export_rules.h - the rules of the check before an export (export_check.h), and the facts that they look up. */
#ifndef DLAB_EXPORT_RULES_H
#define DLAB_EXPORT_RULES_H

#include "doubt.h"
#include "push_plan.h"

/* --- score_doubts.c: facts in the gradebook that are missing, unreadable or outdated, and could change a score. The
 * check before an export (export_check.h) holds such a score back from every platform --- */

/* One student in one lab. */
struct score_case {
	const struct class_results *results;
	struct semester *term;
	size_t lab;
	const char *title;       /* of the total's column; or NULL */
	struct push_plan *canvas; /* NULL unless this run has read Canvas */

	/* Set by score_case_prepare. */
	const char *column; /* the roster's field with the score in Canvas's gradebook */
	const json_t *former_scores, *former_totals;
	json_t *stray_extensions, *stray_times; /* as semester_find_students_again maps these names */
	json_t *runs_after_roster;              /* as keys: the run that stored the lab's roster, and the later ones */
	json_t *timed_runs;                     /* as keys: the runs for whose download the instructor has given times */
	bool spans_worksheets, has_unnamed_members, has_late_marks;

	const struct student_result *row;
	const struct student *student;
	const struct student_lab *in;
};

enum score_rule_kind {
	RULE_SCORE,     /* about any score */
	RULE_RECIPIENT, /* about one member of a team */
	RULE_WORK,      /* about a score that follows from tests */
	RULE_LATENESS,  /* the same, if lateness can change it. Through slip days, it reaches later assignments */
};

struct score_rule {
	bool (*finds)(const struct score_case *, struct doubt *);
	enum score_rule_kind kind;
	struct doubt_advice advice;
};

/* Ends with a row without a function. */
extern const struct score_rule score_rules[];

/* Finds what is the same for all students of the lab. */
[[nodiscard]] int score_case_prepare(struct score_case *, struct err *);
/* The case's lateness decides how many slip days are left for this other lab, where the student needs them. */
bool score_case_passes_on_slip_days(const struct score_case *, size_t lab);
bool score_rule_finds(const struct score_rule *, const struct score_case *, struct doubt *);

#define DUE_DATE_ADVICE "To use the platform's date, change `due:` in course.txt; for only some students, give their " \
	"days late with --times.", .confirm = "To use the course's date for the whole class"
/* The platform's due date is later (or earlier) than the course's, and that matters for the student's score. */
bool due_dates_differ(struct semester *, const struct student_lab *, const struct platform_due *, bool is_later,
	struct doubt *);

/* --- push_doubts.c: the reasons for which the check before an export (export_check.h) keeps a score out of
 * Canvas --- */

struct push_rule {
	bool (*finds)(struct push_plan *, const struct push_target *, struct doubt *);
	struct doubt_advice advice;
	bool only_push; /* it does not apply to an import of canvas.csv */
};

/* In the order in which they apply. Ends with a row without a function. */
extern const struct push_rule push_rules[];

/* --- former_scores.c: the scores that dlab has exported, to tell them from those typed on a platform --- */

/* For each student, an object with a member for each exported total of these labs. `local` has the local facts. The
 * term owns the result. NULL and an error. */
json_t *former_scores_find(struct semester *, const json_t *local, uint64_t labs, struct err *);
/* When this score of the student was last exported (wall_clock.h); 0 if it never was. */
int64_t former_scores_last_had(struct semester *, const json_t *former, const struct student *, double points);
/* Notes the scores and totals that this run exports. Call it when all holds are known. */
[[nodiscard]] int former_scores_store(const struct class_results *, const json_t *local, struct err *);

#endif

/* cmd_grade_course.h - what `dlab grade --course` and `dlab course package` check before they start. */
#ifndef DLAB_CMD_GRADE_COURSE_H
#define DLAB_CMD_GRADE_COURSE_H

#include "course.h"
#include "grader.h"

/* Fills `labs`, which has room for ASSIGNMENTS_MAX, from names that are separated by commas. Without names, it takes
 * `column` (of --assignment; or NULL), or the course's only assignment. Returns their number; -1 and an error. */
int grade_choose_assignments(struct course *, const char *names, const char *column, const struct lab **labs,
	struct err *);
/* False if the folder has no course, or if the first of the names is a lab that is not one of its assignments. */
bool grade_course_may_have(const char *folder, const char *names);
/* For struct grading; owned. The course may be NULL. A lab without a lesson has no rules. */
json_t *grade_lesson_rules(struct course *, const struct lab *const *labs);
/* Reads the rubric at *path, or else the course's grade.json, to which it then sets *path. Returns an owned object,
 * which is empty without a file; NULL and an error. */
json_t *grade_course_rubric(struct course *, const char **path, struct err *);
/* Why the late days in the course's own rubric are probably a mistake; or NULL. */
const char *grade_late_days_problem(const struct course *, const json_t *rubric);
/* scenario_trial for the scenario tests of an assignment. */
int grade_try_scenarios(const struct assignment *, struct err *);
/* Fails if isolated nodes could read the hidden tests in the course's folder or in the output folder. */
int grade_check_secrecy(const struct course *, const struct grading *, struct err *);
/* Makes the dlab processes that test a submission know the course's own labs, and never one of the submission. The
 * course may be NULL. */
int grade_restrict_labs(const struct course *, struct err *);

#endif

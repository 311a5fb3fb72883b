/* adjustments.h - the instructor's decisions about one student in one lab (adjustments_file.h).
 *
 * They belong to the student, not to an attempt, so they survive a regrade. A student's "adjustments" map each item to
 * an array of {reason, points or attempt}. decisions.h says what a later file changes.
 * A regrade (rubric.h) for everyone is added to each student who has work, and no regrade of that test. */
#ifndef DLAB_ADJUSTMENTS_H
#define DLAB_ADJUSTMENTS_H

#include "semester.h"

/* Fails, and names the row, unless each row has one lab, one student or team, and a valid item. A new row with
 * points must also have a score to change. */
[[nodiscard]] int adjustments_store(struct semester *, const json_t *rows, const char *path, struct err *);
[[nodiscard]] int adjustments_load(struct semester *, struct err *);
/* The item's first row, or NULL. */
const json_t *adjustment_of(const struct student_lab *, const char *item);
/* The row that excuses the student from the lab, or NULL. */
const json_t *adjustment_excuse(const struct student_lab *);
/* Whether the student has any besides the regrades for everyone. */
bool adjustments_are_personal(const struct student_lab *);
/* Appends a struct grade for each manual item and adjustment, so that all add up to the score, which it returns.
 * `tested` is what the tests earned after lateness; NULL if there are no results. */
double adjustments_apply(struct semester *, size_t lab, const struct student_lab *, const double *tested,
	struct buf *grades);
/* "report 17.5 (REASON)" for one item's rows. */
const char *adjustment_text(struct semester *, const char *item, const json_t *rows);
/* Those of the tests and the manual items. Unlike lab->possible, it is known before the scores. */
double adjustments_points_possible(const struct semester_lab *);

#endif

/* semester_scores.h - each student's score in each lab.
 *
 * The attempt that counts is the one that the instructor chose, or else the latest or best, as the course says. One
 * that is past the cutoff, or could not be graded, replaces no other. Slip days are spent in the order of the due
 * dates, on the attempts that count. */
#ifndef DLAB_SEMESTER_SCORES_H
#define DLAB_SEMESTER_SCORES_H

#include "semester.h"

[[nodiscard]] int semester_scores_compute(struct semester *, struct err *);
/* An entry's results as its lab's rubric and the regrades (rubric.h; or NULL) weigh them, before lateness.
 * Returns their number; -1 and an error. */
[[nodiscard]]
int semester_entry_results(struct semester *, size_t lab, const json_t *entry, const json_t *regrades, struct arena *,
	struct grade **, struct err *);
/* The share of its points that work keeps under a deduction, which may be NULL. */
double late_share(const json_t *late);
/* It costs points or slip days. */
bool late_has_cost(const json_t *late);
/* Work that passes every test would, with this deduction, earn more than the counted attempt. */
bool semester_could_beat(const struct student_lab *, const json_t *late);
/* An attempt made at this time (0 if it is unknown) could replace the counted one. */
bool semester_later_work_could_count(struct semester *, const struct student_lab *, int64_t at_s);
/* Why an attempt is not the student's counted one: "it is past the cutoff". */
const char *semester_why_not_counted(struct semester *, const struct student_lab *, const struct attempt *);
/* Another submission of the student from the same download, if nothing says which of them counts; or NULL. */
const struct attempt *semester_rival_attempt(const struct student_lab *);
/* The attempt that the instructor chose is no longer in the gradebook. */
bool semester_lost_choice(const struct student_lab *);
/* Warns of attempts that do not count, and of scores that are incomplete. */
void semester_scores_warn(struct semester *);

#endif

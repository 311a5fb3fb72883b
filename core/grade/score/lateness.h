/* lateness.h - finds when each attempt was made, and which extension each student has.
 *
 * The first of these sources that has the attempt counts:
 *
 *     1. --times (a file, or Canvas's API), or else late.days in the rubric (given_times.c)
 *     2. Gradescope's metadata, or Blackboard's file names
 *     3. Moodle's grading worksheet, given as the roster
 *
 * Canvas's download only says whether work is late. The times of files, archive entries and commits are never used:
 * they are either the student's to choose, or the time of the download.
 *
 * Each platform's dates for one student are a record with any of these times:
 *
 *     extension   counts if it is later than the course's date and extensions
 *     due         the student's own. It is an extension if it is later than the class's and the course's. Otherwise
 *                 it is the student's platform_due, which changes no score, but can hold one back
 *     class_due   without it, nobody can be asked about a later `due`, as in an autograder
 *     cutoff      only if it is later than the class's
 *
 * Moodle's and Canvas's record is the roster's row, and Gradescope's is "dates" in an identity (identity.h). */
#ifndef DLAB_LATENESS_H
#define DLAB_LATENESS_H

#include "semester.h"

/* These sources are stored. */
#define TIME_INSTRUCTOR "the instructor"
#define TIME_CANVAS "Canvas"
#define TIME_MOODLE "Moodle"
#define TIME_GRADESCOPE "Gradescope"

/* The fact "time" (grade_ledger.h) that a download gives; owned, or NULL. */
json_t *lateness_platform_time(const json_t *identity);
/* Sets each attempt's time, and each student's extensions. Without a course, it sets the rubric's late days. */
[[nodiscard]] int lateness_resolve(struct semester *, struct err *);
/* Warns of the limits of a platform's times in the named labs. */
void lateness_warn(struct semester *);
/* The deduction (late_deduction.c) for one member of an attempt; NULL if there is no due date. The term owns it. */
json_t *lateness_of(struct semester *, const struct student_lab *, const struct attempt *);
/* The due date of a student who has not submitted, without their teammates' extensions. Needs a course. */
struct course_time lateness_own_due(struct semester *, size_t lab, const struct student_lab *);
/* lateness_of an attempt, if --times had just read this from Canvas (canvas_times_of). A time from another
 * source stays. */
json_t *lateness_by_canvas(struct semester *, const struct student_lab *, struct attempt, json_t *times);
/* lateness_of untested work that the counted attempt's team submits at this time. */
json_t *lateness_at(struct semester *, const struct student_lab *, int64_t at_s);
/* Any of the student's attempts loses points or slip days, so an extension could change the score. */
bool lateness_has_cost(struct semester *, const struct student_lab *);
/* The course forgives some of the delay that a platform counts: `late_s` after `due_s`. Each is 0 if it is unknown. */
bool lateness_is_forgiven(const struct semester *, const struct student_lab *, int64_t due_s, int64_t late_s);
/* The attempt could count, and this deduction differs from its own. Needs a course. */
bool lateness_would_change(struct semester *, const struct student_lab *, const struct attempt *, const json_t *late);
/* By how many seconds the platform's date is later than the course's; 0 unless that matters for the student's score.
 * Needs a counted attempt and a due date. */
int64_t lateness_date_difference(struct semester *, const struct student_lab *, const struct platform_due *);
/* 0 if the row has no such time. */
int64_t lateness_worksheet_time(const struct semester *, const json_t *row, const char *field);
/* Warns unless the name (semester_names.h) means a student with an attempt in the lab. `where` begins the warning. */
bool lateness_check_name(struct semester *, size_t lab, const json_t *found, const char *name, const char *where);

#endif

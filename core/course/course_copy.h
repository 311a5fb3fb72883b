/* course_copy.h - the copies of a course that leave the instructor's machine. A copy is itself a course folder.
 *
 * It is built from an allow-list: a course.txt that is written from the parsed course, so without comments; the lessons
 * of its labs and the figures that they show; the visible tests; and what running an own lab needs. Only the graders'
 * copy has hidden tests and extensions. The students' copy has the public part of the rubric (course_weights.c).
 * Every time has its offset, so a copy needs no zone database. */
#ifndef DLAB_COURSE_COPY_H
#define DLAB_COURSE_COPY_H

#include "base/file_list.h"
#include "course.h"

/* A line "HASH PATH" for each file of a copy. It detects accidents, not forgery. */
/* It replaces dlab's AGENTS.md in new workspaces. A course's own AGENTS.md is for its staff, and is not handed out. */
#define COURSE_AGENTS_FILE "workspace/AGENTS.md"
#define COURSE_MANIFEST "manifest.txt"

/* Appends the copy's course.txt. */
void course_print(struct buf *, const struct course *, enum course_audience);
/* Lists the copy's other files, relative to the folder of a loaded course. */
[[nodiscard]]
int course_copy_files(const struct course *, enum course_audience, struct arena *, struct file_list *, struct err *);
/* Writes the copy of a loaded course. `to` must not exist, and does not exist after a failure. */
[[nodiscard]] int course_copy_write(const struct course *, enum course_audience, const char *to, struct err *);
/* Fails, and names the file, if one is missing or has changed. Converted line ends do not count. */
[[nodiscard]] int course_copy_verify(const char *folder, struct err *);

/* --- course_weights.c: the part of a rubric that students see: the weights of the tests, and the safety cap.
 *
 * Grading checks the rubric (rubric.h) and reports its errors. Here a value that cannot be used is ignored. */

/* Divides each assignment's points among its tests, and sets its safety cap. The rubric may be NULL. */
void course_weigh(struct course *, json_t *rubric);
/* course_weigh with the rubric in the course's folder, if there is one. */
void course_weigh_by_own_rubric(struct course *);
/* The rubric of the students' copy, which names no hidden test and no student. Owned; NULL if it would be empty. */
json_t *course_public_rubric(const struct course *);
/* The summed weights of the tests that the students' copy lacks. */
double assignment_hidden_weight(const struct assignment *);

#endif

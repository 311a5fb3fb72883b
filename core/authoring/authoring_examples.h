/* authoring_examples.h - the examples from which an author begins a course or a lab. */
#ifndef DLAB_AUTHORING_EXAMPLES_H
#define DLAB_AUTHORING_EXAMPLES_H

#include "judge/lab/lab.h"

/* --- course_example.c: the course that `dlab course init` writes --- */
/* Uses this machine's time zone, and due dates from two weeks after `now_s` on. Overwrites nothing. */
[[nodiscard]] int course_example_write(const char *folder, int64_t now_s, struct err *);

/* --- example_lab.c: the lab without C that `dlab new-lab` writes: the capstone's worked example, under a new
 * name --- */

/* Creates the folder, complete or not at all. The title may be NULL. Appends a line for each file to `listing`. */
[[nodiscard]]
int example_lab_write(const char *home, const char *folder, const char *id, const char *title, struct buf *listing,
	struct err *);
/* Whether an own lab's Python reference is still the one that example_lab_write wrote, under any file name. */
bool example_lab_has_same_reference(const char *home, const struct lab *);

#endif

/* lesson_steps.h - finds the steps of a lesson that make a test pass.
 *
 * A part's steps form groups. A group ends with a step that names a test, unless that sentence says that the test
 * fails or already passes. A test belongs to the first group that names it, or else to the last. */
#ifndef DLAB_LESSON_STEPS_H
#define DLAB_LESSON_STEPS_H

#include "lab.h"

struct lesson_steps {
	struct slice text;  /* consecutive list items, borrowed from the lesson; empty if there are none */
	int first, last;    /* their numbers; 0 if the section has no list, and `text` is all of it */
	bool in_other_part; /* the test's part has no section of its own */
};

struct lesson_steps lesson_steps_find(struct slice lesson, const struct lab *, const struct test *);
/* Takes a line with the blank and indented lines that follow it: in a list, one item. */
struct slice lesson_steps_take(struct slice *text);
/* The first words as a reader sees them, as in "3. Retry. After one second". */
void lesson_steps_opening(const struct lesson_steps *, char *out, size_t size);

#endif

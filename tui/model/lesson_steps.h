/* lesson_steps.h - a part's steps, and which of them make a test pass.
 *
 * The steps form groups. A group ends with a step that has a mark (mark.h) or names a test. After "Test:" or "Tests:",
 * a name always counts. Elsewhere it does not end the group if its sentence says that the test fails or already passes,
 * because that test cannot show that the step is written. Such a sentence decides a test's group only if no other
 * names the test. */
#ifndef DLAB_LESSON_STEPS_H
#define DLAB_LESSON_STEPS_H

#include "judge/lab/mark.h"

enum { LESSON_STEPS_MAX = 40 };

/* The slices are borrowed from the lesson. */
struct lesson_step {
	struct slice text;  /* the list item, and the folds and prose up to the next; the first also has the introduction */
	struct slice title; /* its emphasized first words; may be empty */
	struct slice part;  /* the id of the part whose section has it; empty if it is in none */
	int number;         /* among the steps of that section, from 1 */
	int first, last;    /* the indexes of its group's steps */
};

struct lesson_steps {
	struct lesson_step step[LESSON_STEPS_MAX];
	int n;
};

/* Appends all steps of a text, without their groups. */
void lesson_steps_split(struct lesson_steps *, struct slice text);
/* The tests that belong to no part (NULL), or to a part without a section, get the steps of any part that name them. */
void lesson_steps_read(struct lesson_steps *, struct slice lesson, const struct lab *, const struct part *);
/* The last step of the test's group, or of its mark's unless that is NULL; -1 if the lesson does not say. */
int lesson_steps_naming(const struct lesson_steps *, const struct test *, const struct test_mark *);
/* Whether the test must pass once this step is written, even if the step's group goes on. */
bool lesson_step_requires(const struct lesson_steps *, int step, const struct test *);

#endif

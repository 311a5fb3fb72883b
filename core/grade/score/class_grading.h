/* class_grading.h - grades each submission of a class in a process of its own, so that none can disturb another. */
#ifndef DLAB_CLASS_GRADING_H
#define DLAB_CLASS_GRADING_H

#include "class.h"
#include "grader.h"

/* Enters shard `part` of `parts` in the gradebook as not yet graded, so that an interruption cannot hide anyone. */
int class_register(const struct class *, int part, int parts, const struct lab *const *labs, struct gradebook *,
	struct err *);

typedef void class_grade_callback(void *ctx, const struct class *, const struct handed_in *);

/* `ended` is told each that has ended. Those that the machine could not serve beside others are graded last, one at a
 * time. -1 and an error when it cannot go on, or is interrupted. */
int class_grade(struct class *, const struct grading *, int64_t jobs, class_grade_callback *ended, void *ctx,
	struct err *);
/* Until class_grade returns, the first SIGINT only stops that function. */
void class_grading_catch_interrupt(void);
bool class_grading_interrupted(void);

#endif

/* class_grading.h - grades each submission of a class in a process of its own, so that none can disturb another. */
#ifndef DLAB_CLASS_GRADING_H
#define DLAB_CLASS_GRADING_H

#include "class.h"
#include "grader.h"

/* Enters shard `part` of `parts` in the gradebook as not yet graded, so that an interruption cannot hide anyone. */
int class_register(const struct class *, int part, int parts, const struct lab *const *labs, struct gradebook *,
	struct err *);

/* `ended` is told each that has ended. -1 and an error when it cannot go on. */
int class_grade(struct class *, const struct grading *, int64_t jobs,
	void (*ended)(void *ctx, const struct class *, const struct handed_in *), void *ctx, struct err *);

#endif

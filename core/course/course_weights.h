/* course_weights.h - the part of a rubric that students see: the weights of the tests, and the safety cap.
 *
 * Grading checks the rubric (rubric.h) and reports its errors. Here a value that cannot be used is ignored. */
#ifndef DLAB_COURSE_WEIGHTS_H
#define DLAB_COURSE_WEIGHTS_H

#include "course.h"
#include "json.h"

/* Divides each assignment's points among its tests, and sets its safety cap. The rubric may be NULL. */
void course_weigh(struct course *, json_t *rubric);
/* course_weigh with the rubric in the course's folder, if there is one. */
void course_weigh_by_own_rubric(struct course *);
/* The rubric of the students' copy, which names no hidden test and no student. Owned; NULL if it would be empty. */
json_t *course_public_rubric(const struct course *);
/* The summed weights of the tests that the students' copy lacks. */
double assignment_hidden_weight(const struct assignment *);

#endif

/* scenario_grading.h - an instructor's scenario tests in a grading. Each is copied to OUT/scenarios/LAB/ID.scenario,
 * and every submission is tested with that copy. */
#ifndef DLAB_SCENARIO_GRADING_H
#define DLAB_SCENARIO_GRADING_H

#include "file_list.h"
#include "grader.h"

/* Makes the copies. Fails if the gradebook was begun with other scenarios for one of the labs. */
int scenario_grading_begin(const struct grading *, struct gradebook *, struct err *);
const char *scenario_grading_path(struct arena *, const char *folder, const char *lab, const char *test);
/* Adds the IDs of a lab's scenario tests in an output folder. */
void scenario_grading_list(struct arena *, const char *folder, const char *lab, struct file_list *ids);

#endif

/* later_part.h - tells a learner that a broken rule belongs to a part of the lesson that is still ahead. */
#ifndef DLAB_LATER_PART_H
#define DLAB_LATER_PART_H

#include "base/json.h"

/* Sets "later_part" in a violation (live_report.h), if `argv` is the node of the current workspace, and the rule or a
 * restart in the run needs a part after the one that the learner is working on. */
void later_part_add(json_t *violation, const char *lab, char *const *argv);

#endif

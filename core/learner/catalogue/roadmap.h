/* roadmap.h - which labs form the main path, which are electives, and what each builds on.
 *
 * A lab without a row in the table, such as a user's own, is on the main path and has no prerequisites. Rows and
 * prerequisites that name a lab which is not built in are ignored. An instructor's course has its own order, and no
 * electives. */
#ifndef DLAB_ROADMAP_H
#define DLAB_ROADMAP_H

#include "judge/lab/lab.h"

/* The short route, for a learner who knows the basics. Its lessons need no lab that it skips. */
#define SHORT_ROUTE "echo raft raft-kv"

enum { PREREQUISITES_MAX = 3 };

/* The labs in course order, by stage and position. After NULL comes the first one, and NULL after the last. */
const struct lab *roadmap_after(const struct lab *);
bool roadmap_is_elective(const struct lab *);
bool roadmap_is_on_short_route(const struct lab *);
/* It is on the main path, but was an elective before 0.3.0. */
bool roadmap_is_promoted(const struct lab *);
/* The lab's i'th direct prerequisite; NULL after the last. */
const struct lab *roadmap_prerequisite(const struct lab *, size_t i);

#endif

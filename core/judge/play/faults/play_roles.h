/* play_roles.h - the roles that nodes have reported so far, for faults such as `crash leader` in a test. */
#ifndef DLAB_PLAY_ROLES_H
#define DLAB_PLAY_ROLES_H

#include "judge/lab/lab.h"
#include "scenario/roles.h"

/* `*now` caches what was read of the trace; it starts as NULL, and lives in the run's arena. `names` are the lanes in
 * which the fault is written. */
struct roles play_roles(struct play *, const struct lanes *names, struct moment **now);

#endif

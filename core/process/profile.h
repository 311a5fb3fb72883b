/* profile.h - with DLAB_PROFILE=1, splits the wall time of a run on sim into four parts:
 *
 *   starts_ns    starting nodes, up to their answer to init, and ending them
 *   checkers_ns  the lab's watch, each, judge and check functions
 *   engine_ns    the rest of this thread's processor time
 *   nodes_ns     what remains. A run keeps to one core, so on an idle machine this is the nodes' work. */
#ifndef DLAB_PROFILE_H
#define DLAB_PROFILE_H

#include "base/json.h"

enum profile_part { PROFILE_OFF, PROFILE_STEPS, PROFILE_STARTS, PROFILE_CHECKERS, PROFILE_PARTS };

extern _Thread_local enum profile_part profile_current;

void profile_begin(void);
/* An object with the four keys, owned by the caller. NULL if profiling is off. */
json_t *profile_end(void);
/* For PROFILED. Returns the previous part. */
enum profile_part profile_switch(enum profile_part);

/* Counts the statement's time for that part. Uses may nest. */
#define PROFILED(part, statement) do { \
	enum profile_part profile_outer = profile_current ? profile_switch(part) : PROFILE_OFF; \
	statement; \
	if (profile_outer) \
		profile_switch(profile_outer); \
} while (0)

#endif

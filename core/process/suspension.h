/* suspension.h - notices that this process did not run for a while, so that its real-time limits blame no node.
 *
 * A process that was stopped (Ctrl-Z, SIGSTOP) gets SIGCONT when it resumes. A machine that slept has a wall clock that
 * has moved ahead of its monotonic clock. A SIGCONT from one of dlab's descendants, such as a node, does not count. */
#ifndef DLAB_SUSPENSION_H
#define DLAB_SUSPENSION_H

#include "base/base.h"

/* How often work is repeated because of a suspension. */
enum { SUSPENSION_REPEATS_MAX = 2 };

struct suspension_mark {
	int resumptions;
	int64_t wall_offset_ns;
};

/* Also starts to catch SIGCONT. */
struct suspension_mark suspension_mark(void);
bool suspended_since(struct suspension_mark);

#endif

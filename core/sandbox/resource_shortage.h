/* resource_shortage.h - keeps a shortage of process ids, memory or disk space from costing a student points.
 *
 * A failed build or run is suspect if its output says that a resource was refused, if the kernel killed a process for
 * lack of memory meanwhile, or if the machine has almost none of a resource left. Another submission may be the cause,
 * so it is repeated while no other is being graded. If it is still suspect, the student is responsible only if the
 * machine could have given the nodes all that they may use. */
#ifndef DLAB_RESOURCE_SHORTAGE_H
#define DLAB_RESOURCE_SHORTAGE_H

#include "base/base.h"

/* The start of a submission's problem if the grading machine is at fault. */
#define MACHINE_ERROR "dlab failed: "

enum { SHORTAGE_RETRY = 1 };

/* For one build, or for all tests of a lab. */
struct shortage_watch {
	const char *folder;  /* borrowed; on the disk that the submission writes to */
	bool alone;          /* no other submission is being graded */
	int64_t oom_kills;
	bool retrying;       /* the last answer was SHORTAGE_RETRY */
	bool exceeds_limits; /* a suspect failure was the student's, so repeating further ones would only waste time */
};

/* Call it before each try. */
void shortage_watch_start(struct shortage_watch *);
/* Call it after each try, with NULL for the output of one that did not fail. Returns 0 if the result stands, or
 * SHORTAGE_RETRY, or -1 and a MACHINE_ERROR. */
[[nodiscard]] int shortage_check(struct shortage_watch *, const char *output, int nodes, struct err *);

#endif

/* bounded_call.h - calls a function in a forked process, so that the caller survives if it crashes or never returns. */
#ifndef DLAB_BOUNDED_CALL_H
#define DLAB_BOUNDED_CALL_H

#include "base.h"

struct bounded_call {
	void (*function)(void *ctx, struct buf *answer);
	void *ctx;
	/* The process is killed once it has gone this long without calling bounded_call_progress. */
	int64_t cpu_limit_ns; /* of its own processor time, so a busy machine does not matter */
	int64_t real_limit_ns;
};

/* Appends the function's answer. -1 if it did not return; the error then completes "the process ...". */
int bounded_call(const struct bounded_call *, struct buf *answer, struct err *);
/* Cheap enough for every event. It does nothing outside such a call. */
void bounded_call_progress(void);

#endif

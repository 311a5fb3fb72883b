/* bounded_call.h - calls a function in a forked process, so that the caller survives if it crashes or never returns. */
#ifndef DLAB_BOUNDED_CALL_H
#define DLAB_BOUNDED_CALL_H

#include <stdatomic.h>
#include <sys/types.h>

#include "base/base.h"

struct bounded_call {
	void (*function)(void *ctx, struct buf *answer);
	void *ctx;
	/* The process is killed once it has gone this long without calling bounded_call_progress. */
	int64_t cpu_limit_ns; /* of its own processor time, so a busy machine does not matter */
	int64_t real_limit_ns;
	/* The process keeps only the standard streams, so it does not hold open a socket that the caller closes. */
	bool closes_files;
};

/* A call that runs in the background. */
struct running_call {
	struct bounded_call call;
	pid_t pid;
	int fd;
	atomic_bool *progress; /* shared with the process */
	int64_t cpu_ns;        /* that it had used when bounded_call_wait last returned */
	int64_t progress_cpu_ns, stalled_ns;
	bool has_answered;
};

/* Appends the function's answer. -1 if it did not return; the error then completes "the process ...". */
[[nodiscard]] int bounded_call(const struct bounded_call *, struct buf *answer, struct err *);
/* The same in three steps. If the start succeeds, bounded_call_end must follow. */
[[nodiscard]] int bounded_call_start(struct running_call *, const struct bounded_call *, struct err *);
/* Appends what arrives of the answer. True once the call is over, and false after `ms` without any output. */
bool bounded_call_wait(struct running_call *, int ms, struct buf *answer);
/* Kills the process if it is still running. Returns as bounded_call does. */
[[nodiscard]] int bounded_call_end(struct running_call *, struct err *);
/* Cheap enough for every event. It does nothing outside such a call. */
void bounded_call_progress(void);

#endif

/* pooled_process.h - a process that waits between two incarnations, for node_pool.c and runtime_pool.c. */
#ifndef DLAB_POOLED_PROCESS_H
#define DLAB_POOLED_PROCESS_H

#include "child.h"

struct guard;

enum { POOLED_PIPES = 3 };

struct pooled_process {
	pid_t pid;
	bool waiting;
	pid_t first; /* this and `sweep` are those of its struct child */
	int sweep;
	int pipe[POOLED_PIPES], pipe_bytes[POOLED_PIPES]; /* owned, while it is waiting */
	int64_t cpu_ns;                                   /* used until it last began to wait */
};

/* Takes the process from the child, which then looks as if it had been killed, but keeps its stderr. False: nothing
 * has changed. */
bool pooled_park(struct pooled_process *, struct guard *, struct child *);
/* Sends the request that starts an incarnation. False: the process was killed instead. */
bool pooled_send(struct child *, struct slice request);
/* The same for a waiting process, which is handed over to the child. */
bool pooled_resume(struct pooled_process *, struct guard *, struct slice request, struct child *);
/* Kills the process if it is waiting. */
void pooled_end(struct pooled_process *, struct guard *);

/* Waits until the pipe is readable or closed. False after the time limit. */
bool await_output(int fd, int limit_ms);

#endif

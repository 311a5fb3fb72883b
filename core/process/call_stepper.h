/* call_stepper.h - stops a running program before and after each of its system calls, with ptrace.
 *
 * It holds every thread of one process group: that of the child's youngest descendant, because a sandbox's own process
 * is in another one. Meanwhile the caller must not wait for the child. Its timer (ticks.h) interrupts each wait. */
#ifndef DLAB_CALL_STEPPER_H
#define DLAB_CALL_STEPPER_H

#include <sys/types.h>

#include "base.h"
#include "user_ids.h"

enum { CALL_STEPPER_THREADS_MAX = 1024 };

struct call_stepper {
	pid_t child, group;
	pid_t thread[CALL_STEPPER_THREADS_MAX];
	int threads;
	pid_t stopped; /* the thread that call_stepper_next has left stopped; 0: none */
	int signal;    /* that it is about to get */
};

/* On return, no thread can make a system call unseen. False if the program cannot be traced. */
bool call_stepper_begin(struct call_stepper *, pid_t child, struct user_ids);
/* Continues until some thread stops, or a signal interrupts the wait. False when the program has ended. */
bool call_stepper_next(struct call_stepper *);
/* Lets the program go, or kills it where it is. The child itself is left for the caller to reap. */
void call_stepper_end(struct call_stepper *, bool kills);

#endif

/* test_process.h - `dlab test` in the background, with its output and its events (test_events.h) captured. */
#ifndef DLAB_TEST_PROCESS_H
#define DLAB_TEST_PROCESS_H

#include <sys/types.h>

#include "runner/test_events.h"

/* All zeros is a process that was never started. */
struct test_process {
	pid_t pid;                /* 0: it is not running */
	int status;               /* its exit status, once it has ended */
	int output_fd, events_fd; /* open while it runs */
	struct buf output;        /* owned; stdout and stderr so far, not sanitized */
	struct buf events;        /* owned */
	size_t events_taken;
};

/* Replaces any earlier process. `words` are the arguments of `dlab test`, and end with NULL. */
[[nodiscard]] int test_process_start(struct test_process *, const char *const *words, enum test_mode, struct err *);
/* Never waits. True if the process has written something or has ended. */
bool test_process_poll(struct test_process *);
/* The next event that has arrived, valid until the next poll. */
bool test_process_event(struct test_process *, struct test_event *);
/* Ends it, together with its build and its nodes. An unfinished test records nothing. */
void test_process_stop(struct test_process *);
void test_process_done(struct test_process *);

#endif

/* test_watch.h - `dlab test --watch`: shows the runs of a test process as they come, and finally its first failure.
 *
 * A run is replaced only while the user follows it. One that they have paused or moved in stays on the screen. */
#ifndef DLAB_TEST_WATCH_H
#define DLAB_TEST_WATCH_H

#include "dash.h"
#include "test_process.h"

/* All zero: no test is watched. */
struct test_watch {
	struct test_process process;
	char *latest, *failure; /* owned; files of its finished runs, or NULL */
	char *shown;            /* owned; the file that it has opened last, or NULL */
	ino_t shown_inode;      /* a repeated run has a new file of the same name */
	bool failure_waits;     /* the test ended while the user was looking at a run */
	int64_t sought_ns;      /* when it last looked for a run to show */
};

/* `words` are the arguments of `dlab test`. */
int test_watch_start(struct test_watch *, struct dash *, char *const *words, struct err *);
/* True when the screen may have changed. */
bool test_watch_tick(struct test_watch *, struct dash *);
/* Stops the test, prints its report, and returns its exit status. */
int test_watch_end(struct test_watch *);

#endif

/* test_fork.h - a fork of a test: the test's own code goes on running, while a user decides when time passes.
 *
 * Both are straight-line code, so the user's session (run_spec.take_over) runs as a coroutine, on a stack of its own.
 * Only the test's side handles events. Unless the user changes something, the fork therefore has the test's events
 * and the test's finding. After a change, the test goes on until one of its checks objects. That finding is dropped,
 * because the test does not know what the user has done, and the lab's live checks speak instead (monitor.h). */
#ifndef DLAB_TEST_FORK_H
#define DLAB_TEST_FORK_H

#include "judge/play/play.h"

/* Plays the test, and then the rest of the session. */
[[noreturn]] void test_fork_play(struct play *, void (*test_body)(struct play *));
/* Takes the place of play_pump_one, on both sides. */
bool test_fork_pump_one(struct play *, int64_t until_ns);
/* Call it before the user's first request or fault; later calls do nothing. */
void test_fork_change(struct play *);
/* False outside a fork. */
bool test_fork_is_changed(const struct play *);
/* The session is running. The test does not see the events that it records. */
bool test_fork_in_session(const struct play *);
/* At the end of the run: puts the user's requests into the run's history. */
void test_fork_merge_history(struct play *);

#endif

/* saved_run.h - a saved live run as a test: its own requests and faults, judged by the lab's live checks.
 *
 * It demands only safety, because nothing says that its requests can succeed. */
#ifndef DLAB_SAVED_RUN_H
#define DLAB_SAVED_RUN_H

#include "judge/lab/lab.h"
#include "scenario/scenario.h"

/* The scenario does without the lab's clients: it says `clients: 0`, or has requests or manual steps of its own. */
bool scenario_is_saved_run(const struct scenario *);
/* Fills in the test's cluster and limits. -1 and an error if the scenario cannot be played as a test. */
[[nodiscard]] int saved_run_prepare(struct scenario *, const struct lab *, struct test *, struct err *);
void saved_run_play(struct play *, const struct scenario *);
/* Only its steps, in a run that already has a monitor. */
void saved_run_play_steps(struct play *, const struct scenario *);

#endif

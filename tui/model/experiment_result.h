/* experiment_result.h - what the checks of an experiment have found in the learner's run.
 *
 * It keeps times rather than events, so it also applies to a fork of the run, or to a repetition with other code. */
#ifndef DLAB_EXPERIMENT_RESULT_H
#define DLAB_EXPERIMENT_RESULT_H

#include "dash.h"
#include "experiment.h"

enum { EXPERIMENT_VALUE_MAX = 200 };

struct experiment_result {
	int64_t bounds_ns[EXPERIMENT_ACTIONS_MAX + 1]; /* when the first action began, and when each one ends */
	size_t begun, ended; /* actions */
	size_t commands;     /* that the run has accepted from those and from the setup */
	size_t lab_commands; /* with which the lab has begun the run */
	uint64_t run;        /* a hash of the path of the run that was measured */
	bool is_altered;     /* the learner has added or undone a command, or let more time pass */
	size_t checks;       /* those of the actions that have ended */
	struct {
		char text[EXPERIMENT_VALUE_MAX];
		bool holds;
	} check[EXPERIMENT_CHECKS_MAX];
};

/* Of the lesson's cluster. It reads the run only when an action has ended, or the run has been replaced. */
const struct experiment_result *experiment_result(struct dash *);
/* Whether the screen shows the moment at which the last action of an experiment with checks has ended. */
bool experiment_is_at_end(struct dash *);
/* Up to the event `last`. */
size_t experiment_count_commands(struct source *, uint64_t last);
/* Appends a command. A final $FIELD becomes that field of the first reply that has it, such as a session's token. */
void experiment_expand_command(struct buf *, struct source *, struct slice command);

#endif

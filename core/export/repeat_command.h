/* repeat_command.h - the command line that runs a recorded test again: `dlab test` or `dlab maelstrom test`. */
#ifndef DLAB_REPEAT_COMMAND_H
#define DLAB_REPEAT_COMMAND_H

#include "trace/store/store.h"

/* What is to differ from the recording. All zero: nothing. */
struct repeat_changes {
	char *const *argv;    /* the node's command, and */
	const char *cwd;      /* where it starts */
	unsigned seeds_on_sim; /* try this many seeds on sim, instead of the recorded seed and fabric */
};

/* Appends the command, quoted for a shell. It changes to the run's folder if that is not the current one. Returns false
 * and appends nothing if the run has no test, or the file does not say enough. `changes` may be NULL. */
bool repeat_command_print(struct buf *, struct store_run *, const struct repeat_changes *changes);
/* Static: "dlab test" or "dlab maelstrom test". */
const char *repeat_command_name(struct store_run *);

#endif

/* next_commands.h - the commands for a learner's next step, as `dlab next` and the home screen list them. */
#ifndef DLAB_NEXT_COMMANDS_H
#define DLAB_NEXT_COMMANDS_H

#include "road.h"

enum { NEXT_COMMANDS_MAX = 6 };

struct next_command {
	char line[200];
	const char *why; /* static */
};

struct next_commands {
	struct next_command at[NEXT_COMMANDS_MAX];
	int n;
};

/* The commands for this place on the road. Without a dlab.json, they create a workspace. */
void next_commands_find(struct next_commands *, const struct workspace *, const struct road *);
/* Whether the step's safety violation needs a command of its own. A plain run of the test repeats seed 1 on sim. */
bool next_needs_repeat(const struct road *);

#endif

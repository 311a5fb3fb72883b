/* branch.h - the commands that the user has given a live run, each with its place: for undo, and for the captions of a
 * demo that has left its script. */
#ifndef DLAB_BRANCH_H
#define DLAB_BRANCH_H

#include "demo_script.h"

struct branch_action {
	struct script_place place; /* just before the command */
	char *line;                /* owned */
};

/* All zero: no actions. */
struct branch {
	struct branch_action *action; /* owned; in the order of the run */
	size_t n;
};

void branch_add(struct branch *, struct script_place, const char *line);
/* Forgets the actions that a fork at this place does not have. */
void branch_truncate(struct branch *, struct script_place);
void branch_done(struct branch *);
/* Appends "What if: kill n2; heal" for the first `n` actions. Of many, it names the last ones. */
void branch_print(struct buf *, const struct branch *, size_t n);
/* The steps of `demo` before the branch, which is not empty, and then a step for each action. Call script_done. */
void branch_script(struct demo_script *out, const struct branch *, const struct demo_script *demo,
	const char *messages, struct script_place end);

#endif

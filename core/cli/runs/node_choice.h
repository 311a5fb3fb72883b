/* node_choice.h - which lab and which program a command tests. Each function returns 0, or prints why it cannot go on
 * and returns the exit status. */
#ifndef DLAB_NODE_CHOICE_H
#define DLAB_NODE_CHOICE_H

#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "judge/lab/lab.h"

/* The lab that is named, or inferred from the folder (arguments.h); else the first that is not passed yet. */
int choose_lab(const struct command *, const struct cmd_words *, const struct workspace *, const struct lab **);

/* Checks the SDK, and runs the lab's build command if it has one. Commands in one workspace take turns. */
int build_node(const struct workspace *, const char *lab, run_command *);

struct node_request {
	const struct lab *lab;
	char **after;       /* borrowed; the words after "--"; NULL: the workspace's command, which is built first */
	run_command *build;
	bool in_container;
};

/* Sets the node's command (command_free) and the folder where it starts (free). The caller frees both in any case. */
int prepare_node(const struct command *, const struct workspace *, const struct node_request *, char ***argv,
	char **cwd);

/* After a failure in the sandbox: names each file of the node's command that exists only outside it. */
void warn_of_hidden_files(char *const *argv, const char *cwd);

#endif

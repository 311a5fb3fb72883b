/* maelstrom_options.h - reads the command line of `maelstrom test`. */
#ifndef DLAB_MAELSTROM_OPTIONS_H
#define DLAB_MAELSTROM_OPTIONS_H

#include "cli/command/cmd.h"
#include "judge/maelstrom/maelstrom.h"

/* The strings are borrowed from argv. */
struct maelstrom_command {
	struct maelstrom_test *test; /* owned */
	struct skip_set skip;        /* owned */
	const char *bin, *fabric, *json;
	char **arguments;            /* for the node, ended by NULL; or NULL */
	int64_t seed, test_count;
	bool log_stderr, log_sends, log_receipts, check_determinism;
};

extern const struct cmd_option maelstrom_option_table[];

/* Returns 0, EXIT_USAGE after printing why, or -1 after printing the help. Ended by maelstrom_command_done in any
 * case. Long dashes in argv are replaced. */
int maelstrom_command_read(struct maelstrom_command *, int argc, char **argv);
void maelstrom_command_done(struct maelstrom_command *);

/* --- maelstrom_usage.c: usage errors for people who type Maelstrom's workload names and options. The function returns
 * true if it recognized the input and printed the error --- */

bool explain_maelstrom_command(const struct command *c, int argc, char **argv);

#endif

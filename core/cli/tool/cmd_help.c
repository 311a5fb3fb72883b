/* cmd_help.c - `dlab help`: the commands, or one of them. */
#include <stdio.h>

#include "cli/command/cmd.h"
#include "learner/catalogue/catalogue.h"
#include "learner/lessons/manual.h"

extern const struct command cmd_help;

static int run(int argc, char **argv)
{
	struct cmd_words words;
	int rc = cmd_parse(&cmd_help, argc, argv, &words, NULL, NULL);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1 || words.after)
		return cmd_usage(&cmd_help, "expected at most one command");
	if (words.n == 0) {
		cmd_print_all(stdout);
		return EXIT_PASSED;
	}
	const char *word = words.word[0];
	if (!cmd_find(word) && (names_topic_or_stage(word) || catalogue_lab(word))) {
		fprintf(stderr, "dlab help: %s is a guide, not a command: run `dlab guide %s`\n", word, word);
		return EXIT_USAGE;
	}
	const struct command *c = cmd_need(word);
	if (!c)
		return EXIT_USAGE;
	cmd_print_help(c);
	return EXIT_PASSED;
}

const struct command cmd_help = {
	.name = "help",
	.arguments = "[COMMAND]",
	.summary = "Explain a command",
	.help = "`dlab COMMAND --help` is equivalent. `man dlab` has all commands on one page, and `dlab version`\n"
		"prints the version.\n\n"
		"In every command, a test can be written as LAB/TEST. In a lab's folder, LAB can be left out.\n"
		"A time can have a unit: us, ms, s, m or h. Short options can be combined, as in -xv.",
	.completes = "@commands",
	.run = run,
};

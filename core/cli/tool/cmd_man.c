/* cmd_man.c - `dlab man`: the man page, made from the same tables as the program. */
#include <stdio.h>

#include "cli/command/cmd.h"
#include "learner/catalogue/catalogue.h"

extern const struct command cmd_man;

/* Text for roff: backslashes and hyphens are themselves, a line never begins with a request. `code` becomes bold. */
static void print_text(const char *s)
{
	bool line_start = true, code = false;
	for (; *s; line_start = *s == '\n', s++) {
		if (line_start && (*s == '.' || *s == '\''))
			printf("\\&");
		if (*s == '`')
			printf("%s", (code = !code) ? "\\fB" : "\\fR");
		else if (*s == '\\')
			printf("\\e");
		else if (*s == '-')
			printf("\\-");
		else
			putchar(*s);
	}
	if (code)
		printf("\\fR");
	putchar('\n');
}

/* One that is typed as it stands: its hyphens are no hyphenation. */
static void print_name(const char *s)
{
	for (; *s; s++)
		printf(*s == '-' ? "\\-" : "%c", *s);
}

static void print_option(const struct cmd_option *o)
{
	printf(".TP\n");
	if (o->letter)
		printf("\\fB\\-%c\\fR, ", o->letter);
	printf("\\fB\\-\\-");
	print_name(o->name);
	printf("\\fR");
	if (o->value)
		printf(" \\fI%s\\fR", o->value);
	putchar('\n');
	print_text(o->help);
}

static void print_key(const struct cmd_key *k)
{
	printf(".TP\n.B \"");
	print_name(k->keys);
	printf("%s:", *k->keys ? "  " : "");
	print_name(k->name);
	printf("\"\n");
	print_text(k->help);
}

static void print_command(const struct command *c)
{
	printf(".SS \"dlab ");
	print_name(c->name);
	printf("%s", *c->arguments ? " " : "");
	print_name(c->arguments);
	printf("\"\n");
	char summary[200];
	snprintf(summary, sizeof summary, "%s.", c->summary);
	print_text(summary);
	printf(".br\n");
	if (c->help)
		print_text(c->help);
	for (const struct cmd_option *o = c->options; o && o->name; o++)
		print_option(o);
	struct cmd_key keys[CMD_KEYS_MAX];
	size_t n = c->keys ? c->keys(keys, CMD_KEYS_MAX) : 0;
	if (n > 0)
		printf(".PP\nKeys, each with its command:\n");
	for (size_t i = 0; i < n; i++)
		print_key(&keys[i]);
}

static void print_pairs(const char *section, const char *const (*pairs)[2], size_t n)
{
	printf(".SH %s\n", section);
	for (size_t i = 0; i < n; i++) {
		printf(".TP\n.B \"");
		print_name(pairs[i][0]);
		printf("\"\n");
		print_text(pairs[i][1]);
	}
}

static void print_labs(void)
{
	printf(".SH LABS\n");
	for (const struct lab *const *l = all_labs; *l; l++) {
		printf(".TP\n.B \"");
		print_name((*l)->id);
		printf("\"\nStage %d: ", (*l)->stage);
		print_text((*l)->title);
	}
}

static void print_page(void)
{
	static const char *const status[][2] = {
		{ "0", "Success." }, { "1", "A test failed." }, { "2", "Usage error, or invalid dlab.json." },
		{ "3", "System error, such as a full disk or a missing permission." },
	};
	static const char *const environment[][2] = {
		{ "DLAB_FORK_SERVER", "If 0, every Python node starts a new interpreter." },
		{ "DLAB_REUSE", "If 0, no node runs in a process that an earlier run has used." },
		{ "DLAB_CONFIRM", "If 0, a run that fails after fast starts is not repeated with cold starts." },
		{ "DLAB_RERUN", "If 0, a failed run is not repeated to confirm it, or to find its source lines or a race." },
		{ "DLAB_PROFILE", "If 1, the report of dlab test --json says where the time of each run went." },
		{ "DLAB_TRACE_LIMIT", "The number of events after which dlab run --serve stops recording, to save memory." },
		{ "DLAB_NO_SHRINK", "If 1, dlab test does not repeat a failed run to find the faults that it depends on." },
		{ "DLAB_HOME", "The folder that contains stages/ and core/sdk/. By default, it is found relative to the program." },
		{ "DLAB_THEME", "The colours of the lesson screen and the dashboard: light, dark, or auto to ask the terminal." },
		{ "NO_COLOR", "Any non-empty value turns colours off." },
		{ "PAGER", "The pager for long guides (default: less). An empty value turns paging off." },
		{ "DOCKER_HOST, DOCKER_CONTEXT",
		  "Select the Docker Engine for --fabric docker, as for the docker command. It must be local." },
		{ "TMPDIR",
		  "Where the nodes' data folders are created. The default is /dev/shm if it has room, otherwise /tmp." },
	};
	static const char *const files[][2] = {
		{ "dlab.json", "The build and run commands for each lab in a workspace." },
		{ ".dlab/progress.db", "Your test results and points." },
		{ ".dlab/runs/", "Recorded runs, one file each, for `dlab replay`." },
		{ ".dlab/hints.json", "Which hints and steps were shown." },
	};
	printf(".TH DLAB 1 \"\" \"dlab %s\" \"User Commands\"\n", DLAB_VERSION);
	printf(".SH NAME\ndlab \\- a learning lab for distributed systems\n");
	printf(".SH SYNOPSIS\n.B dlab\n.I COMMAND\n.RI [ ARGUMENTS ]\n");
	printf(".SH DESCRIPTION\n");
	print_text("You write the nodes of a distributed system, in any language. dlab starts them as real processes,\n"
		"routes their messages, injects faults, and checks the results. A lab is an exercise with tests.\n"
		"When a test fails, the verdict says what was expected, what happened, on which nodes and when.\n\n"
		"A fabric is the environment that runs the nodes. On sim, time is virtual and a seed reproduces a run.\n"
		"On proc, nodes are local processes in real time.\n"
		"On docker, they are containers on a real network, with faults injected by nftables and tc netem.\n\n"
		"To get started: `dlab new DIR`, `cd DIR`, `dlab guide echo`, `dlab test echo`.");
	printf(".SH COMMANDS\n");
	for (const struct command *const *c = all_commands; *c; c++)
		print_command(*c);
	print_labs();
	print_pairs("EXIT STATUS", status, ARRAY_LEN(status));
	print_pairs("ENVIRONMENT", environment, ARRAY_LEN(environment));
	print_pairs("FILES", files, ARRAY_LEN(files));
}

static int run(int argc, char **argv)
{
	struct cmd_words words;
	int rc = cmd_parse(&cmd_man, argc, argv, &words, NULL, NULL);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 0 || words.after)
		return cmd_usage(&cmd_man, "this command takes no arguments");
	print_page();
	return EXIT_PASSED;
}

const struct command cmd_man = {
	.name = "man",
	.arguments = "",
	.summary = "Print the man page as roff",
	.help = "To read it: `dlab man | man -l -`. `make install` puts it where `man dlab` finds it.",
	.run = run,
};

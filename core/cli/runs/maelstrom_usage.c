#include "maelstrom_options.h"

#include "base/workspace.h"
#include "judge/lab/workload_labs.h"

static const char *const maelstrom_options[] = {
	"--workload", "--bin", "--node-count", "--time-limit", "--rate", "--concurrency", "--nemesis", "--latency",
	"--topology", "--availability", "--consistency-models", "--log-stderr",
};

static bool explain_workload(const struct command *c, const char *name)
{
	struct err e;
	bool is_workload = workload_instead_of_lab(name, &e);
	if (is_workload)
		cmd_usage(c, "%s", e.text);
	return is_workload;
}

/* The value in "NAME VALUE" or "NAME=VALUE" before "--". Empty if the value is missing, NULL if the option is. */
static char *option_value(int argc, char **argv, const char *name)
{
	size_t n = strlen(name);
	for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
		if (strcmp(argv[i], name) == 0)
			return i + 1 < argc && argv[i + 1][0] != '-' ? argv[i + 1] : argv[i] + n;
		if (strncmp(argv[i], name, n) == 0 && argv[i][n] == '=')
			return argv[i] + n + 1;
	}
	return NULL;
}

bool explain_maelstrom_command(const struct command *c, int argc, char **argv)
{
	const char *workload = option_value(argc, argv, "--workload");
	workload = workload ? workload : option_value(argc, argv, "-w");
	size_t i = 0;
	while (i < ARRAY_LEN(maelstrom_options) && !option_value(argc, argv, maelstrom_options[i]))
		i++;
	if (i == ARRAY_LEN(maelstrom_options)) /* `-w echo` alone means --watch */
		return workload && explain_workload(c, workload);
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%s is a Maelstrom option. In a lab, each test sets its own cluster size, load and faults. "
		"Run `dlab maelstrom test", maelstrom_options[i]);
	for (int k = 1; k < argc; k++) {
		buf_str(&b, k == 1 && argv[k][0] != '-' ? " -w " : " ");
		command_print_word(&b, argv[k]);
	}
	buf_char(&b, '`');
	cmd_usage(c, "%s", buf_cstr(&b));
	buf_done(&b);
	return true;
}

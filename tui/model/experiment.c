#include "experiment.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"

enum { FILE_MAX = 1 << 16 };

/* A line, joined with the indented lines that continue it. */
static char *take_entry(struct arena *a, char **text, int *line)
{
	char *entry = strsep(text, "\n");
	for (++*line; *text && **text == ' '; ++*line) {
		const char *more = strsep(text, "\n");
		entry = arena_printf(a, "%s %s", entry, more + strspn(more, " "));
	}
	return entry;
}

/* "COMMAND; COMMAND; go TIME". */
static int add_action(struct experiment *x, struct experiment_action *list, size_t *n, char *text, struct err *e)
{
	if (*n == EXPERIMENT_ACTIONS_MAX)
		return err_set(e, "an experiment has at most %d actions", EXPERIMENT_ACTIONS_MAX);
	struct experiment_action *action = &list[(*n)++];
	*action = (struct experiment_action){ .commands = "" };
	for (const char *command; (command = strsep(&text, ";"));) {
		command += strspn(command, " ");
		if (!text && starts_with(command, "go "))
			return syntax_go(slice_of(command + strlen("go ")), &action->length_ns, e);
		action->commands = arena_printf(&x->arena, "%s%s\n", action->commands, command);
	}
	return err_set(e, "an action must end with a time, as in \"; go 200ms\"");
}

static const char *take_column(struct experiment *x, char **text)
{
	struct slice column = line_trim(slice_of(*text ? strsep(text, "|") : ""));
	return arena_printf(&x->arena, "%.*s", SLICE_ARG(column));
}

/* "LABEL | MEASURE | EXPECTED | step N". The last two are optional. */
static int add_check(struct experiment *x, char *text, struct err *e)
{
	if (!x->actions_n)
		return err_set(e, "a check must follow the action that it measures");
	if (x->checks_n == EXPERIMENT_CHECKS_MAX)
		return err_set(e, "an experiment has at most %d checks", EXPERIMENT_CHECKS_MAX);
	struct experiment_check *check = &x->check[x->checks_n++];
	check->action = x->actions_n - 1;
	check->label = take_column(x, &text);
	check->measure = take_column(x, &text);
	check->expected = take_column(x, &text);
	struct slice number = slice_of(take_column(x, &text)), kind = line_take_word(&number);
	int64_t step = 0;
	check->is_design = slice_is(kind, "design");
	bool is_step = (check->is_design || slice_is(kind, "step")) && slice_int(number, &step);
	if (text || (kind.n && !is_step))
		return err_set(e, "a check must end with a step, as in \"step 2\" or \"design 2\"");
	check->step = (int)step;
	return measure_validate(check->measure, e);
}

static int parse_picture(const char *name, enum cluster_picture *picture, struct err *e)
{
	static const char *const names[CLUSTER_PICTURES] = { [CLUSTER_FIRST] = "none", [CLUSTER_TABLE] = "table",
		[CLUSTER_SECOND_TABLE] = "second table", [CLUSTER_EVENTS] = "timeline" };
	for (int i = 0; i < CLUSTER_PICTURES; i++)
		if (names[i] && strcmp(name, names[i]) == 0) {
			*picture = (enum cluster_picture)i;
			return 0;
		}
	return err_set(e, "\"%.40s\" is not a picture, such as \"table\" or \"timeline\"", name);
}

static int parse_entry(struct experiment *x, const char *key, char *value, struct err *e)
{
	const struct { const char *key, **to; } strings[] = {
		{ "text", &x->text }, { "answer", &x->answer }, { "test", &x->test }, { "nodes", &x->nodes },
		{ "latency", &x->latency }, { "set", &x->settings },
	};
	for (size_t i = 0; i < ARRAY_LEN(strings); i++)
		if (strcmp(key, strings[i].key) == 0) {
			*strings[i].to = value;
			return 0;
		}
	if (strcmp(key, "setup") == 0)
		return add_action(x, x->setup, &x->setup_n, value, e);
	if (strcmp(key, "do") == 0)
		return add_action(x, x->action, &x->actions_n, value, e);
	if (strcmp(key, "check") == 0)
		return add_check(x, value, e);
	if (strcmp(key, "passed") == 0)
		return parse_picture(value, &x->passed, e);
	if (strcmp(key, "picture") == 0) {
		x->plots_sends = strcmp(value, "sends") == 0;
		return parse_picture(x->plots_sends ? "none" : value, &x->picture, e);
	}
	/* Older files have `expect` lines, which were only for tests. */
	return strcmp(key, "expect") == 0 ? 0 : err_set(e, "unknown key \"%.40s\"", key);
}

/* The entries above the first part apply to every part. */
static int parse(struct experiment *x, char *text, const char *part, int *line, struct err *e)
{
	for (bool applies = true; text;) {
		char *value = take_entry(&x->arena, &text, line), *key = strsep(&value, ":");
		if (!*key || *key == '#')
			continue;
		if (!value)
			return err_set(e, "expected \"KEY: VALUE\"");
		value += strspn(value, " ");
		if (strcmp(key, "part") == 0)
			applies = strcmp(value, part) == 0;
		else if (applies && parse_entry(x, key, value, e) != 0)
			return -1;
	}
	return 0;
}

int experiment_read(struct experiment *x, const struct lab *lab, const struct part *part, struct err *e)
{
	struct buf text = BUF_EMPTY;
	char *home = dlab_home(e), *folder = home ? catalogue_folder(home, lab->id) : NULL;
	char *path = folder ? xasprintf("%s/experiments.txt", folder) : NULL;
	int line = 0, rc = path && file_exists(path) ? file_read(path, FILE_MAX, &text, e) : 0;
	*x = (struct experiment){ .text = NULL };
	arena_init(&x->arena);
	if (rc == 0 && parse(x, arena_printf(&x->arena, "%s", buf_cstr(&text)), part ? part->id : "", &line, e) != 0) {
		experiment_done(x);
		rc = err_wrap(e, "%s/experiments.txt:%d", lab->id, line);
	}
	buf_done(&text);
	free(path);
	free(folder);
	free(home);
	return rc;
}

void experiment_done(struct experiment *x)
{
	arena_done(&x->arena);
	*x = (struct experiment){ .text = NULL };
}

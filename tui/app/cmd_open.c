/* cmd_open.c - `dlab open`: the dashboard. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/style.h"
#include "base/subprocess.h"
#include "base/text.h"
#include "cli/command/cmd.h"
#include "cli/tool/doctor_trials.h"
#include "export/runfile.h"
#include "input/action.h"
#include "learner/catalogue/catalogue.h"
#include "learner/progress/progress.h"
#include "learner/workspace/edited_labs.h"
#include "screen/term.h"
#include "screen/theme.h"
#include "app.h"

extern const struct command cmd_open;

struct options {
	bool plain, home, lesson, live, test;
	int view, w, h;
	const char *still, *keys;
};

static int take_view(const char *value)
{
	for (int v = 0; v < VIEW_GUIDE; v++)
		if (strcasecmp(view_name((enum view)v), value) == 0)
			return v;
	return -1;
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	struct err e;
	if (strcmp(o->name, "theme") == 0)
		return theme_choose(value, &e) == 0 ? 0 : cmd_usage(&cmd_open, "%s", e.text);
	if (strcmp(o->name, "size") == 0)
		return still_parse_size(&cmd_open, value, &x->w, &x->h);
	x->home |= x->lesson;
	if (strcmp(o->name, "view") == 0 && (x->view = take_view(value)) < 0)
		return cmd_usage(&cmd_open, "there is no view \"%s\": cluster, flow, timeline, logs, operations, score, "
			"commands or network", value);
	return 0;
}

static bool names_store(char *const *words)
{
	for (; *words && strcmp(*words, "--") != 0; words++)
		if (strcmp(*words, "--store") == 0 || starts_with(*words, "--store="))
			return true;
	return false;
}

/* False if the answer is no, or there is none. */
static bool agrees(const char *prompt)
{
	char answer[80];
	fputs(prompt, stdout);
	fflush(stdout);
	return fgets(answer, sizeof answer, stdin) && strchr("yY\n", *answer);
}

/* It asks first, because a clone may contain another person's code. */
static void offer_points_back(void)
{
	struct workspace w;
	struct err e = { "" };
	if (workspace_open(&w, &e) != 0)
		return;
	struct progress *progress = progress_look(w.state, &e);
	char *notice = progress || *e.text ? NULL : edited_labs_notice(&w);
	char *lines = notice ? text_fold(notice, (size_t)style_of(stdout).width) : NULL;
	if (lines && puts(lines) >= 0 && agrees("Run `dlab test --changed` to get them back? [Y/n] ")) {
		subprocess_run(&(struct subprocess){ .program = DLAB_PROGRAM, .death_signal = SIGTERM,
			.argv = (const char *[]){ "dlab", "test", "--changed", NULL } });
		agrees("\nPress Enter to open your lesson.");
	}
	free(lines);
	free(notice);
	progress_close(progress);
	workspace_close(&w);
}

static int run(int argc, char **argv)
{
	struct options o = { .view = -1, .w = 100, .h = 30 };
	struct cmd_words words;
	struct workspace w;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_open, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1 || (words.after && !o.live && !o.test))
		return cmd_usage(&cmd_open, "expected at most one run");
	bool plain = o.plain || !app_can_draw();
	if (o.live || o.test) {
		static char *nothing[] = { NULL };
		char **after = words.after ? words.after : nothing;
		if (o.live && names_store(after)) /* each fork and undo needs a file of its own */
			return cmd_usage(&cmd_open, "--watch keeps its runs in .dlab/runs, so it takes no --store. To watch FILE, "
				"start `dlab run --store FILE`, and `dlab open FILE` in another terminal");
		if (plain)
			return cmd_usage(&cmd_open, "--watch needs a terminal");
		rc = o.live ? app_run(&(struct app_spec){ .view = o.view < 0 ? VIEW_CLUSTER : o.view, .live = after }, &e) :
			app_run(&(struct app_spec){ .view = o.view, .test = after }, &e);
		return rc < 0 ? cmd_world(&e) : rc;
	}
	const struct lab *lab = o.lesson && words.n ? catalogue_lab(words.word[0]) : NULL;
	if (o.lesson && words.n && !plain && !o.still && !cmd_need_lab(&cmd_open, words.word[0]))
		return EXIT_USAGE;
	if (o.home && !plain && !o.still)
		offer_points_back();
	if (o.still && (o.home || o.view == VIEW_HOME) && (!words.n || lab))
		rc = still_write(&(struct still){ .file = o.still, .view = VIEW_HOME, .w = o.w, .h = o.h, .keys = o.keys,
			.lesson = o.lesson, .lab = lab }, &e);
	else if (o.home && !plain && !o.still)
		rc = app_run(&(struct app_spec){ .view = VIEW_HOME, .lesson = o.lesson, .lab = lab }, &e);
	else if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_open, "%s", e.text);
	else {
		char *path = runfile_find(&w, words.n ? words.word[0] : NULL, &e);
		workspace_close(&w);
		if (!path)
			return cmd_usage(&cmd_open, "%s", e.text);
		struct still still = { .run = path, .file = o.still, .view = o.home ? VIEW_HOME : o.view, .w = o.w, .h = o.h,
			.keys = o.keys };
		struct app_spec app = { .run = path, .view = o.view };
		rc = o.still ? still_write(&still, &e) : plain ? plain_run(path, &e) : app_run(&app, &e);
		free(path);
	}
	return rc < 0 ? cmd_world(&e) : rc;
}

static size_t keys(struct cmd_key *out, size_t max)
{
	size_t n = 0;
	for (const struct action *a = all_actions; a->name && n < max; a++)
		out[n++] = (struct cmd_key){ a->keys, a->name, a->help };
	return n;
}

static const struct cmd_option options[] = {
	{ .name = "view", .letter = 'v', .value = "NAME",
	  .choices = "cluster flow timeline logs operations score commands network", .help = "start in this view" },
	{ .name = "plain", OPTION_FLAG(struct options, plain),
	  .help = "print one line per event (the default when the output is not a terminal)" },
	{ .name = "still", .value = "FILE", .choices = "@files", .output = OUTPUT_DOCUMENT, .formats = ".svg .txt",
	  OPTION_TEXT(struct options, still),
	  .help = "save a screenshot to FILE, as an image (.svg) or as text; - is stdout" },
	{ .name = "size", .value = "WxH", .help = "with --still: columns and rows (default 100x30)" },
	{ .name = "keys", .value = "KEYS", OPTION_TEXT(struct options, keys),
	  .help = "with --still: press these keys first, such as G, or :goto 120 and Enter" },
	{ .name = "live", OPTION_FLAG(struct options, live),
	  .help = "start a live run, passing the arguments after -- to `dlab run` (same as dlab run --watch)" },
	{ .name = "test", OPTION_FLAG(struct options, test),
	  .help = "run tests, passing the arguments after -- to `dlab test` (same as dlab test --watch)" },
	{ .name = "lesson", OPTION_FLAG(struct options, lesson),
	  .help = "open the lesson screen of LAB, even a finished one, or of your current lab" },
	{ .name = "home", OPTION_FLAG(struct options, home), .help = "start at the roadmap" },
	THEME_OPTION,
	{ 0 },
};

const struct command cmd_open = {
	.name = "open",
	.arguments = "[RUN] [OPTIONS]",
	.summary = "Open a run in the dashboard",
	.help = "RUN is a run file (.db), or LAB or LAB/TEST for its latest run. The default is the latest run of any "
		"lab.\n"
		"A failed run opens at its verdict. A run in progress in another terminal is followed live.\n"
		"`dlab` alone opens the lesson screen of your current lab, or the roadmap outside a workspace.\n"
		"`dlab open LAB --lesson` opens that of another lab, and does not change your current one.\n"
		"Keys 1 to 8 select a view, ? lists the keys, and q goes back.",
	.completes = "@runs",
	.options = options,
	.run = run,
	.keys = keys,
};

int doctor_try_terminal(struct err *e)
{
	struct terminal *t = term_open(e);
	int rc = t ? 0 : -1;
	term_close(t);
	return rc;
}

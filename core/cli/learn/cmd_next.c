/* cmd_next.c - `dlab next`: the one thing to do now, and the commands for it. */
#include <stdio.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "base/style.h"
#include "base/text.h"
#include "cli/command/cmd.h"
#include "course/course_view.h"
#include "judge/folder/server_lab.h"
#include "learner/progress/next_commands.h"
#include "learner/progress/standing.h"
#include "learner/study/changes.h"
#include "learner/workspace/edited_labs.h"
#include "learner/workspace/exercise.h"
#include "learner/workspace/workspace_labs.h"

extern const struct command cmd_next;

/* One below the other, as wide as the longest. */
static void print_commands(const struct workspace *w, const struct road *r, const struct style *style)
{
	struct next_commands c;
	int wide = 0;
	next_commands_find(&c, w, r);
	for (int i = 0; i < c.n; i++)
		if ((int)strlen(c.at[i].line) > wide)
			wide = (int)strlen(c.at[i].line);
	if (c.n)
		printf("\n");
	for (int i = 0; i < c.n; i++)
		printf("  %-*s  %s# %s%s\n", wide, c.at[i].line, style->dim, c.at[i].why, style->off);
}

static void print_folded(const struct style *s, const char *colour, char *text)
{
	char *lines = text_fold(text, (size_t)s->width);
	printf("%s%s%s\n", colour, lines, s->off);
	free(lines);
	free(text);
}

static void print_place(const struct road *r, struct progress *p, const struct style *s)
{
	const struct lab *lab = r->lab;
	struct buf unmet = BUF_EMPTY;
	if (roadmap_is_elective(lab))
		print_folded(s, "", xasprintf("%s is an elective.", lab->id));
	if (road_print_unmet(&unmet, r, lab, p))
		print_folded(s, s->yellow, xasprintf("Prerequisites not done yet: %s. You can go ahead, but the lesson builds on "
			"them.", buf_cstr(&unmet)));
	buf_done(&unmet);
}

static void print_next(const struct road *r, struct progress *p, const struct style *s)
{
	const char *lab = r->lab->id;
	if (r->before && !r->begun)
		print_folded(s, s->green, xasprintf("%s is done.", r->before->id));
	if (r->ends_short_route)
		print_folded(s, s->green, xstrdup(SHORT_ROUTE_END));
	print_folded(s, s->bold, xasprintf("Now: test \"%s\" of %s: %s.", r->test->id, lab, r->test->title));
	if (r->part)
		print_folded(s, "", xasprintf("Part \"%s\": %s.", r->part->id, r->part->title));
	if (next_needs_repeat(r))
		print_folded(s, s->red, xasprintf("With seed %llu it violated a safety property: %s. The lab is not passed until "
			"that run passes.", (unsigned long long)r->violation.seed, r->rule));
	else if (r->tried)
		print_folded(s, s->red, xasprintf("It failed last time%s%s.", *r->rule ? ", on this check: " : "", r->rule));
	print_place(r, p, s);
	if (r->assignment) {
		struct buf terms = BUF_EMPTY;
		standing_print(&terms, r->assignment, p);
		print_folded(s, "", xasprintf("%.*s", (int)terms.n - 1, terms.s));
		buf_done(&terms);
	}
}

/* For a learner who upgraded: a promoted lab that is postponed, or that an older workspace lacks. */
static void mention_promoted(const struct workspace *w, const struct road *r, struct progress *p, const struct style *s)
{
	const struct lab *postponed = road_choice(w, p).postponed;
	for (const struct lab *lab = NULL; (lab = roadmap_after(lab));) {
		bool lacking = !workspace_has_lab(w, lab) && r->lab->stage >= lab->stage;
		if (roadmap_is_promoted(lab) && lab != r->lab && (lab == postponed || lacking) && !road_is_done(lab, p))
			print_folded(s, s->dim, xasprintf("The main path also includes %s. `dlab next %s` starts it.", lab->id, lab->id));
	}
}

static void mention_route(const struct workspace *w, const struct road *r, struct progress *p, const struct style *s)
{
	if (r->offers_short_route)
		print_folded(s, "", xstrdup("If you know the basics, `dlab next --route short` goes straight to Raft."));
	else if (road_is_on_short_route(w, p))
		print_folded(s, s->dim, xstrdup("You are on the short route. `dlab next --route whole` leaves it."));
}

/* 0, or an exit status after printing. */
static int choose(struct workspace *w, const struct lab *lab)
{
	struct err e;
	if (course_omits(lab) && !cmd_refuse_omitted_lab(&cmd_next, lab))
		return EXIT_USAGE;
	if (workspace_need_lab(w, lab, &e) != 0)
		return cmd_world(&e);
	if (!workspace_has_lab(w, lab))
		return cmd_usage(&cmd_next, "dlab.json has no entry for %s, and dlab cannot add one; add it to \"labs\" yourself",
			lab->id);
	struct progress *progress = progress_look(w->state, &e);
	struct choice choice = road_choice(w, progress);
	choice.short_route = road_is_on_short_route(w, progress);
	if (road_is_practice(lab, progress))
		choice.working = lab;
	else
		choice_pick(&choice, lab);
	progress_close(progress);
	return choice_write(w, &choice, &e) == 0 ? 0 : cmd_world(&e);
}

/* Likewise. */
static int choose_route(struct workspace *w, bool is_short)
{
	struct err e;
	if (!w->doc)
		return cmd_usage(&cmd_next, "this is no workspace; create one with `dlab new my-labs`");
	if (course_followed() || workspace_is_mit(w->doc))
		return cmd_usage(&cmd_next, "--route does not apply: your course sets the order of its labs");
	for (const struct lab *lab = NULL; is_short && (lab = roadmap_after(lab));)
		if (roadmap_is_on_short_route(lab) && workspace_need_lab(w, lab, &e) != 0)
			return cmd_world(&e);
	return road_choose_route(w, is_short, &e) == 0 ? 0 : cmd_world(&e);
}

struct options {
	const char *mode, *route; /* or NULL */
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "route") == 0) {
		x->route = value;
		return word_in(value, o->choices) ? 0 : cmd_usage(&cmd_next, "--route takes short or whole, not \"%s\"", value);
	}
	if (x->mode && strcmp(x->mode, o->name) != 0)
		return cmd_usage(&cmd_next, "choose either --challenge or --guided");
	x->mode = o->name;
	return 0;
}

/* The flag changes only the student's own setting. Returns an exit status if that would have no effect. */
static int explain_required_challenge(const struct course *c, bool changes_setting)
{
	struct buf names = BUF_EMPTY;
	size_t required = 0;
	for (size_t i = 0; c && i < c->n; i++)
		if (c->assignments[i].challenge)
			buf_printf(&names, "%s%s", required++ ? ", " : "", c->assignments[i].name);
	int rc = 0;
	if (required && (required == c->n || !changes_setting))
		rc = cmd_usage(&cmd_next, "your course requires challenge mode for %s", buf_cstr(&names));
	else if (required)
		printf("Your course still requires challenge mode for %s.\n", buf_cstr(&names));
	buf_done(&names);
	return rc;
}

/* 0, or an exit status after printing. */
static int set_mode(struct workspace *w, bool challenge)
{
	struct err e;
	if (!w->doc)
		return cmd_usage(&cmd_next, "this is no workspace; create one with `dlab new my-labs%s`",
			challenge ? " --challenge" : "");
	if (!challenge && explain_required_challenge(course_followed(), workspace_is_challenge(w->doc)) != 0)
		return EXIT_USAGE;
	if (challenge == workspace_is_challenge(w->doc))
		return 0;
	workspace_lock(w);
	json_object_set_new(w->doc, "challenge", json_boolean(challenge));
	int rc = workspace_write(w->root, w->doc, &e);
	workspace_unlock();
	if (rc != 0)
		return cmd_world(&e);
	printf("Challenge mode is %s. Your files are unchanged; `dlab reset LAB` gives\nyou this mode's starter.\n\n",
		challenge ? "on" : "off");
	return 0;
}

static void print_done(const struct lab *lab, const struct style *s)
{
	print_folded(s, s->green, xasprintf("%s is done.", lab->id));
	if (cmd_find("open"))
		printf("To open it again: `dlab open %s --lesson`\n\n", lab->id);
}

static int show(struct workspace *w, const struct lab *chosen)
{
	struct style style = style_of(stdout);
	struct road road;
	struct err e;
	struct progress *progress = progress_look(w->state, &e);
	if (!progress && *e.text)
		return cmd_world(&e);
	char *notice = progress ? NULL : edited_labs_notice(w);
	if (notice)
		print_folded(&style, style.yellow, xasprintf("%s To get them back, run `dlab test --changed`.\n", notice));
	free(notice);
	road_find(&road, w, progress);
	bool is_done = chosen && road.lab != chosen && w->doc;
	if (is_done)
		print_done(chosen, &style);
	if (is_done && road.before == chosen)
		road.before = NULL;
	if (!w->doc)
		print_folded(&style, "", xstrdup("First, create a workspace: the folder that holds your code."));
	else if (road.lab)
		print_next(&road, progress, &style);
	else
		print_folded(&style, style.green, xstrdup(course_followed() ?
			"You have passed every visible test of the course." : "You have completed every lab in this workspace."));
	print_commands(w, &road, &style);
	if (w->doc && road.lab) {
		char *folder = lab_code_folder(w, road.lab->id);
		printf("\nYour code is in %s/.\n", folder);
		if (cmd_find("open"))
			printf("`dlab` shows this lesson with its tests.\n");
		free(folder);
		if (workspace_is_challenge(w->doc) && !(road.assignment && road.assignment->challenge))
			print_folded(&style, style.dim, xstrdup("Challenge mode: the design is yours. `dlab next --guided` turns the "
				"steps on."));
		mention_route(w, &road, progress, &style);
		mention_promoted(w, &road, progress, &style);
	}
	progress_close(progress);
	return EXIT_PASSED;
}

/* An exercise is not on the roadmap, so the current lab stays. */
static int begin_exercise(const struct workspace *w, const struct lab *lab)
{
	struct err e;
	if (!w->doc)
		return cmd_usage(&cmd_next, "this is no workspace; create one with `dlab new my-labs`");
	if (exercise_add(w, lab, &e) != 0)
		return cmd_world(&e);
	char *folder = exercise_folder(w, lab);
	printf("Your code is in %s/. This exercise earns no points.\n\n"
		"  dlab guide %s  # read what must hold\n"
		"  dlab test %s   # test your code\n", path_from_here(folder), lab->id, lab->id);
	free(folder);
	return EXIT_PASSED;
}

static int run(int argc, char **argv)
{
	struct cmd_words words;
	struct workspace w;
	struct err e;
	const struct lab *lab = NULL;
	struct options o = { NULL, NULL };
	int rc = cmd_parse(&cmd_next, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1 || words.after)
		return cmd_usage(&cmd_next, "expected at most one lab");
	if (words.n == 1 && !(lab = cmd_need_lab(&cmd_next, words.word[0])))
		return EXIT_USAGE;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_next, "%s", e.text);
	rc = o.route ? choose_route(&w, strcasecmp(o.route, "short") == 0) : 0;
	if (rc == 0 && o.mode)
		rc = set_mode(&w, strcmp(o.mode, "challenge") == 0);
	if (rc == 0 && lab && w.doc && !lab_exercise(lab))
		rc = choose(&w, lab);
	if (rc == 0)
		rc = lab_exercise(lab) ? begin_exercise(&w, lab) : show(&w, lab);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "route", .value = "ROUTE", .choices = "short whole",
	  .help = "short: take raft and raft-kv right after echo; whole: the main path in order" },
	{ .name = "challenge", .help = "turn challenge mode on: lessons and new starters give no steps" },
	{ .name = "guided", .help = "turn challenge mode off" },
	{ 0 },
};

const struct command cmd_next = {
	.name = "next",
	.arguments = "[LAB] [--route ROUTE] [--challenge | --guided]",
	.summary = "Show your next step, or go to another lab",
	.help = "Shows the first test of your current lab that you have not passed, the part of the lesson that covers it,\n"
		"and the commands to run. The current lab is the unfinished one that you tested last, or else the next on\n"
		"the main path. The electives follow the main path.\n"
		"With LAB, makes that lab your current one, names its unmet prerequisites, and adds its starter if the\n"
		"workspace lacks it. After an elective you return to the main path. After any other lab, the main path\n"
		"continues from there, and the labs that you skipped come at its end. The short route keeps its place.\n"
		"A finished lab does not become current again; `dlab open LAB --lesson` reopens it.\n"
		"`dlab list` shows the whole roadmap, and `dlab plan` makes a study schedule.",
	.completes = "@labs",
	.options = options,
	.run = run,
};

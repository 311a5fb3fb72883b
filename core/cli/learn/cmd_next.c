/* cmd_next.c - `dlab next`: the one thing to do now, and the commands for it. */
#include <stdio.h>
#include <stdlib.h>

#include "cmd.h"
#include "reference.h"
#include "road.h"
#include "style.h"
#include "text.h"
#include "workspace_labs.h"

extern const struct command cmd_next;

enum { STEPS_MAX = 6 };

/* A command to type, and what for. */
struct step {
	char *command;   /* owned */
	const char *why; /* static */
};

struct steps {
	struct step at[STEPS_MAX];
	size_t n;
};

static void add_step(struct steps *s, const char *why, char *command)
{
	assert(s->n < STEPS_MAX);
	s->at[s->n++] = (struct step){ command, why };
}

/* One below the other, as wide as the longest. Frees them. */
static void print_steps(struct steps *s, const struct style *style)
{
	int wide = 0;
	for (size_t i = 0; i < s->n; i++)
		if ((int)strlen(s->at[i].command) > wide)
			wide = (int)strlen(s->at[i].command);
	printf("\n");
	for (size_t i = 0; i < s->n; i++) {
		printf("  %-*s  %s# %s%s\n", wide, s->at[i].command, style->dim, s->at[i].why, style->off);
		free(s->at[i].command);
	}
}

static void print_folded(const struct style *s, const char *colour, char *text)
{
	char *lines = text_fold(text, (size_t)s->width);
	printf("%s%s%s\n", colour, lines, s->off);
	free(lines);
	free(text);
}

static void no_workspace(const struct style *s)
{
	struct steps steps = { .n = 0 };
	print_folded(s, "", xstrdup("First, create a workspace: the folder that holds your code."));
	add_step(&steps, "or --lang c, go", xstrdup("dlab new my-labs --lang python"));
	add_step(&steps, "enter it", xstrdup("cd my-labs"));
	add_step(&steps, "show the next step", xstrdup("dlab next"));
	print_steps(&steps, s);
}

static void add_compare(struct steps *steps, const struct lab *lab)
{
	struct err ignored;
	if (reference_check_installed(&ignored) == 0)
		add_step(steps, "measure your solution", xasprintf("dlab compare %s", lab->id));
}

static const struct lab *first_missing(const struct workspace *w, bool elective)
{
	const struct lab *lab = roadmap_after(NULL);
	while (lab && (workspace_has_lab(w, lab) || roadmap_is_elective(lab) != elective))
		lab = roadmap_after(lab);
	return lab;
}

static void all_done(const struct workspace *w, const struct road *r, const struct style *s)
{
	struct steps steps = { .n = 0 };
	print_folded(s, s->green, xstrdup("You have completed every lab in this workspace."));
	if (!r->before)
		return;
	add_compare(&steps, r->before);
	const struct lab *missing = first_missing(w, false) ? first_missing(w, false) : first_missing(w, true);
	if (missing)
		add_step(&steps, "start a lab that it lacks", xasprintf("dlab next %s", missing->id));
	add_step(&steps, "add any new labs", xstrdup("dlab new --add ."));
	print_steps(&steps, s);
}

/* At its first visit a lab is introduced, and the one before it can be looked back on. */
static void add_arrival(const struct road *r, struct steps *steps)
{
	if (r->begun)
		return;
	if (r->before)
		add_compare(steps, r->before);
	if (!r->before || r->before->stage != r->lab->stage)
		add_step(steps, "stage overview", xasprintf("dlab guide %d", r->lab->stage));
}

static void print_place(const struct lab *lab, struct progress *p, const struct style *s)
{
	struct buf unmet = BUF_EMPTY;
	if (roadmap_is_elective(lab))
		print_folded(s, "", xasprintf("%s is an elective.", lab->id));
	if (road_print_unmet(&unmet, lab, p))
		print_folded(s, s->yellow, xasprintf("Prerequisites not done yet: %s. You can go ahead, but the lesson builds on "
			"them.", buf_cstr(&unmet)));
	buf_done(&unmet);
}

static void print_next(const struct road *r, struct progress *p, const struct style *s)
{
	struct steps steps = { .n = 0 };
	const char *lab = r->lab->id;
	char *word = r->part ? catalogue_part_word(r->lab, r->part) : xstrdup(r->test->id);
	if (r->before && !r->begun)
		print_folded(s, s->green, xasprintf("%s is done.", r->before->id));
	print_folded(s, s->bold, xasprintf("Now: test \"%s\" of %s: %s.", r->test->id, lab, r->test->title));
	if (r->part)
		print_folded(s, "", xasprintf("Part %s: %s.", r->part->id, r->part->title));
	/* A plain run of the test repeats seed 1 on sim, so only other violations need their own command. */
	bool needs_repeat = r->violation.test && (r->violation.seed != 1 || strcmp(r->violation.fabric, "sim") != 0);
	if (needs_repeat)
		print_folded(s, s->red, xasprintf("With seed %llu it violated a safety property: %s. The lab is not passed until "
			"that run passes.", (unsigned long long)r->violation.seed, r->rule));
	else if (r->tried)
		print_folded(s, s->red, xasprintf("It failed last time%s%s.", *r->rule ? ", on this check: " : "", r->rule));
	print_place(r->lab, p, s);
	add_arrival(r, &steps);
	add_step(&steps, "read the lesson",
		xasprintf("dlab guide %s%s%s", lab, r->part ? " " : "", r->part ? r->part->id : ""));
	add_step(&steps, "run the tests", xasprintf("dlab test %s -t %s", lab, word));
	if (needs_repeat)
		add_step(&steps, "repeat that run", violation_command(&r->violation));
	add_step(&steps, "get a hint", xasprintf("dlab hint %s %s", lab, r->test->id));
	print_steps(&steps, s);
	printf("\nYour code is in %s/.\n", lab);
	free(word);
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

/* 0, or an exit status after printing. */
static int choose(struct workspace *w, const struct lab *lab)
{
	struct err e;
	if (workspace_need_lab(w, lab, &e) != 0)
		return cmd_world(&e);
	if (!workspace_has_lab(w, lab))
		return cmd_usage(&cmd_next, "dlab.json has no entry for %s, and dlab cannot add one; add it to \"labs\" yourself",
			lab->id);
	struct progress *progress = progress_look(w->state, &e);
	struct choice choice = road_choice(w, progress);
	progress_close(progress);
	choice_pick(&choice, lab);
	return choice_write(w, &choice, &e) == 0 ? 0 : cmd_world(&e);
}

static int show(struct workspace *w, const struct lab *chosen)
{
	struct style style = style_of(stdout);
	struct road road;
	struct err e;
	progress_set_aside(w->state);
	struct progress *progress = progress_look(w->state, &e);
	if (!progress && *e.text)
		return cmd_world(&e);
	road_find(&road, w, progress);
	if (chosen && road.lab != chosen && w->doc && (road.before != chosen || road.begun))
		print_folded(&style, style.green, xasprintf("%s is done.", chosen->id));
	if (!w->doc)
		no_workspace(&style);
	else if (road.lab)
		print_next(&road, progress, &style);
	else
		all_done(w, &road, &style);
	if (w->doc && road.lab)
		mention_promoted(w, &road, progress, &style);
	progress_close(progress);
	return EXIT_PASSED;
}

static int run(int argc, char **argv)
{
	struct cmd_words words;
	struct workspace w;
	struct err e;
	const struct lab *lab = NULL;
	int rc = cmd_parse(&cmd_next, argc, argv, &words, NULL, NULL);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1 || words.after)
		return cmd_usage(&cmd_next, "expected at most one lab");
	if (words.n == 1 && !(lab = cmd_need_lab(&cmd_next, words.word[0])))
		return EXIT_USAGE;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_next, "%s", e.text);
	rc = lab && w.doc ? choose(&w, lab) : 0;
	if (rc == 0)
		rc = show(&w, lab);
	workspace_close(&w);
	return rc;
}

const struct command cmd_next = {
	.name = "next",
	.arguments = "[LAB]",
	.summary = "Show your next step, or go to another lab",
	.help = "Shows the first test on the main path that you have not passed, the part of the lesson that covers it, and\n"
		"the commands to run. The electives follow the main path.\n"
		"With LAB, makes that lab your current one, names its unmet prerequisites, and adds its starter if the\n"
		"workspace lacks it. After an elective you return to the main path. After any other lab, the main path\n"
		"continues from there, and the labs that you skipped come at its end.\n"
		"`dlab list` shows the whole roadmap, and `dlab plan` makes a study schedule.",
	.completes = "@labs",
	.run = run,
};

/* cmd_solution.c - `dlab solution`: the reference solution of a lab, for those who have one of their own. */
#include <stdio.h>
#include <stdlib.h>

#include "base/markdown.h"
#include "base/pager.h"
#include "cli/command/cmd.h"
#include "judge/folder/server_lab.h"
#include "learner/catalogue/catalogue.h"
#include "learner/lessons/walk.h"
#include "learner/progress/road.h"
#include "learner/workspace/reference.h"

extern const struct command cmd_solution;

struct options {
	bool anyway, raw;
	const struct language *language;
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "lang") == 0 && !(x->language = language_find(value)))
		return cmd_usage(&cmd_solution, "no solutions in \"%s\": choose python, c, go, javascript, typescript, "
			"java or rust", value);
	return 0;
}

static void suggest_part(const struct lab *lab, const struct part *part)
{
	struct buf patch = BUF_EMPTY;
	if (part && walk_read(lab, part, &patch, &(struct err){ "" }) > 0)
		fprintf(stderr, "`dlab solution %s %s --anyway` shows only that part.\n", lab->id, part->id);
	buf_done(&patch);
}

/* Whoever reads it too early has solved nothing. */
static bool is_earned(const struct workspace *w, const struct lab *lab, const struct part *part)
{
	struct err ignored;
	struct road road;
	if (lab_exercise(lab)) { /* dlab keeps no record of its tests */
		fprintf(stderr, "dlab: once `dlab test %s` passes, see the solution with `dlab solution %s --anyway`.\n",
			lab->id, lab->id);
		return false;
	}
	struct progress *p = progress_look(w->state, &ignored);
	bool open = road_find_in(&road, lab, p);
	progress_close(p);
	if (open)
		fprintf(stderr, "dlab: %s is not done yet: %s has not passed. You will learn more by solving it first.\n"
			"Try `dlab hint %s %s`, or use `dlab solution %s%s%s --anyway` to see the solution now.\n", lab->id,
			road.test->id, lab->id, road.test->id, lab->id, part ? " " : "", part ? part->id : "");
	if (open && !part)
		suggest_part(lab, catalogue_part(road.test));
	return !open;
}

/* In the language of the workspace, if there is one; else in another. */
static bool find(struct reference *r, const char *home, const struct lab *lab, const struct language *wanted)
{
	if (wanted && (reference_find(r, home, lab, wanted) || reference_find(r, home, lab, language_find(wanted->folder))))
		return true;
	for (size_t i = 0; reference_language_at(i); i++)
		if (reference_find(r, home, lab, reference_language_at(i)))
			return true;
	return false;
}

static void add_markdown(struct buf *out, struct buf *source, const struct style *s)
{
	markdown_print(out, buf_as_slice(source), s, s->width);
	source->n = 0;
}

static void add_file(const struct reference *r, size_t i, struct slice source, const struct style *s, struct buf *out)
{
	struct buf head = BUF_EMPTY;
	size_t lines = 0;
	for (size_t k = 0; k < source.n; k++)
		lines += source.s[k] == '\n';
	buf_printf(&head, "## %s, %zu lines\n\n", r->files[i], lines);
	reference_head(&source, &head);
	buf_char(out, '\n');
	add_markdown(out, &head, s);
	buf_char(out, '\n');
	buf_slice(out, source);
	buf_done(&head);
}

static int print(const struct reference *r, const struct lab *lab, const struct options *o, struct err *e)
{
	struct buf out = BUF_EMPTY, source = BUF_EMPTY;
	struct style style = style_of(stdout);
	int rc = 0;
	if (!o->raw) {
		buf_printf(&source, "# %s: a solution in %s\n\nThe opening comment explains the design.\n", lab->id,
			r->language->title);
		if (!lab_exercise(lab))
			buf_printf(&source, "`dlab compare %s` compares it with yours.\n", lab->id);
		add_markdown(&out, &source, &style);
	}
	for (size_t i = 0; i < r->n && rc == 0; i++) {
		source.n = 0;
		rc = reference_read(r, i, &source, e);
		if (rc == 0 && o->raw)
			buf_slice(&out, buf_as_slice(&source));
		else if (rc == 0)
			add_file(r, i, buf_as_slice(&source), &style, &out);
	}
	if (rc == 0)
		pager_show(buf_as_slice(&out), &style);
	buf_done(&out);
	buf_done(&source);
	return rc == 0 ? EXIT_PASSED : cmd_world(e);
}

static int show(const struct workspace *w, const struct lab *lab, const struct options *o)
{
	struct err e;
	struct reference r;
	if (!registry_folder(lab->id) && reference_check_installed(&e) != 0)
		return cmd_world(&e);
	if (!o->anyway && !is_earned(w, lab, NULL))
		return EXIT_FAILED;
	char *home = dlab_home(&e);
	if (!home)
		return cmd_world(&e);
	const struct language *wanted = o->language ? o->language :
		language_of_solutions(json_get_string(w->doc, "language", ""));
	bool found = find(&r, home, lab, wanted);
	if (!found)
		err_set(&e, "the reference solution for %s is not included in this installation (%s)", lab->id, home);
	free(home);
	if (!found)
		return cmd_world(&e);
	if (wanted && r.language != wanted)
		fprintf(stderr, "dlab: %s has no reference solution in %s; this one is in %s.\n", lab->id, wanted->title,
			r.language->title);
	int rc = print(&r, lab, o, &e);
	reference_done(&r);
	return rc;
}

static void print_part(const struct lab *lab, const struct part *part, int number, struct slice patch, bool raw)
{
	struct buf out = BUF_EMPTY, head = BUF_EMPTY;
	struct style style = style_of(stdout);
	buf_printf(&head, "# %s, part %d: %s\n\n", lab->id, number, part->title);
	if (patch.n)
		buf_printf(&head, "This change, in Python, follows the part's steps. It applies to %s.\n",
			number == 1 ? "the starter" : "the result of the earlier parts");
	else
		buf_str(&head, "A node that follows the steps of the earlier parts needs no change.\n");
	if (raw) {
		buf_slice(&out, patch);
	} else {
		add_markdown(&out, &head, &style);
		buf_char(&out, '\n');
		walk_print(&out, patch, &style);
	}
	pager_show(buf_as_slice(&out), &style);
	buf_done(&head);
	buf_done(&out);
}

static int show_part(const struct workspace *w, const struct lab *lab, const struct part *part, const struct options *o)
{
	struct err e;
	struct buf patch = BUF_EMPTY;
	if (!registry_folder(lab->id) && reference_check_installed(&e) != 0)
		return cmd_world(&e);
	if (o->language && o->language != language_find("python"))
		return cmd_usage(&cmd_solution, "the solution of a single part exists only in Python");
	int number = walk_read(lab, part, &patch, &e), rc = EXIT_PASSED;
	if (number < 0)
		rc = cmd_world(&e);
	else if (number == 0)
		rc = cmd_usage(&cmd_solution, "the part %s has no separate solution; `dlab solution %s` shows the whole one",
			part->id, lab->id);
	else if (!o->anyway && !is_earned(w, lab, part))
		rc = EXIT_FAILED;
	else
		print_part(lab, part, number, buf_as_slice(&patch), o->raw);
	buf_done(&patch);
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { .anyway = false };
	struct cmd_words words;
	struct workspace w;
	struct err e;
	int rc = cmd_parse(&cmd_solution, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n < 1 || words.n > 2 || words.after)
		return cmd_usage(&cmd_solution, "expected a lab and optionally a part, as in `dlab solution echo`");
	const struct lab *lab = cmd_need_lab(&cmd_solution, words.word[0]);
	const struct part *part = lab && words.n == 2 ? cmd_need_part(&cmd_solution, lab, words.word[1]) : NULL;
	if (!lab || (words.n == 2 && !part))
		return EXIT_USAGE;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_solution, "%s", e.text);
	rc = part ? show_part(&w, lab, part, &o) : show(&w, lab, &o);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "anyway", OPTION_FLAG(struct options, anyway), .help = "show it even if you have not passed every test" },
	{ .name = "lang", .value = "LANGUAGE", .choices = "python c go javascript typescript java rust",
	  .help = "language (default: the workspace's)" },
	{ .name = "raw", OPTION_FLAG(struct options, raw),
	  .help = "print the source files or the patch without formatting" },
	{ 0 },
};

const struct command cmd_solution = {
	.name = "solution",
	.arguments = "[LAB] [PART] [OPTIONS]",
	.summary = "Read the reference solution of a lab you have completed",
	.help = "Once you have passed all of a lab's tests, shows its reference solution in your workspace's language,\n"
		"with notes on the design.\n"
		"With a PART of a main-path lab, shows only the change that this part's steps make, in Python.",
	.completes = "@labs @parts",
	.options = options,
	.run = run,
};

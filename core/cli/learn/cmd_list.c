/* cmd_list.c - `dlab list`: the roadmap and what of it is done. */
#include <stdio.h>
#include <stdlib.h>

#include "base/style.h"
#include "base/text.h"
#include "cli/command/cmd.h"
#include "course/course_text.h"
#include "course/course_view.h"
#include "judge/folder/server_lab.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/phase_list.h"
#include "learner/progress/road.h"
#include "course_overview.h"

extern const struct command cmd_list;

enum { BAR_CELLS = 10 };

struct view {
	struct style style;
	struct progress *progress; /* owned; NULL: nothing was done here yet */
	struct arena arena;
	bool json;
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct view *v = ctx;
	(void)o;
	(void)value;
	v->json = true;
	return 0;
}

static int open_progress(struct view *v, const struct workspace *w, struct err *e)
{
	v->progress = progress_look(w->state, e);
	return *e->text ? -1 : 0;
}

/* Points that were earned; never -1: a failure is in e and gives 0. */
static unsigned earned(struct view *v, const struct lab *lab, struct err *e)
{
	int points = v->progress ? progress_lab_points(v->progress, lab, e) : 0;
	return points > 0 ? (unsigned)points : 0;
}

/* 1: the row of a test that was tried; 0: it never was. */
static int row_of(struct view *v, const struct lab *lab, const struct test *t, struct progress_row *row)
{
	struct err e;
	*row = (struct progress_row){ .last_verdict = "", .last_rule = "" };
	return v->progress && progress_find(v->progress, lab->id, t->id, &v->arena, row, &e) == 1;
}

/* Of the tests of a part: what they are worth, and what of it is earned. */
static unsigned part_points(struct view *v, const struct lab *lab, const struct part *part, bool earned_only)
{
	struct progress_row row;
	unsigned sum = 0;
	for (const struct test *t = lab->tests; t->id; t++)
		if (catalogue_part(t) == part && (!earned_only || (row_of(v, lab, t, &row) && row.passes > 0)))
			sum += t->points;
	return sum;
}

/* The same in the points that are shown, which in a course are the assignments'. */
static double shown_points(struct view *v, const struct lab *lab, const struct part *part, bool earned_only)
{
	double sum = 0;
	for (const struct test *t = lab->tests; t->id; t++)
		if (catalogue_part(t) == part && (!earned_only || standing_has_passed(lab, t, v->progress)))
			sum += course_test_points(lab, t);
	return sum;
}

/* A test that keeps its points from before a reset, although its last run failed; or NULL. */
static const struct test *failing_since_reset(struct view *v, const struct lab *lab)
{
	struct progress_row row;
	for (const struct test *t = lab->tests; t->id; t++)
		if (row_of(v, lab, t, &row) && row.kept && !row.outdated && strcmp(row.last_verdict, "FAIL") == 0)
			return t;
	return NULL;
}

/* --- JSON --- */

static json_t *parts_json(struct view *v, const struct lab *lab)
{
	json_t *parts = json_array();
	for (const struct part *p = NULL; (p = catalogue_next_part(lab, p));) {
		json_t *j = json_object();
		json_object_set_new(j, "id", json_string(p->id));
		json_object_set_new(j, "title", json_string(p->title));
		json_object_set_new(j, "points", json_integer(part_points(v, lab, p, false)));
		json_object_set_new(j, "earned", json_integer(part_points(v, lab, p, true)));
		json_array_append_new(parts, j);
	}
	return parts;
}

static json_t *test_json(struct view *v, const struct lab *lab, const struct test *t)
{
	struct progress_row row;
	json_t *j = json_object();
	json_object_set_new(j, "id", json_string(t->id));
	json_object_set_new(j, "title", json_string(t->title));
	const struct part *part = catalogue_part(t);
	json_object_set_new(j, "part", part ? json_string(part->id) : json_null());
	json_object_set_new(j, "kind", json_string(test_kind_name(t->kind)));
	json_object_set_new(j, "points", json_integer(t->points));
	json_object_set_new(j, "nodes", json_integer(t->nodes));
	json_object_set_new(j, "phases", phase_list(t));
	json_object_set_new(j, "marks", mark_list(t));
	int tried = row_of(v, lab, t, &row);
	json_object_set_new(j, "passed", json_boolean(row.passes > 0));
	json_object_set_new(j, "incomplete", json_boolean(row.incomplete));
	json_object_set_new(j, "safety_violation", json_boolean(row.violated));
	json_object_set_new(j, "attempts", json_integer(row.attempts));
	json_object_set_new(j, "last_verdict", tried ? json_string(row.last_verdict) : json_null());
	json_object_set_new(j, "last_rule", tried && *row.last_rule ? json_string(row.last_rule) : json_null());
	return j;
}

static json_t *effect_json(const struct call *c)
{
	if (!c->use)
		return json_null();
	return json_string(c->use & CALL_READS ? "read" : "write");
}

static json_t *calls_json(const struct lab *lab)
{
	json_t *calls = json_array();
	for (const struct call *c = lab->calls; c && c->ask; c++) {
		json_t *j = json_object();
		json_object_set_new(j, "ask", json_string(c->ask));
		json_object_set_new(j, "answer", json_string(c->answer));
		json_object_set_new(j, "says", json_string(c->says));
		json_object_set_new(j, "errors", c->errors ? json_string(c->errors) : json_null());
		json_object_set_new(j, "effect", effect_json(c));
		json_array_append_new(calls, j);
	}
	return calls;
}

static json_t *prerequisites_json(const struct lab *lab)
{
	json_t *ids = json_array();
	for (size_t i = 0; roadmap_prerequisite(lab, i); i++)
		json_array_append_new(ids, json_string(roadmap_prerequisite(lab, i)->id));
	return ids;
}

static json_t *lab_json(struct view *v, const struct lab *lab, struct err *e)
{
	json_t *j = json_object(), *tests = json_array();
	json_object_set_new(j, "id", json_string(lab->id));
	json_object_set_new(j, "title", json_string(lab->title));
	json_object_set_new(j, "kind", json_string(lab->kind == LAB_SOCKETS ? "sockets" : "lines"));
	json_object_set_new(j, "stage", json_integer(lab->stage));
	json_object_set_new(j, "stage_name", json_string(stage_slug(lab->stage)));
	json_object_set_new(j, "elective", json_boolean(roadmap_is_elective(lab)));
	json_object_set_new(j, "prerequisites", prerequisites_json(lab));
	json_object_set_new(j, "points", json_integer(catalogue_points(lab)));
	json_object_set_new(j, "earned", json_integer(earned(v, lab, e)));
	json_object_set_new(j, "safety_violation", json_boolean(violation_find(v->progress, lab, NULL).test));
	json_object_set_new(j, "fails_since_reset", json_boolean(failing_since_reset(v, lab)));
	json_object_set_new(j, "calls", calls_json(lab));
	json_object_set_new(j, "parts", parts_json(v, lab));
	for (const struct test *t = lab->tests; t->id; t++)
		json_array_append_new(tests, test_json(v, lab, t));
	json_object_set_new(j, "tests", tests);
	json_t *optional = json_array();
	for (const struct test *t = lab->optional; t && t->id; t++)
		json_array_append_new(optional, test_json(v, lab, t));
	json_object_set_new(j, "optional_tests", optional);
	return j;
}

static void print_json(struct view *v, const struct lab *only, struct err *e)
{
	json_t *doc = json_object(), *labs = json_array();
	for (const struct lab *l = only ? only : roadmap_after(NULL); l; l = only ? NULL : roadmap_after(l))
		json_array_append_new(labs, lab_json(v, l, e));
	json_object_set_new(doc, "version", json_string(DLAB_VERSION));
	if (course_followed())
		json_object_set_new(doc, "course", assignment_list_json(course_followed(), v->progress));
	json_object_set_new(doc, "labs", labs);
	json_dumpf(doc, stdout, JSON_INDENT(1));
	putchar('\n');
	json_decref(doc);
}

/* --- text --- */

static void print_bar(const struct style *s, unsigned got, unsigned of, bool unsafe)
{
	unsigned full = of ? got * BAR_CELLS / of : 0;
	printf("%s", unsafe ? s->red : got == of ? s->green : s->yellow);
	for (unsigned i = 0; i < full; i++)
		printf("%s", s->bar_full);
	printf("%s%s", s->off, s->dim);
	for (unsigned i = full; i < BAR_CELLS; i++)
		printf("%s", s->bar_empty);
	printf("%s", s->off);
}

static void print_stage(int stage)
{
	printf("\nStage %d: %s\n", stage, stage_title(stage));
}

static void print_lab_line(struct view *v, const struct lab *lab, struct err *e)
{
	unsigned all = catalogue_points(lab), got = earned(v, lab, e);
	printf("%s %-18s ", roadmap_is_elective(lab) ? "+" : " ", lab->id);
	const struct test *unsafe = violation_find(v->progress, lab, NULL).test, *failing = failing_since_reset(v, lab);
	print_bar(&v->style, got, all, unsafe);
	printf(" %3u/%-3u  ", got, all);
	if (unsafe)
		printf("%snot passed: safety violation in %s%s\n", v->style.red, unsafe->id, v->style.off);
	else if (failing)
		printf("%spoints kept; the current code fails %s%s\n", v->style.yellow, failing->id, v->style.off);
	else
		printf("%s\n", lab->title);
}

static void print_kept_points(struct view *v, const struct lab *lab)
{
	const struct test *failing = failing_since_reset(v, lab);
	if (failing)
		printf("%s keeps its points from before the reset, but the current code fails %s.\n", lab->id, failing->id);
}

static void print_roadmap(struct view *v, const struct workspace *w, struct err *e)
{
	struct road road;
	unsigned all = 0, got = 0;
	printf("%sLabs%s (+ marks an elective; the others form the main path)\n", v->style.bold, v->style.off);
	for (int stage = 1; stage <= STAGE_COUNT; stage++) {
		bool head = false;
		for (const struct lab *const *l = registry_listed(); *l; l++) {
			if ((*l)->stage != stage)
				continue;
			if (!head)
				print_stage(stage);
			head = true;
			print_lab_line(v, *l, e);
			all += catalogue_points(*l);
			got += earned(v, *l, e);
		}
	}
	printf("\n%u of %u points.", got, all);
	road_find(&road, w, v->progress);
	if (road.lab)
		printf(" Next: %s. `dlab next` shows your next step.", road.lab->id);
	if (road_is_on_short_route(w, v->progress))
		printf("\nThe labs of your short route come first: " SHORT_ROUTE ".");
	printf("\n`dlab list LAB` shows a lab's tests. `dlab next LAB` starts any lab.\n");
}

static void print_course(struct view *v, const struct workspace *w)
{
	struct buf text = BUF_EMPTY;
	struct road road;
	assignment_list_print(&text, course_followed(), v->progress, &v->style);
	road_find(&road, w, v->progress);
	if (road.assignment)
		buf_printf(&text, " Next: %s. `dlab next` shows your next step.", road.assignment->name);
	printf("%s\n`dlab list LAB` shows a lab's tests. `dlab plan` schedules your work.\n", buf_cstr(&text));
	for (const struct lab *const *l = registry_listed(); *l; l++)
		print_kept_points(v, *l);
	buf_done(&text);
}

static void print_test_line(struct view *v, const struct lab *lab, const struct test *t, int wide)
{
	const struct style *s = &v->style;
	struct progress_row row;
	int tried = row_of(v, lab, t, &row);
	bool passed = row.passes > 0;
	const char *mark = passed ? s->pass : tried ? s->fail : s->skip;
	const char *colour = passed ? s->green : tried ? s->red : s->dim;
	int pad = strcmp(mark, "FAILED") == 0 || strcmp(s->fail, "FAILED") == 0 ? 6 - (int)strlen(mark) : 0;
	printf("  %s%s%s%*s  %-*s %*s  %-10s  %s", colour, mark, s->off, pad, "", wide, t->id, course_followed() ? 5 : 3,
		lab_has_servers(lab) ? "" : points_text(course_test_points(lab, t)).s, test_kind_name(t->kind), t->title);
	if (!tried)
		printf("\n");
	else if (row.violated && strcmp(row.last_rule, row.violated) != 0)
		printf("  %s(seed %llu violated: %s)%s\n", s->red, (unsigned long long)row.violated_seed, row.violated, s->off);
	else if (row.outdated && !row.violated)
		printf("  %s(not run since the reset)%s\n", s->dim, s->off);
	else if (strcmp(row.last_verdict, "PASS") == 0 && row.incomplete)
		printf("  %s(passed in real time, partly skipped)%s\n", s->yellow, s->off);
	else if (strcmp(row.last_verdict, "PASS") == 0)
		printf("  %s(last: passed)%s\n", s->dim, s->off);
	else
		printf("  %s(last: %s%s%s)%s\n", s->dim, strcmp(row.last_verdict, "FAIL") == 0 ? "failed" : "undecided",
			*row.last_rule ? ": " : "", row.last_rule, s->off);
}

static void print_phases(const struct style *s, const struct test *t)
{
	struct buf lines = BUF_EMPTY;
	json_t *list = marks_and_phases(t);
	phase_list_print(&lines, list, strcmp(s->fail, "FAILED") == 0 ? 12 : 7);
	if (lines.n)
		printf("%s%s%s", s->dim, buf_cstr(&lines), s->off);
	json_decref(list);
	buf_done(&lines);
}

/* The tests of a part; NULL: those of no part. */
static void print_tests(struct view *v, const struct lab *lab, const struct part *part, int wide)
{
	bool first = !part;
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));) {
		if (catalogue_part(t) != part)
			continue;
		if (first)
			putchar('\n');
		first = false;
		print_test_line(v, lab, t, wide);
		print_phases(&v->style, t);
	}
}

static void print_part(struct view *v, const struct lab *lab, const struct part *part, int wide)
{
	printf("\n%s%s%s: %s", v->style.bold, part->id, v->style.off, part->title);
	if (!lab_has_servers(lab))
		printf(" (%s of %s points)", points_text(shown_points(v, lab, part, true)).s,
			points_text(shown_points(v, lab, part, false)).s);
	putchar('\n');
	print_tests(v, lab, part, wide);
}

static void print_place(struct view *v, const struct lab *lab)
{
	const struct lab *needed;
	size_t i = 0;
	printf("%s.", lab_has_servers(lab) ? "Not graded" : roadmap_is_elective(lab) ? "An elective" : "On the main path");
	for (; (needed = roadmap_prerequisite(lab, i)); i++)
		printf("%s%s%s", i ? ", " : " Prerequisites: ", needed->id, road_is_done(needed, v->progress) ? " (done)" : "");
	printf("%s\n", i ? "." : "");
}

static void print_assignments(struct view *v, const struct lab *lab)
{
	struct buf text = BUF_EMPTY;
	for (const struct assignment *a = NULL; (a = course_next_assignment(lab, a));)
		standing_print(&text, a, v->progress);
	char *lines = text_fold(text.n ? buf_cstr(&text) : "It is not part of your course.\n", (size_t)v->style.width);
	fputs(lines, stdout);
	free(lines);
	buf_done(&text);
}

static void print_lab(struct view *v, const struct lab *lab, struct err *e)
{
	int wide = 0;
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		if ((int)strlen(t->id) > wide)
			wide = (int)strlen(t->id);
	const struct part *first = catalogue_next_part(lab, NULL);
	printf("%s%s%s: %s (stage %d, %s)\n", v->style.bold, lab->id, v->style.off, lab->title, lab->stage,
		stage_title(lab->stage));
	if (course_followed())
		print_assignments(v, lab);
	else
		print_place(v, lab);
	for (const struct part *p = first; p; p = catalogue_next_part(lab, p))
		print_part(v, lab, p, wide);
	print_tests(v, lab, NULL, wide);
	if (lab->optional) {
		const struct part *part = lab->optional->part;
		printf("\n%s%s%s: %s (optional; runs only with -t %s)\n", v->style.bold, part->id, v->style.off, part->title,
			part->id);
		print_tests(v, lab, part, wide);
	}
	putchar('\n');
	if (!course_followed() && !lab_has_servers(lab))
		printf("%u of %u points. ", earned(v, lab, e), catalogue_points(lab));
	printf("`dlab guide %s` explains the lab, `dlab hint %s TEST` helps with a test.\n", lab->id, lab->id);
	unsigned by_tests = part_points(v, lab, NULL, true);
	for (const struct part *p = first; p; p = catalogue_next_part(lab, p))
		by_tests += part_points(v, lab, p, true);
	if (!course_followed() && earned(v, lab, e) > by_tests)
		printf("You keep the score you earned with dlab 0.1.0. With the tests added since, it would be %u.\n", by_tests);
	print_kept_points(v, lab);
	violation_remind(v->progress, lab);
	char *word = first ? catalogue_part_word(lab, first) : NULL;
	if (word)
		printf("`dlab test %s -t %s` runs only part %s.\n", lab->id, word, first->id);
	free(word);
}

static int show(struct view *v, const struct lab *lab)
{
	struct workspace w;
	struct err e = { "" };
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_list, "%s", e.text);
	int rc = open_progress(v, &w, &e);
	if (rc == 0 && v->json)
		print_json(v, lab, &e);
	else if (rc == 0 && lab)
		print_lab(v, lab, &e);
	else if (rc == 0 && course_followed())
		print_course(v, &w);
	else if (rc == 0)
		print_roadmap(v, &w, &e);
	progress_close(v->progress);
	workspace_close(&w);
	return *e.text ? cmd_world(&e) : EXIT_PASSED;
}

static int run(int argc, char **argv)
{
	struct view v = { .style = style_of(stdout) };
	struct cmd_words words;
	const struct lab *lab = NULL;
	int rc = cmd_parse(&cmd_list, argc, argv, &words, take_option, &v);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1 || words.after)
		return cmd_usage(&cmd_list, "expected at most one lab");
	if (words.n == 1 && !(lab = cmd_need_lab(&cmd_list, words.word[0])))
		return EXIT_USAGE;
	arena_init(&v.arena);
	rc = show(&v, lab);
	arena_done(&v.arena);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "json", .help = "print JSON" },
	{ 0 },
};

const struct command cmd_list = {
	.name = "list",
	.arguments = "[LAB] [--json]",
	.summary = "Show the roadmap and your progress, or a lab's tests",
	.help = "Lists all labs by stage, with your points. With LAB, lists its parts and tests, with each test's points,\n"
		"kind and last result. The kinds are safety (no wrong results), liveness (makes progress), efficiency\n"
		"(messages and bytes) and timing. Once a test has passed, you keep its points, unless a later run\n"
		"violates a safety property: the test must then pass with that seed.",
	.completes = "@labs",
	.options = options,
	.run = run,
};

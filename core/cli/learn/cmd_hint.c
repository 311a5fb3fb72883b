/* cmd_hint.c - `dlab hint`: help with one test and with the rule that its last run broke, a little more each time. */
#include <limits.h>
#include <stdlib.h>

#include "base/markdown.h"
#include "base/text.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/phase_list.h"
#include "learner/progress/hint_topic.h"
#include "learner/progress/progress.h"
#include "trace/store/store.h"
#include "verdict/verdict_layout.h"

extern const struct command cmd_hint;

struct options {
	int64_t level; /* 0: the next one */
	bool only_rule, target;
	const char *phase; /* of TEST/PHASE; or NULL */
};

/* The hints on a lab's target are kept and shown like those of a test with this name. */
static const struct test target_topic = { .id = "target" };

static void print_hint(const struct topic *t, const struct hints *h, int level)
{
	struct style s = style_of(stdout);
	struct buf text = BUF_EMPTY, source = BUF_EMPTY;
	printf("%s%s / %s, hint %d of %d%s%s\n", s.bold, t->lab->id, h == &t->of_rule ? t->test->id : t->name, level, h->n,
		h == &t->of_rule ? " on the broken rule" : "", s.off);
	if (h == &t->of_rule) {
		text_add(&text, slice_of(t->rule), SIZE_MAX, false);
		buf_char(&text, '\n');
		if (t->lesson_rule)
			buf_printf(&text, "This is rule %d: `dlab guide %s --rule %d`\n", t->lesson_rule, t->lab->id,
				t->lesson_rule);
	}
	buf_char(&text, '\n');
	hint_add_text(&source, t, h->level[level - 1]);
	markdown_print(&text, buf_as_slice(&source), &s, s.width);
	printf("%s\n", buf_cstr(&text));
	buf_done(&source);
	buf_done(&text);
}

static void print_what_is_left(const json_t *memory, const struct topic *t, const struct hints *h, int level)
{
	const char *lab = t->lab->id, *test = h == &t->of_rule ? t->test->id : t->name;
	bool is_rule = h == &t->of_rule;
	if (t->test == &target_topic)
		test = "--target";
	if (level < h->n)
		printf("%d more: `dlab hint %s %s%s` shows the next.\n", h->n - level, lab, test,
			is_rule && !t->rule_first ? " --rule" : "");
	else if (hint_has_unseen(memory, t, hint_other_section(t, h)))
		printf("`dlab hint %s %s` continues with hints on the %s.\n", lab, test, is_rule ? "test" : "broken rule");
	else if (h->n > 1)
		printf("That was the last hint. Use %s--level N to see an earlier one.\n", is_rule ? "--rule " : "");
	else
		printf("That was the last hint.\n");
}

/* A failure can show in a later phase than the one that caused it. */
static void print_other_phases(const struct topic *t)
{
	json_t *list = phase_list(t->test);
	const char *heading = "Hints on other phases of this test:\n";
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *id = json_get_string(json_array_get(list, i), "id", "");
		char *name = xasprintf("%s/%s", t->test->id, id);
		if (phase_list_find(list, id) == json_array_get(list, i) && strcmp(name, t->name) != 0 &&
			hints_of_test(buf_as_slice(&t->own), name).n) {
			printf("%s  dlab hint %s %s\n", heading, t->lab->id, name);
			heading = "";
		}
		free(name);
	}
	json_decref(list);
}

static int show_level(const struct workspace *w, json_t *memory, const struct topic *t, const struct hints *h,
	int64_t asked)
{
	struct err e = { "" };
	int level = hint_take_level(memory, t, h, asked);
	print_hint(t, h, level);
	print_what_is_left(memory, t, h, level);
	if (level == h->n && h == &t->of_test)
		print_other_phases(t);
	return hint_memory_write(w, memory, &e) == 0 ? EXIT_PASSED : cmd_world(&e);
}

static int show_slip(const struct workspace *w, const json_t *memory, const struct topic *t)
{
	struct style s = style_of(stdout);
	struct err e = { "" };
	char *text = text_fold(t->slip, (size_t)s.width);
	printf("%s%s / %s, diagnosis of the last run%s\n\n%s\n\n", s.bold, t->lab->id, t->test->id, s.off, text);
	printf("Fix this first. `dlab hint %s %s` continues with the hints.\n", t->lab->id, t->test->id);
	free(text);
	return hint_memory_write(w, memory, &e) == 0 ? EXIT_PASSED : cmd_world(&e);
}

static void print_causes(const struct topic *t)
{
	struct style s = style_of(stdout);
	struct verdict_layout layout = verdict_layout_pane(&s);
	struct buf text = BUF_EMPTY, cause = BUF_EMPTY;
	buf_printf(&text, "%s%s / %s, common causes%s\n", s.bold, t->lab->id, t->test->id, s.off);
	text_add(&text, slice_of(t->rule), SIZE_MAX, false);
	buf_str(&text, "\n\n" HINT_CAUSES_CAUTION "\n");
	for (const char *rest = t->causes;; cause.n = 0) {
		buf_char(&cause, ' ');
		if (!hint_next_cause(&rest, &cause))
			break;
		verdict_add_event(&text, &layout, (struct verdict_event){ .head = "-", .text = buf_cstr(&cause) }, INT_MAX);
	}
	printf("%s\n", buf_cstr(&text));
	buf_done(&cause);
	buf_done(&text);
}

static int check_request(const struct topic *t, const struct hints *h, const struct options *o)
{
	if (o->only_rule && !t->rule)
		return cmd_usage(&cmd_hint, "--rule needs a failed run of %s / %s", t->lab->id, t->test->id);
	if (o->only_rule && !h->n)
		return cmd_usage(&cmd_hint, "there is no hint on the rule that %s / %s broke. Leave out --rule", t->lab->id,
			t->test->id);
	if (!h->n)
		return cmd_usage(&cmd_hint, "there is no hint for %s / %s", t->lab->id, t->test->id);
	if (o->level > h->n)
		return cmd_usage(&cmd_hint, "this %s has %d hint%s; there is no level %d", o->only_rule ? "rule" : "test", h->n,
			h->n == 1 ? "" : "s", (int)o->level);
	return 0;
}

static int show(const struct workspace *w, const struct topic *t, const struct options *o)
{
	json_t *memory = hint_memory_read(w);
	const struct hints *h = o->only_rule ? &t->of_rule : o->level ? &t->of_test : hint_next_section(memory, t);
	struct err e = { "" };
	bool is_about_run = !o->level && !o->phase;
	bool is_new = is_about_run && !o->only_rule && hint_take_advice(memory, t);
	bool has_slip = is_new && t->slip;
	bool has_causes = is_about_run && t->causes && (is_new || o->only_rule || !h->n);
	int rc = has_slip || has_causes ? 0 : check_request(t, h, o);
	if (rc == 0 && hint_memory_check(w, memory, &e) != 0)
		rc = cmd_world(&e);
	if (rc == 0 && has_causes)
		print_causes(t);
	if (rc == 0 && (has_slip || h->n))
		rc = has_slip ? show_slip(w, memory, t) : show_level(w, memory, t, h, o->level);
	json_decref(memory);
	return rc;
}

/* Without TEST: the first that was tried and is not passed, else an untried one: that of the latest run if it
 * failed, or the first. */
static const struct test *next_test(const struct workspace *w, const struct lab *lab)
{
	const struct test *untried = NULL, *failing = NULL;
	struct err e;
	struct progress *progress = progress_look(w->state, &e);
	char *latest = failed_run_field(w, lab->id, STORE_TEST);
	struct arena arena;
	arena_init(&arena);
	for (const struct test *t = lab->tests; t->id && !failing; t++) {
		struct progress_row row;
		bool tried = progress && progress_find(progress, lab->id, t->id, &arena, &row, &e) == 1;
		bool is_latest = !tried && latest && strcmp(latest, t->id) == 0;
		if (tried && !row.outdated && !progress_attempt_passed(&row))
			failing = t;
		else if ((!tried || row.outdated) && (!untried || is_latest))
			untried = t;
	}
	arena_done(&arena);
	progress_close(progress);
	free(latest);
	return failing ? failing : untried;
}

static int hint(const struct workspace *w, const struct lab *lab, const struct test *test, const struct options *o)
{
	struct topic t = { .lab = lab, .test = test };
	struct err e;
	int rc = hint_topic_load(&t, w, o->phase, &e) == 0 ? show(w, &t, o) : cmd_world(&e);
	hint_topic_done(&t);
	return rc;
}

/* Reads TEST, TEST/PHASE or TEST/MARK. NULL after a usage error. */
static const struct test *need_test(const struct lab *lab, const char *word, struct options *o)
{
	size_t n = strcspn(word, "/");
	char *id = xasprintf("%.*s", (int)n, word);
	const struct test *t = cmd_need_test(&cmd_hint, lab, id);
	free(id);
	if (!t || !word[n])
		return t;
	o->phase = word + n + 1;
	json_t *list = marks_and_phases(t);
	bool exists = phase_list_find(list, o->phase) || (t->phases && strcmp(o->phase, "final") == 0);
	json_decref(list);
	if (!exists)
		cmd_usage(&cmd_hint, "the test %s has no phase \"%s\"; `dlab list %s` shows them", t->id, o->phase, lab->id);
	return exists ? t : NULL;
}

static int run(int argc, char **argv)
{
	struct options o = { 0 };
	struct cmd_words words;
	struct workspace w;
	struct err e;
	int rc = cmd_parse(&cmd_hint, argc, argv, &words, NULL, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n < 1 || words.n > 2 || words.after)
		return cmd_usage(&cmd_hint, "expected a lab and optionally a test, as in `dlab hint echo one`");
	if (o.target && (words.n == 2 || o.only_rule))
		return cmd_usage(&cmd_hint, "--target cannot be used with a test or with --rule");
	const struct lab *lab = cmd_need_lab(&cmd_hint, words.word[0]);
	const struct test *t = lab && words.n == 2 ? need_test(lab, words.word[1], &o) : NULL;
	if (!lab || (words.n == 2 && !t) || (o.target && !cmd_need_target(&cmd_hint, lab)))
		return EXIT_USAGE;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_hint, "%s", e.text);
	if (!t)
		t = o.target ? &target_topic : next_test(&w, lab);
	if (t)
		rc = hint(&w, lab, t, &o);
	else
		printf("You have passed all tests of %s. `dlab list %s` shows them.\n", lab->id, lab->id);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "level", .letter = 'l', .value = "N", OPTION_NUMBER(struct options, level, 1, HINT_LEVELS_MAX),
	  .help = "show the test's hint N (1 gives away the least) instead of the next one" },
	{ .name = "rule", OPTION_FLAG(struct options, only_rule),
	  .help = "show only the common causes and hints for the rule that the last run broke" },
	{ .name = "target", OPTION_FLAG(struct options, target),
	  .help = "show the hints for the lesson's \"Make it fast\" instead of a test's" },
	{ 0 },
};

const struct command cmd_hint = {
	.name = "hint",
	.arguments = "[LAB] [TEST[/PHASE]] [--level N] [--rule] [--target]",
	.summary = "Show the next hint for a test",
	.help = "Each test has a few hints, from a guiding question to an outline of the solution.\n"
		"If the last verdict left out some of the broken rule's common causes, the first call lists them.\n"
		"Every call shows the next one and says how many are left.\n"
		"TEST defaults to the first test that you have not passed, and PHASE to the one in which it failed.",
	.completes = "@labs @tests",
	.options = options,
	.run = run,
};

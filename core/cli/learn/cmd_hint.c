/* cmd_hint.c - `dlab hint`: help with one test and with the rule that its last run broke, a little more each time.
 *
 * Hints are in stages/NN-x/LAB/hints.md and stages/rule-hints.md (hints_file.h). .dlab/hints.json has the last level
 * shown of each section: {"echo": {"one": 2, "rule: a node answers init": 1}}. */
#include "cmd_hint.h"

#include <stdlib.h>

#include "catalogue.h"
#include "cmd.h"
#include "files.h"
#include "hints_file.h"
#include "lesson_language.h"
#include "markdown.h"
#include "markdown_source.h"
#include "phase_list.h"
#include "progress.h"
#include "runfile.h"
#include "scenario_test.h"
#include "test_alias.h"
#include "text.h"
#include "workspace.h"

extern const struct command cmd_hint;

enum { HINTS_MAX = 1 << 20, MEMORY_FORMAT = 1 };
static const char FORMAT_KEY[] = "_format"; /* cannot be the id of a lab */

struct options {
	int64_t level; /* 0: the next one */
	bool only_rule;
	const char *phase; /* of TEST/PHASE; or NULL */
};

/* The hints that apply to a test. */
struct topic {
	const struct lab *lab;
	const struct test *test;
	char *rule;                /* owned; broken by the last run; or NULL */
	struct buf own, shared;    /* the two files */
	struct hints of_test, of_rule;
	bool rule_first;
	char *name;                /* owned; "TEST", or "TEST/PHASE" if of_test has the hints of a phase */
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "rule") == 0) {
		x->only_rule = true;
		return 0;
	}
	return cmd_number(&cmd_hint, o->name, value, 1, HINT_LEVELS_MAX, &x->level);
}

/* --- finding the hints --- */

/* The shared file is optional, so that a home with only its own lessons works. */
static int read_files(struct topic *t, struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	char *folder = catalogue_folder(home, t->lab->id), *shared = xasprintf("%s/stages/rule-hints.md", home);
	char *path = folder ? xasprintf("%s/hints.md", folder) : NULL;
	bool has_none = path && registry_folder(t->lab->id) && !file_exists(path);
	int rc = has_none ? 0 : path ? markdown_source_read(path, HINTS_MAX, &t->own, e) :
		err_set(e, "there is no folder for %s in %s/stages", t->lab->id, home);
	if (rc == 0 && file_exists(shared))
		rc = file_read(shared, HINTS_MAX, &t->shared, e);
	free(path);
	free(shared);
	free(folder);
	free(home);
	return rc;
}

/* A field of the latest run file of "LAB" or "LAB/TEST", if that run failed. Owned; or NULL. */
static char *of_failed_run(const struct workspace *w, const char *name, const char *key)
{
	struct err e;
	char *path = runfile_find(w, name, &e), *value = NULL;
	struct store_run *run = path ? store_open(path, &e) : NULL;
	if (run && slice_is(store_meta_get(run, STORE_VERDICT), "failed") && store_meta_get(run, key).n)
		value = xasprintf("%.*s", SLICE_ARG(store_meta_get(run, key)));
	store_close(run);
	free(path);
	return value;
}

/* The rule that the test's last run broke, or else a safety violation that is not cleared. Owned; or NULL.
 * A test that was given its command after -- records no progress, but it leaves a run file. */
static char *broken_rule(const struct workspace *w, const struct topic *t)
{
	struct err e;
	struct progress *progress = progress_look(w->state, &e);
	struct progress_row row;
	struct arena arena;
	arena_init(&arena);
	const char *rule = NULL;
	bool tried = progress && progress_find(progress, t->lab->id, t->test->id, &arena, &row, &e) == 1;
	if (tried)
		rule = strcmp(row.last_verdict, "FAIL") == 0 ? row.last_rule : row.violated;
	char *name = xasprintf("%s/%s", t->lab->id, t->test->id);
	char *copy = !tried ? of_failed_run(w, name, STORE_RULE) : rule && *rule ? xstrdup(rule) : NULL;
	free(name);
	arena_done(&arena);
	progress_close(progress);
	return copy;
}

/* A directed test's own hints say more than the general ones about a property, so they come first. A rule that
 * names no property, as in "durability: ...", is about the process or the protocol, and has to be fixed first. */
static void find_hints(struct topic *t)
{
	/* A course's scenario test has the checks of the lab's storm. */
	t->of_test = hints_of_test(buf_as_slice(&t->own), t->test->id);
	if (!t->of_test.n && scenario_of_test(t->test))
		t->of_test = hints_of_test(buf_as_slice(&t->own), "storm");
	if (!t->rule)
		return;
	t->of_rule = hints_of_rule(buf_as_slice(&t->own), t->rule);
	t->rule_first = t->of_rule.n || t->test->storms || !strchr(t->rule, ':');
	if (!t->of_rule.n)
		t->of_rule = hints_of_rule(buf_as_slice(&t->shared), t->rule);
}

/* A phase or a variant that has its own hints replaces those of its test. `label` begins with its id, or is NULL. */
static void use_phase(struct topic *t, const char *label)
{
	if (!label)
		return;
	char *name = xasprintf("%s/%.*s", t->test->id, (int)strcspn(label, ":"), label);
	struct hints h = hints_of_test(buf_as_slice(&t->own), name);
	free(h.n ? t->name : name);
	if (h.n) {
		t->of_test = h;
		t->name = name;
	}
}

static void use_failed_phase(const struct workspace *w, struct topic *t)
{
	static const char *const keys[] = { STORE_VARIANT, STORE_PHASE };
	char *run = xasprintf("%s/%s", t->lab->id, t->test->id);
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		char *label = of_failed_run(w, run, keys[i]);
		use_phase(t, label);
		free(label);
	}
	free(run);
}

/* --- how far the learner has come --- */

static char *memory_path(const struct workspace *w)
{
	return xasprintf("%s/hints.json", w->state);
}

/* A missing or broken memory is an empty one: it is worth no more. */
static json_t *memory_read(const struct workspace *w)
{
	struct err e;
	char *path = memory_path(w);
	json_t *doc = file_exists(path) ? json_read_file(path, HINTS_MAX, &e) : NULL;
	free(path);
	if (json_is_object(doc))
		return doc;
	json_decref(doc);
	return json_object();
}

static int64_t memory_get(const json_t *doc, const char *lab, const char *test)
{
	const json_t *tests = json_get(doc, lab);
	int64_t former = 0;
	for (const struct test_alias *a = test_aliases; a->lab; a++)
		if (strcmp(a->lab, lab) == 0 && strcmp(a->current, test) == 0)
			former = json_get_int(tests, a->former, former);
	return json_get_int(tests, test, former);
}

static void memory_set(json_t *doc, const char *lab, const char *test, int64_t level)
{
	json_t *tests = json_object_get(doc, lab);
	if (!json_is_object(tests)) {
		tests = json_object();
		json_object_set_new(doc, lab, tests);
	}
	json_object_set_new(tests, test, json_integer(level));
	json_object_set_new(doc, FORMAT_KEY, json_integer(MEMORY_FORMAT));
}

static int memory_write(const struct workspace *w, const json_t *doc, struct err *e)
{
	char *path = memory_path(w);
	struct buf text = BUF_EMPTY;
	json_print(&text, doc);
	buf_char(&text, '\n');
	int rc = file_replace(path, buf_as_slice(&text), e);
	buf_done(&text);
	free(path);
	return rc;
}

/* --- showing --- */

/* The section's key in hints.json. Owned by the caller. */
static char *memory_key(const struct hints *h)
{
	return xasprintf("%.*s", SLICE_ARG(h->heading));
}

static int64_t levels_seen(const json_t *memory, const struct topic *t, const struct hints *h)
{
	char *key = memory_key(h);
	int64_t seen = memory_get(memory, t->lab->id, key);
	free(key);
	return seen < 0 ? 0 : seen;
}

static bool has_unseen(const json_t *memory, const struct topic *t, const struct hints *h)
{
	return levels_seen(memory, t, h) < h->n;
}

static const struct hints *other_section(const struct topic *t, const struct hints *h)
{
	return h == &t->of_rule ? &t->of_test : &t->of_rule;
}

static const struct hints *choose_section(const json_t *memory, const struct topic *t, const struct options *o)
{
	if (o->only_rule || o->level)
		return o->only_rule ? &t->of_rule : &t->of_test;
	const struct hints *first = t->rule_first ? &t->of_rule : &t->of_test, *second = other_section(t, first);
	return !first->n || (!has_unseen(memory, t, first) && has_unseen(memory, t, second)) ? second : first;
}

static void print_hint(const struct topic *t, const struct hints *h, int level)
{
	struct style s = style_of(stdout);
	struct buf text = BUF_EMPTY, source = BUF_EMPTY;
	printf("%s%s / %s, hint %d of %d%s%s\n", s.bold, t->lab->id, h == &t->of_rule ? t->test->id : t->name, level, h->n,
		h == &t->of_rule ? " on the broken rule" : "", s.off);
	if (h == &t->of_rule) {
		text_add(&text, slice_of(t->rule), SIZE_MAX, false);
		buf_char(&text, '\n');
	}
	buf_char(&text, '\n');
	lesson_translate(h->level[level - 1], t->lab, lesson_language_here(), &source);
	markdown_print(&text, buf_as_slice(&source), &s, s.width);
	printf("%s\n", buf_cstr(&text));
	buf_done(&source);
	buf_done(&text);
}

static void print_what_is_left(const json_t *memory, const struct topic *t, const struct hints *h, int level)
{
	const char *lab = t->lab->id, *test = h == &t->of_rule ? t->test->id : t->name;
	bool is_rule = h == &t->of_rule;
	if (level < h->n)
		printf("%d more: `dlab hint %s %s%s` shows the next.\n", h->n - level, lab, test,
			is_rule && !t->rule_first ? " --rule" : "");
	else if (has_unseen(memory, t, other_section(t, h)))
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

/* Returns the level that was asked for, or the one after the last that was seen, and notes it as seen. */
static int take_level(json_t *memory, const struct topic *t, const struct hints *h, int64_t asked)
{
	int64_t seen = levels_seen(memory, t, h);
	int level = asked ? (int)asked : seen < h->n ? (int)seen + 1 : h->n;
	char *key = memory_key(h);
	memory_set(memory, t->lab->id, key, level > seen ? level : seen);
	free(key);
	return level;
}

static int show_level(const struct workspace *w, json_t *memory, const struct topic *t, const struct hints *h,
	int64_t asked)
{
	struct err e = { "" };
	int level = take_level(memory, t, h, asked);
	print_hint(t, h, level);
	print_what_is_left(memory, t, h, level);
	if (level == h->n && h == &t->of_test)
		print_other_phases(t);
	return memory_write(w, memory, &e) == 0 ? EXIT_PASSED : cmd_world(&e);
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

static int check_format(const struct workspace *w, const json_t *memory, struct err *e)
{
	bool newer = json_get_int(memory, FORMAT_KEY, 1) > MEMORY_FORMAT;
	return newer ? err_set(e, "%s/hints.json was written by a newer dlab. Upgrade dlab", w->state) : 0;
}

static int show(const struct workspace *w, const struct topic *t, const struct options *o)
{
	json_t *memory = memory_read(w);
	const struct hints *h = choose_section(memory, t, o);
	struct err e = { "" };
	int rc = check_request(t, h, o);
	if (rc == 0 && check_format(w, memory, &e) != 0)
		rc = cmd_world(&e);
	if (rc == 0)
		rc = show_level(w, memory, t, h, o->level);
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
	char *latest = of_failed_run(w, lab->id, STORE_TEST);
	struct arena arena;
	arena_init(&arena);
	for (const struct test *t = lab->tests; t->id && !failing; t++) {
		struct progress_row row;
		bool tried = progress && progress_find(progress, lab->id, t->id, &arena, &row, &e) == 1;
		if (tried && row.passes == 0)
			failing = t;
		else if (!tried && (!untried || (latest && strcmp(latest, t->id) == 0)))
			untried = t;
	}
	arena_done(&arena);
	progress_close(progress);
	free(latest);
	return failing ? failing : untried;
}

/* Completes a topic that has its lab and test. `phase` may be NULL. */
static int topic_load(struct topic *t, const struct workspace *w, const char *phase, struct err *e)
{
	t->name = xstrdup(t->test->id);
	if (read_files(t, e) != 0)
		return -1;
	t->rule = broken_rule(w, t);
	find_hints(t);
	use_phase(t, phase);
	if (phase)
		t->rule_first = false;
	else if (t->rule)
		use_failed_phase(w, t);
	return 0;
}

static void topic_done(struct topic *t)
{
	free(t->name);
	free(t->rule);
	buf_done(&t->own);
	buf_done(&t->shared);
}

static int hint(const struct workspace *w, const struct lab *lab, const struct test *test, const struct options *o)
{
	struct topic t = { .lab = lab, .test = test };
	struct err e;
	int rc = topic_load(&t, w, o->phase, &e) == 0 ? show(w, &t, o) : cmd_world(&e);
	topic_done(&t);
	return rc;
}

static int reveal_next(json_t *memory, const struct topic *t, struct buf *out, struct err *e)
{
	const struct hints *h = choose_section(memory, t, &(struct options){ 0 });
	if (!h->n)
		return err_set(e, "there is no hint for %s / %s", t->lab->id, t->test->id);
	int newest = take_level(memory, t, h, 0);
	bool more = newest < h->n || has_unseen(memory, t, other_section(t, h));
	for (int level = newest; level > 0; level--) {
		buf_printf(out, "**%s, hint %d of %d**%s\n\n", h == &t->of_rule ? "The broken rule" : t->name, level, h->n,
			more && level == newest ? " (`h` for more)" : "");
		lesson_translate(h->level[level - 1], t->lab, lesson_language_here(), out);
		buf_str(out, "\n\n");
	}
	return 0;
}

int hint_reveal(const struct workspace *w, const struct lab *lab, const struct test *test, struct buf *out,
	struct err *e)
{
	if (!test)
		return err_set(e, "these tests pass, so there is no hint to give");
	struct topic t = { .lab = lab, .test = test };
	json_t *memory = memory_read(w);
	bool revealed = topic_load(&t, w, NULL, e) == 0 && check_format(w, memory, e) == 0 &&
		reveal_next(memory, &t, out, e) == 0;
	int rc = revealed ? memory_write(w, memory, e) : -1;
	json_decref(memory);
	topic_done(&t);
	return rc;
}

/* Reads TEST or TEST/PHASE. NULL after a usage error. */
static const struct test *need_test(const struct lab *lab, const char *word, struct options *o)
{
	size_t n = strcspn(word, "/");
	char *id = xasprintf("%.*s", (int)n, word);
	const struct test *t = cmd_need_test(&cmd_hint, lab, id);
	free(id);
	if (!t || !word[n])
		return t;
	o->phase = word + n + 1;
	json_t *list = phase_list(t);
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
	int rc = cmd_parse(&cmd_hint, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n < 1 || words.n > 2 || words.after)
		return cmd_usage(&cmd_hint, "expected a lab and optionally a test, as in `dlab hint echo one`");
	const struct lab *lab = cmd_need_lab(&cmd_hint, words.word[0]);
	const struct test *t = lab && words.n == 2 ? need_test(lab, words.word[1], &o) : NULL;
	if (!lab || (words.n == 2 && !t))
		return EXIT_USAGE;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_hint, "%s", e.text);
	if (!t)
		t = next_test(&w, lab);
	if (t)
		rc = hint(&w, lab, t, &o);
	else
		printf("You have passed all tests of %s. `dlab list %s` shows them.\n", lab->id, lab->id);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "level", .letter = 'l', .value = "N",
	  .help = "show the test's hint N (1 gives away the least) instead of the next one" },
	{ .name = "rule", .help = "show only hints on the rule that the test's last run broke" },
	{ 0 },
};

const struct command cmd_hint = {
	.name = "hint",
	.arguments = "LAB [TEST[/PHASE]] [--level N] [--rule]",
	.summary = "Show the next hint for a test",
	.help = "Each test has a few hints, from a guiding question to an outline of the solution.\n"
		"After a failure, there may also be hints on the rule that the run broke.\n"
		"Every call shows the next one and says how many are left.\n"
		"TEST defaults to the first test that you have not passed, and PHASE to the one in which it failed.",
	.completes = "@labs @tests",
	.options = options,
	.run = run,
};

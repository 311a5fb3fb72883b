/* The home screen: the next step, the latest failure and the roadmap, in workspaces that the tests make. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/files.h"
#include "input/action.h"
#include "model/dash.h"

#define RULE "no lost updates: a write replaces only the values that its client has read"
#define SEEN "n2 returned [1070] at 1.250 s.\nThe value 1078 was acknowledged before, and no later write had read it."

static char folder[] = "/tmp/dlab-home-XXXXXX";

static void write_file(const char *path, const char *text)
{
	FILE *f = fopen(path, "w");
	assert_non_null(f);
	fputs(text, f);
	assert_int_equal(fclose(f), 0);
}

/* Enters a new folder. With labs, such as "echo cap", it is a workspace. */
static void enter(const char *labs)
{
	static int count;
	char name[64], id[64];
	snprintf(name, sizeof name, "%s/%d", folder, ++count);
	assert_int_equal(mkdir(name, 0755), 0);
	assert_int_equal(chdir(name), 0);
	if (!labs)
		return;
	struct buf b = BUF_EMPTY;
	buf_str(&b, "{\"labs\":{");
	for (int n = 0; sscanf(labs, "%63s%n", id, &n) == 1; labs += n)
		buf_printf(&b, "\"%s\":{\"run\":[\"true\"]}%s", id, labs[n] ? "," : "}}");
	write_file("dlab.json", buf_cstr(&b));
	buf_done(&b);
}

static void record_all(const struct progress_result *results, size_t n)
{
	struct err e;
	struct progress *p = progress_open(".dlab", &e);
	assert_non_null(p);
	assert_int_equal(progress_record(p, results, n, &e), 0);
	progress_close(p);
}

/* Without a rule, the test passes. */
static void record(const char *lab, const char *test, const char *rule, int64_t time_s)
{
	record_all(&(struct progress_result){ .lab = lab, .test = test, .verdict = rule ? "FAIL" : "PASS", .rule = rule,
		.passed = !rule, .seed = 7, .first_seed = 7, .last_seed = 7, .time_s = time_s }, 1);
}

static void finish(const char *lab)
{
	struct progress_result results[HOME_TESTS];
	size_t n = 0;
	for (const struct test *t = catalogue_lab(lab)->tests; t->id; t++)
		results[n++] = (struct progress_result){ .lab = lab, .test = t->id, .verdict = "PASS", .passed = true };
	record_all(results, n);
}

static void store_failure(const char *path, const char *seen)
{
	struct arena arena;
	struct lanes lanes;
	struct err e;
	mkdir(".dlab/runs", 0755);
	arena_init(&arena);
	lanes_init(&lanes, 3, 1);
	struct trace *trace = trace_new(&arena, &lanes);
	struct store *s = store_create(path, trace, &e);
	assert_non_null(s);
	struct store_pair pairs[] = {
		{ STORE_SEED, SLICE("7") }, { STORE_VERDICT, SLICE("failed") }, { STORE_RULE, SLICE(RULE) },
		{ STORE_EXPECTED, SLICE("both 1070 and 1078") }, { STORE_SEEN, slice_of(seen) },
		{ STORE_HINT, SLICE("keep concurrent values as siblings") },
	};
	assert_int_equal(store_finish(s, &(struct store_meta){ .pairs = pairs, .pairs_n = ARRAY_LEN(pairs) }, &e), 0);
	trace_free(trace);
	arena_done(&arena);
}

static void enter_half_way(const char *seen)
{
	enter("echo cap quorum raft");
	finish("echo");
	finish("cap");
	record("quorum", "enough-own", NULL, 100);
	record("quorum", "enough-two", RULE, 100);
	store_failure(".dlab/runs/quorum.enough-two.sim.7.db", seen);
}

static struct dash dash;

static struct dash *open_home(bool ascii)
{
	dash_done(&dash);
	dash_init(&dash, ascii);
	return &dash;
}

/* Borrowed until the next call. */
static const char *screen(struct dash *d, int w, int h)
{
	static struct buf b;
	struct grid g;
	b.n = 0;
	grid_init(&g, w, h, d->ascii);
	dash_draw(d, &g);
	grid_print(&b, &g, false);
	grid_done(&g);
	return buf_cstr(&b);
}

static void need(const char *text, const char *part)
{
	if (!strstr(text, part))
		fail_msg("no \"%s\" in\n%s", part, text);
}

static void need_at_all_sizes(struct dash *d, const char *part)
{
	need(screen(d, 80, 24), part);
	need(screen(d, 120, 35), part);
	need(screen(d, 200, 50), part);
}

static void test_outside_a_workspace(void **)
{
	enter(NULL);
	need_at_all_sizes(open_home(false), "dlab new my-labs --lang python");
	assert_int_equal(access(".dlab", F_OK), -1);
	write_file("dlab.json", "{");
	need_at_all_sizes(open_home(false), "Next: fix the workspace");
}

static void test_first_and_last_step(void **)
{
	enter("echo");
	struct dash *d = open_home(false);
	need_at_all_sizes(d, "Main path: 0 of");
	need_at_all_sizes(d, "dlab test echo -t answer");
	action_key(d, 'G');
	need_at_all_sizes(d, "Next: echo/one"); /* whichever lab is selected */
	action_key(d, 'o');
	assert_string_equal(d->message, "there is no failure to open");
	finish("echo");
	need_at_all_sizes(open_home(false), "You have completed every lab");
}

static int open_run(void *opened, struct dash *d, const char *run, struct err *e)
{
	snprintf(opened, PATH_MAX, "%s", run);
	return dash_open(d, run, e);
}

static void test_failure(void **)
{
	static const char *const parts[] = { "Main path: 2 of", "Next: quorum/enough-two", "dlab test quorum -t enough",
		"Latest failure: quorum/enough-two", "no lost updates", "both 1070 and 1078", "n2 returned [1070]",
		"o opens its run", "✓ echo", "● quorum", "○ raft" };
	char opened[PATH_MAX] = "";
	enter_half_way(SEEN);
	struct dash *d = open_home(false);
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		need_at_all_sizes(d, parts[i]);
	d->verbs = (struct verbs){ .ctx = opened, .open = open_run };
	action_key(d, 'g');
	action_key(d, 'o');
	need(opened, "/quorum.enough-two.sim.7.db");
	assert_int_equal(d->view, VIEW_SCORE);
	assert_string_equal(d->home.lab[d->home.at].lab->id, "quorum");

	d = open_home(false);
	write_file(opened, "not a run");
	need_at_all_sizes(open_home(false), "Its run file is gone");
	need_at_all_sizes(d, "no lost updates");
	action_key(d, 'o');
	assert_true(d->message_bad);
}

static const char *latest(void)
{
	struct workspace w;
	struct latest_failure f;
	struct err e;
	assert_int_equal(workspace_open(&w, &e), 0);
	struct progress *p = progress_look(w.state, &e);
	latest_failure_find(&f, &w, p);
	progress_close(p);
	workspace_close(&w);
	return f.lab ? f.test->id : "none";
}

static void test_which_failure(void **)
{
	enter("echo");
	record("no-such-lab", "one", "a", 9000);
	record("echo", "no-such-test", "a", 9000);
	assert_string_equal(latest(), "none");
	record("echo", "one", "a", 100);
	record("echo", "unicode", "a", 102);
	assert_string_equal(latest(), "one"); /* the same bug */
	record("echo", "garbage", "b", 103);
	assert_string_equal(latest(), "garbage");
	record("echo", "storm", "a", 500);
	assert_string_equal(latest(), "storm");
	record("echo", "storm", NULL, 600);
	assert_string_equal(latest(), "garbage");
	finish("echo");
	assert_string_equal(latest(), "none");
}

/* A pass with another seed does not clear a safety violation. */
static void test_violation(void **)
{
	enter("echo");
	record_all(&(struct progress_result){ .lab = "echo", .test = "storm", .verdict = "FAIL", .rule = "integrity",
		.violated = "integrity", .violated_seed = 31, .seed = 31, .first_seed = 31, .last_seed = 31 }, 1);
	record("echo", "storm", NULL, 100);
	const char *text = screen(open_home(false), 200, 50);
	need(text, "Latest failure: echo/storm");
	need(text, "(seed 31)");
	need(text, "dlab test echo -t storm --fabric sim --seed 31");
	need(text, "✗ echo");
}

static void test_every_lab_can_be_selected(void **)
{
	static const struct { int w, h; } sizes[] = { { 60, 20 }, { 80, 24 }, { 120, 20 }, { 160, 42 } };
	enter_half_way(SEEN);
	struct dash *d = open_home(true);
	for (size_t i = 0; i < ARRAY_LEN(sizes); i++)
		for (d->home.at = 0; d->home.at < d->home.n; d->home.at++) {
			struct grid g;
			grid_init(&g, sizes[i].w, sizes[i].h, true);
			dash_draw(d, &g);
			const struct spot *s = grid_spot_at(&g, g.cursor_x + 1, g.cursor_y);
			assert_true(s && s->kind == SPOT_LAB && s->value == d->home.at);
			assert_int_equal(g.cells[g.cursor_y * g.w + g.cursor_x].c, '>');
			grid_done(&g);
		}
}

/* A verdict quotes a node, which may have sent anything. */
static void test_any_size_and_text(void **)
{
	char seen[5000];
	memset(seen, 'x', sizeof seen);
	memcpy(seen, "\033[2J\xff\n\n", 7);
	seen[sizeof seen - 1] = '\0';
	enter_half_way(seen);
	struct dash *d = open_home(true);
	for (int w = MIN_W, i = 0; w < 220; w += 7, i++) {
		const char *text = screen(d, w, MIN_H + i * 7 % 45);
		need(text, "Next: quorum/enough-two");
		need(text, "Latest failure: quorum/enough-two");
		need(text, "no lost updates");
		for (const char *c = text; *c; c++)
			assert_true(*c == '\n' || (*c >= ' ' && *c <= '~'));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_outside_a_workspace), cmocka_unit_test(test_first_and_last_step),
		cmocka_unit_test(test_failure), cmocka_unit_test(test_which_failure), cmocka_unit_test(test_violation),
		cmocka_unit_test(test_every_lab_can_be_selected), cmocka_unit_test(test_any_size_and_text),
	};
	setlocale(LC_CTYPE, "C.UTF-8");
	if (!mkdtemp(folder))
		return 1;
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	dash_done(&dash);
	tree_remove(folder, &(struct err){ "" });
	return failed;
}

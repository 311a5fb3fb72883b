/* The dashboard's menus, command line and help, with five Raft nodes: n3 leads, n5 is down, and n1 > n4 is cut. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "input/action.h"
#include "input/menu.h"
#include "judge/lab/calls.h"
#include "judge/lab/registry.h"
#include "judge/play/live/request_examples.h"
#include "model/injection.h"
#include "scenario/run_command.h"
#include "scenario/scenario.h"

static struct dash dash;
static struct grid grid;
static char sent[PROMPT_MAX];
static int demo_steps;

static void add(struct trace *t, int kind, int src, int dst, const char *text)
{
	trace_append(t, &(struct event){ .t_ns = (int64_t)trace_count(t) * NS_PER_MS, .kind = (uint8_t)kind,
		.src = (int16_t)src, .dst = (int16_t)dst, .text = slice_of(text), .arg = 1,
		.msg = kind == EVENT_SEND ? 1 : kind == EVENT_CALL ? 2 : 0,
		.type = kind == EVENT_SEND ? trace_type(t, SLICE("vote")) : 0 });
}

static void write_run(const char *path)
{
	struct arena arena;
	struct lanes lanes;
	struct err e;
	arena_init(&arena);
	lanes_init(&lanes, 5, 1);
	struct trace *t = trace_new(&arena, &lanes);
	struct history *history = history_new(&arena);
	struct store *store = store_create(path, t, &e);
	for (int n = 0; n < 5; n++) {
		add(t, EVENT_START, n, n, "started");
		add(t, EVENT_STATE, n, n, n == 0 ? "{\"role\":\"leader\",\"term\":1}" :
			n == 2 ? "{\"role\":\"leader\",\"term\":2}" : "{\"role\":\"follower\",\"term\":2}");
	}
	add(t, EVENT_SEND, 1, 2, "{\"type\":\"vote\"}");
	add(t, EVENT_CALL, lane_client(&lanes, 1), 2, "{\"type\":\"propose\",\"command\":\"fig\"}");
	add(t, EVENT_EXIT, 4, 4, "killed");
	add(t, EVENT_FAULT, LANE_NONE, LANE_NONE, "cut n1 > n4");
	add(t, EVENT_FAULT, LANE_NONE, LANE_NONE, "loss n1 > n2 5%");
	struct store_pair pairs[] = { { STORE_LAB, SLICE("raft") }, { STORE_FABRIC, SLICE("sim") } };
	assert_int_equal(store_finish(store, &(struct store_meta){ .pairs = pairs, .pairs_n = 2, .history = history },
		&e), 0);
	trace_free(t);
	history_free(history);
	arena_done(&arena);
}

static int keep_line(void *, const char *line, struct err *)
{
	snprintf(sent, sizeof sent, "%s", line);
	return 0;
}

static void count_step(void *, int by)
{
	demo_steps += by;
}

static int set_up(void **)
{
	struct err e;
	write_run("controls.db");
	dash_init(&dash, true);
	assert_int_equal(dash_open(&dash, "controls.db", &e), 0);
	while (dash_tick(&dash, 0))
		;
	dash_goto(&dash, source_count(dash.source));
	dash.verbs = (struct verbs){ .send = keep_line, .demo = count_step };
	dash.live = dash.live_sim = true;
	grid_init(&grid, 80, 24, true);
	return 0;
}

static int tear_down(void **)
{
	grid_done(&grid);
	dash_done(&dash);
	return unlink("controls.db");
}

static void press(const char *keys)
{
	for (sent[0] = '\0'; *keys; keys++)
		action_key(&dash, *keys);
}

static int times_shown(const char *text)
{
	struct buf screen = BUF_EMPTY;
	int n = 0;
	dash_draw(&dash, &grid);
	grid_print(&screen, &grid, false);
	for (const char *at = buf_cstr(&screen); (at = strstr(at, text)); at++)
		n++;
	buf_done(&screen);
	return n;
}

static void test_accepted(void **)
{
	static const char *const cases[][2] = {
		{ ":crash leader\n", "kill n3" }, { ":kill leaders\n", "kill n1,n3" }, { ":pause follower\n", "pause n2" },
		{ ":crash\n", "kill n1" }, { ":restart all\n", "start *" }, { ":isolate primary\n", "isolate n3" },
		{ ":cut n1 n2\n", "cut n1 | n2" }, { ":partition n1 n2\n", "cut n1,n2 | rest" }, { "0", "heal" },
		{ ":partition n1 n3 | n2 | n4 n5\n", "cut n1,n3 | n2 | n4,n5" },
		{ ":cut leader>followers\n", "cut n3 > n2,n4" },
		{ ":latency 100ms\n", "latency * > * 100ms" }, { ":delay n2 1s\n", "latency n2 | * 1s" },
		{ ":loss 30%\n", "loss * > * 30%" }, { ":loss n1 > n2 6%\n", "loss n1 > n2 6%" },
		{ ":reconnect n4\n", "uncut n4 | *" }, { ":redeliver n2 n3 vote\n", "redeliver n2 > n3 vote" },
		{ ":request n3 propose fig\n", "send n3 propose command=fig" },
		{ ":propose 7\n", "send n1 propose command=\"7\"" },
		{ ":leader propose \"a b\"\n", "send n3 propose command=\"a b\"" },
		{ ":all propose a\n", "send all propose command=a" },
		{ ":cra\tl\t\n", "kill n3" }, { ":crash \t\t\n", "kill n2" },
		{ ":request\npro\t\n", "send n1 propose command=kiwi" },
		{ ":lose n2 > n3 v\t\n", "lose n2 > n3 vote" }, { "m\n", "kill n1" },
		{ "m1\027x\n", "send n1 propose command=x" },
		{ "ml\t<", "cut n3 > n1" }, { ":n5\n\n", "start n5" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		press(cases[i][0]);
		assert_string_equal(sent, cases[i][1]);
		assert_false(dash.message_bad);
	}
}

static void test_rejected(void **)
{
	static const char *const cases[][2] = {
		{ ":kill n9\n", "n9 is not a node" }, { ":crahs n1\n", "did you mean :crash?" },
		{ ":delay 100\n", "needs a unit" },
		{ ":loss n9 5%\n", "n9 is not a node" }, { ":crash candidate\n", "no running node reports" },
		{ ":n3 propose a b\n", "command=kiwi" }, { ":n3 propse a\n", "one of: propose" }, { ":heal n1\n", "reconnect" },
		{ ":request followers propose a\n", "one node" }, { ":powerloss\n", "disk" }, { ":n1 {\n", "JSON" },
		{ ":cut n1 | n1 | n2\n", "side 2" }, { ":split n1 n2\n", ":partition n1 n2?" }, { ":send\n", "one node" },
		{ ":crash n5\n", "no change: n5 is already down" }, { "s", "no change: n1 is already running" },
		{ ":cut n1 > n4\n", "already cut" }, { ":cut n1 n1\n", "two different" }, { ":uncut n2 n3\n", "not cut" },
		{ ":loss n1 > n2 5%\n", "no change" }, { ":release\n", "no message is held" }, { ":skew n1 0s\n", "no change" },
		{ ":redeliver n3 > n2\n", "no such message" }, { ":n5 propose a\n", "n5 is down" },
		{ ":goto 12\n0", "the network has no faults" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		press(cases[i][0]);
		if (*sent || !dash.message_bad || !times_shown(cases[i][1]))
			fail_msg("%s: sent \"%s\", said \"%s\"", cases[i][0], sent, dash.message);
	}
}

static void test_correcting_a_command(void **)
{
	press(":loss n9 5%\n:");
	action_key(&dash, KEYS_UP);
	for (int i = 0; i < 3; i++)
		action_key(&dash, KEYS_LEFT);
	press("\b2\n");
	assert_string_equal(sent, "loss n2 | * 5%");
	press(":n1 propse command=a\n");
	assert_true(*sent && times_shown("did you mean propose?"));
	press(":lose n2 > n3 vot\n");
	assert_true(*sent && times_shown("is waiting: no node has sent"));
}

static void test_editing_keys(void **)
{
	static const struct { int keys[5]; const char *line; } cases[] = {
		{ { KEYS_HOME, KEYS_DELETE }, "ne two=three" }, { { KEYS_BACKSPACE }, "one two=thre" },
		{ { 1, 6, 4, 5, '!' }, "oe two=three!" }, { { KEYS_WORD_LEFT, KEYS_ALT | 'b', 11 }, "one " },
		{ { 23, 1, 25 }, "threeone two=" }, { { 2, 21 }, "e" }, { { 1, KEYS_ALT | 'f', KEYS_ALT | 'd' }, "one=three" },
		{ { 0xe9, KEYS_LEFT, KEYS_LEFT, KEYS_DELETE, KEYS_DELETE }, "one two=thre" },
		{ { KEYS_UP }, "goto 2" }, { { KEYS_UP, KEYS_UP, KEYS_UP }, "goto 1" }, { { 16, 16, 14 }, "goto 2" },
		{ { KEYS_UP, KEYS_DOWN, KEYS_DOWN }, "one two=three" }, { { KEYS_WHEEL_UP }, "one two=three" },
	};
	press(":goto 1\n:goto 2\n:goto 2\n/vote\n");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		press(":one two=three");
		for (size_t k = 0; k < ARRAY_LEN(cases[i].keys) && cases[i].keys[k]; k++)
			action_key(&dash, cases[i].keys[k]);
		assert_string_equal(dash.typed, cases[i].line);
		press("\033");
	}
	for (int i = 0; i < 2 * HISTORY_LINES; i++)
		press(i % 2 ? ":goto 1\n" : ":goto 2\n");
	press(":\020");
	assert_string_equal(dash.typed, "goto 1");
}

static void test_paste(void **)
{
	press("");
	action_paste(&dash, SLICE("K0"));
	assert_true(!*sent && times_shown("not taken for keys"));
	press(":");
	action_paste(&dash, SLICE("kill n1\rheal\r"));
	assert_true(!*dash.typed && times_shown("paste one at a time"));
	action_paste(&dash, SLICE("kill\tn2\n"));
	assert_false(*sent);
	press("\n");
	assert_string_equal(sent, "kill n2");
}

static void test_arguments(void **)
{
	static const char *const refused[][2] = {
		{ ":goto 5x\n", "a time such as" }, { ":goto 1.5\n", "a time such as" }, { ":mouse never\n", "on, off or" },
		{ ":help me\n", "no argument" }, { ":zoom-in\n", "works in Timeline" },
		{ ":hint\n", "works in the lesson screen" },
	};
	press(":goto 5ms\n:mouse off\n");
	assert_true(dash.t_ns == 5 * NS_PER_MS && !dash.mouse);
	press(":find propose command\n");
	assert_int_equal(source_at(dash.source, dash.at)->kind, EVENT_CALL);
	for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
		press(refused[i][0]);
		assert_true(dash.message_bad && times_shown(refused[i][1]));
	}
	press(":q\n");
	assert_true(!dash.quit && dash.prompt == PROMPT_SURE);
	press("\003");
	assert_true(dash.quit);
}

static void test_every_menu_item_works(void **)
{
	for (int menu = 0; menu < 10; menu++)
		for (int item = 0, items = 1; item < items; item++) {
			dash.node = menu / 2;
			press(menu % 2 ? "ml" : "m");
			items = dash.menu.items;
			dash.menu.at = item;
			assert_true(times_shown(dash.menu.item[item].label));
			press("\n");
			if (!*sent && strstr(dash.typed, "every TYPE")) /* the user replaces this placeholder */
				press("\027vote");
			if (!*sent)
				press("\n");
			if (!*sent || dash.message_bad)
				fail_msg("menu %d, item %d sent \"%s\": %s", menu, item, sent, dash.message);
		}
}

static void check_examples(const struct run_state *run)
{
	json_t *examples = request_examples(run);
	for (const struct call *call = run->lab->calls; call && call->ask; call++) {
		struct buf line = BUF_EMPTY;
		struct call_key key;
		struct err e;
		json_t *example = member_get(examples, call_name(call->ask));
		buf_slice(&line, call_name(call->ask));
		request_fields_print(&line, json_get(example, "fields"));
		json_t *body = run_request_parse(buf_as_slice(&line), "n1", &e);
		assert_true(example && body && line.n < PROMPT_MAX - 20);
		for (const char *at = call->ask; strchr(call->ask, '{') && call_key_next(&at, &key);)
			if (!key.may_lack && !call_fits(key.type, member_get(body, key.name)))
				fail_msg("%s: %s does not fit %s", run->lab->id, buf_cstr(&line), call->ask);
		json_decref(body);
		buf_done(&line);
	}
	json_decref(examples);
}

static void test_every_lab_has_examples(void **)
{
	struct run_state run = inject_state(&dash);
	for (const struct lab *const *lab = all_labs; (run.lab = *lab); lab++)
		check_examples(&run);
}

static void test_examples_of_a_demo_without_a_lab(void **)
{
	struct err e;
	struct scenario *demo = scenario_parse("a.scenario",
		SLICE("scenario: 1\ncaption: A sale.\nall sell seat=4 session=s1 seq=3\n"), nullptr, &e);
	assert_non_null(dash.demo = demo);
	press("m1\n");
	assert_string_equal(sent, "send all sell seat=4 session=s2 seq=1");
	scenario_free(demo);
}

/* In UTF-8, where a pointer differs from the sign of a direction. One of them is in the footer. */
static int pointers_at(char digit)
{
	static const char *const forms[][2] = { { "▶", "" }, { "▶ ", "" }, { "", "◀" } };
	int n = 0;
	grid.ascii = dash.ascii = false;
	for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
		char *text = xasprintf("%sn%c%s", forms[i][0], digit, forms[i][1]);
		n += times_shown(text);
		free(text);
	}
	return n;
}

static void test_selection_is_visible(void **)
{
	press("\t");
	for (const char *view = "12345678"; *view; view++) {
		action_key(&dash, *view);
		assert_int_equal(pointers_at('2'), strchr("1238", *view) ? 2 : 1);
		assert_int_equal(pointers_at('1'), 0);
	}
}

static void click(enum spot_kind kind, int value)
{
	dash_draw(&dash, &grid);
	for (int i = 0; i < grid.w * grid.h; i++) {
		const struct spot *s = grid_spot_at(&grid, i % grid.w, i / grid.w);
		if (s && s->kind == kind && s->value == value && action_click(&dash, &grid, i % grid.w, i / grid.w))
			return;
	}
	fail_msg("no spot of kind %d has the value %d", kind, value);
}

static void test_clicks(void **)
{
	press("8");
	click(SPOT_NODE, 3);
	click(SPOT_ITEM, 0);
	assert_string_equal(sent, "kill n4");
	click(SPOT_LINK, 1);
	click(SPOT_ITEM, 0);
	assert_string_equal(sent, "cut n2 | n3");
	press("m");
	assert_true(action_click(&dash, &grid, 0, 0));
	assert_false(dash.menu.items || *sent);
	dash_say(&dash, false, "n5 is named here");
	dash_draw(&dash, &grid);
	assert_true(action_click(&dash, &grid, 2, grid.h - 2));
	assert_string_equal(dash.menu.title, "Node n5: down");
}

static void test_help_in_a_demo(void **)
{
	dash.narration = (struct narration){ .title = "Demo", .say = "A caption.", .gate = "", .step = 1, .steps = 2 };
	press("?");
	assert_true(times_shown(":crash leader") && times_shown(":request") && times_shown("undo"));
	for (int i = 0; i < 10; i++)
		action_key(&dash, KEYS_PAGE_DOWN);
	assert_true(times_shown(":quit!"));
	assert_int_equal(demo_steps, 0);
	dash.narration.step = 2;
	press("\033\033");
	assert_false(dash.help || dash.quit);
	press("q");
	assert_true(dash.quit);
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_accepted), TEST(test_rejected), TEST(test_correcting_a_command), TEST(test_every_menu_item_works),
		TEST(test_every_lab_has_examples), TEST(test_examples_of_a_demo_without_a_lab), TEST(test_selection_is_visible),
		TEST(test_clicks), TEST(test_help_in_a_demo), TEST(test_editing_keys), TEST(test_paste), TEST(test_arguments),
	};
	char folder[] = "/tmp/dlab-controls-XXXXXX";
	if (!mkdtemp(folder) || chdir(folder) != 0) {
		perror(folder);
		return 1;
	}
	setlocale(LC_CTYPE, "C.UTF-8");
	setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	rmdir(folder);
	return failed;
}

/* The search of `dlab explore`, on a protocol whose schedules can be counted by hand (nodes/two_messages.py). */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "base/locked_folder.h"
#include "base/scratch.h"
#include "base/workspace.h"
#include "explore/explorer.h"
#include "judge/play/faults/storm.h"
#include "judge/play/play.h"
#include "judge/search/schedule_run.h"

#include <cmocka.h>

enum { WINDOW_MS = 1000, MESSAGE_FAULTS = SWARM_LOSS | SWARM_DELAY | SWARM_REORDER | SWARM_DUPLICATE };

static json_t *schedules_run; /* the set of those that ran and counted */

static void play_once(struct play *p, enum storm_kind kind)
{
	storm_begin(p, kind, WINDOW_MS, NULL);
	play_ask(p, 0, "{\"type\":\"go\"}");
	play_for(p, WINDOW_MS);
	play_calm(p);
	if (!p->spec->lists_faults) {
		assert_null(json_object_get(schedules_run, p->spec->schedule));
		json_object_set_new(schedules_run, p->spec->schedule, json_true());
	}
}

static void play_storm(struct play *p) { play_once(p, STORM); }
static void play_squall(struct play *p) { play_once(p, SQUALL); }

#define ROW(kinds) .nodes = 2, .swarm.without = SWARM_ALL & ~(kinds)

/* Each command stops after `runs_per_command` runs. */
struct tiny_search {
	int runs_per_command, runs;
	int64_t singles, pairs;
	int complete_depth;
};

static bool count_run(void *ctx, bool may_time_out)
{
	struct tiny_search *s = ctx;
	return !may_time_out || ++s->runs % s->runs_per_command != 0;
}

static void explore_row(struct test row, int depth, struct tiny_search *s)
{
	static char env[] = "/usr/bin/env", python[] = "python3", node[] = DLAB_TESTS "/nodes/two_messages.py";
	struct err e = { "" };
	struct locked_folder folder = { 0 };
	struct explore_state state = { 0 };
	char *const argv[] = { env, python, node, NULL };
	row.id = row.title = "storm";
	row.storms = 1;
	row.needs = MAY_MISS;
	const struct test tests[] = { row, { 0 } };
	const struct lab lab = { .id = "tiny", .tests = tests };
	assert_int_equal(locked_folder_open(&folder, scratch_folder(), &e), 0);
	char *path = xasprintf("%s/state.json", folder.path);
	json_object_clear(schedules_run);
	for (bool is_stopped = true; is_stopped;) {
		uint64_t behavior;
		assert_true(explore_state_load(&state, path, &e) >= 0);
		struct explorer x = { .runs = folder.path, .workers = 1, .depth = depth, .progress = count_run, .ctx = s,
			.state = state,
			.spec = { .lab = &lab, .fabric = &fabric_sim, .argv = argv, .cwd = folder.path, .seed = 1, .first = 1 } };
		assert_int_equal(explorer_prepare(&x, &behavior, &e), 0);
		assert_int_equal(explorer_search(&x, &e), 0);
		assert_null(x.failed);
		assert_int_equal(explore_state_save(&x.state, path, &e), 0);
		is_stopped = x.is_stopped;
		s->singles = x.singles;
		s->pairs = explorer_pairs(&x);
		s->complete_depth = explorer_complete_depth(&x);
		if (s->complete_depth > 0)
			assert_true((int64_t)json_object_size(schedules_run) >= s->singles +
				(s->complete_depth > 1 ? s->pairs : 0));
		explorer_done(&x);
	}
	free(path);
	locked_folder_close(&folder);
}

static void assert_schedules(const char *const *expected, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!json_object_get(schedules_run, expected[i]))
			fail_msg("%s did not run", expected[i]);
	assert_int_equal(json_object_size(schedules_run), n);
}

#define PING ":n1:n2:ping:0.1"
#define PONG(round) ":n2:n1:pong:" #round ".1"
#define EACH_FAULT(before, message) before ",lose" message, before ",hold" message, before ",repeat" message

/* A lost ping has no pong. A held one has its pong two rounds later, and a repeated one has two. */
static void every_pair_runs_once_across_commands(void **)
{
	static const char *const expected[] = {
		EACH_FAULT("storm", PING), EACH_FAULT("storm", PONG(0)), EACH_FAULT("storm,hold" PING, PONG(2)),
		EACH_FAULT("storm,repeat" PING, PONG(0)), EACH_FAULT("storm,repeat" PING, PONG(2)),
	};
	struct tiny_search s = { .runs_per_command = 4 };
	explore_row((struct test){ ROW(MESSAGE_FAULTS), .play = play_storm }, 2, &s);
	assert_schedules(expected, ARRAY_LEN(expected));
	assert_int_equal(s.singles, 6);
	assert_int_equal(s.pairs, 9);
	assert_int_equal(s.complete_depth, 2);
}

static void a_squall_spares_the_first_node(void **)
{
	static const char *const expected[] = { "storm,crash:n2:ping:0.1", "storm,restart:n2:ping:0.1" };
	struct tiny_search s = { .runs_per_command = INT32_MAX };
	explore_row((struct test){ ROW(SWARM_CRASH), .play = play_squall }, 1, &s);
	assert_schedules(expected, ARRAY_LEN(expected));
	assert_int_equal(s.complete_depth, 1);
}

static void fifo_links_get_no_old_copies(void **)
{
	static const char *const expected[] = { "storm,hold" PING, "storm,hold" PONG(0) };
	struct tiny_search s = { .runs_per_command = INT32_MAX };
	explore_row((struct test){ ROW(SWARM_DELAY | SWARM_DUPLICATE), .play = play_storm,
		.network = { .mean_ns = NS_PER_MS, .in_order = true } }, 1, &s);
	assert_schedules(expected, ARRAY_LEN(expected));
}

static void schedules_are_validated(void **)
{
	static const struct test variants[] = { { .nodes = 5 }, { 0 } }, explored[] = { { .nodes = 7 }, { 0 } };
	static const struct test tests[] = { { .id = "one", .nodes = 1 },
		{ STORMS, .nodes = 3, .swarm = { .variants = variants, .explored = explored } }, { 0 } };
	static const char *const invalid[] = { "", "one", "storm.0", "storm.3", "storm,", "storm,lose", "storm,lose:",
		"storm,burn:n1:a:0.1", "storm,lose:n1:a:0.1", "storm,crash:n1:n2:a:0.1", "storm,crash:n1:a:0",
		"storm,crash:n1::0.1", "storm,crash:n1:a:0.1x", "storm,crash:n1:\033:0.1" };
	const struct lab lab = { .id = "tiny", .tests = tests };
	struct fault_schedule s;
	struct err e;
	assert_int_equal(fault_schedule_parse(&s, &lab, "storm.2,hold:n1:lin-kv:cas:1.12,crash:n1:timer:4.1", &e), 0);
	assert_ptr_equal(s.workload.row, explored);
	assert_int_equal(s.faults, 2);
	assert_string_equal(s.fault[0].point, "n1:lin-kv:cas:1.12");
	assert_int_equal(s.fault[1].kind, SCHEDULE_CRASH);
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		if (fault_schedule_parse(&s, &lab, invalid[i], &e) == 0)
			fail_msg("\"%s\" was accepted", invalid[i]);
}

static struct fault_point last_point(struct fault_points *f, struct trace *t, struct event e)
{
	struct fault_point points[2];
	int n = fault_points_see(f, trace_at(t, trace_append(t, &e)), points);
	assert_true(n > 0);
	return points[n - 1];
}

static void an_entry_outranks_heartbeats_of_the_same_type(void **)
{
	struct arena arena;
	struct lanes lanes;
	struct fault_point point;
	arena_init(&arena);
	lanes_init(&lanes, 2, 1);
	struct trace *t = trace_new(&arena, &lanes);
	struct fault_points *f = fault_points_new(&arena, t, 0, 100);
	struct event send = { .kind = EVENT_SEND, .dst = 1, .type = trace_type(t, SLICE("append, $(x)")),
		.text = SLICE("{}") };
	for (uint32_t beat = 0; beat < 3; beat++) {
		send.t_ns = 60 * (int64_t)beat;
		send.msg++;
		send.cause = last_point(f, t, (struct event){ .kind = EVENT_TIMER, .t_ns = send.t_ns }).event->seq;
		point = last_point(f, t, send);
		assert_int_equal(point.rank, beat);
	}
	assert_string_equal(point.name, "n1:n2:append____x_:1.1");
	send.t_ns++;
	send.cause = last_point(f, t, (struct event){ .kind = EVENT_CALL, .t_ns = send.t_ns, .msg = ++send.msg,
		.src = (int16_t)lane_client(&lanes, 1), .type = trace_type(t, SLICE("write")),
		.text = SLICE("{}") }).event->seq;
	send.msg++;
	point = last_point(f, t, send);
	assert_int_equal(point.rank, 0);
	assert_string_equal(point.name, "n1:n2:append____x_:1.2");
	trace_free(t);
	arena_done(&arena);
}

static int count_requests(const struct workload *plan)
{
	int n = 0;
	for (int client = 0; client < plan->clients; client++)
		for (int64_t request = 0; short_workload_due_ns(plan, client, request) >= 0; request++, n++)
			assert_in_range(short_workload_due_ns(plan, client, request), 300 * NS_PER_MS, 1201 * NS_PER_MS);
	return n;
}

static void a_short_workload_has_up_to_twelve_requests(void **)
{
	assert_int_equal(count_requests(&(struct workload){ .clients = 12, .rate = 300, .duration_ms = 1500 }), 12);
	assert_int_equal(count_requests(&(struct workload){ .clients = 3, .rate = 6, .duration_ms = 1500 }), 4);
	assert_int_equal(count_requests(&(struct workload){ .clients = 1, .duration_ms = 1500 }), 4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_pair_runs_once_across_commands), cmocka_unit_test(a_squall_spares_the_first_node),
		cmocka_unit_test(fifo_links_get_no_old_copies), cmocka_unit_test(schedules_are_validated),
		cmocka_unit_test(an_entry_outranks_heartbeats_of_the_same_type),
		cmocka_unit_test(a_short_workload_has_up_to_twelve_requests),
	};
	signal(SIGPIPE, SIG_IGN);
	schedules_run = json_object();
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	json_decref(schedules_run);
	return failed;
}

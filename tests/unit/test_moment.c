/* Moments: what events make of nodes and links. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "trace/reachability.h"

struct told {
	struct lanes lanes;
	struct moment now;
};

static void tell(struct told *t, int kind, int node, const char *text)
{
	struct event e = { .seq = t->now.seq + 1, .kind = (uint8_t)kind, .src = (int16_t)node, .dst = (int16_t)node,
		.text = slice_of(text) };
	moment_apply(&t->now, &t->lanes, &e);
}

static void fault(struct told *t, const char *text)
{
	tell(t, EVENT_FAULT, LANE_NONE, text);
}

static void a_node_lives_and_ends(void **state)
{
	(void)state;
	struct told t = { 0 };
	const struct node_moment *n = &t.now.node[1];
	lanes_init(&t.lanes, 3, 1);
	assert_int_equal(n->life, LIFE_DOWN);
	tell(&t, EVENT_START, 1, "started");
	assert_int_equal(n->life, LIFE_UP);
	assert_false(n->ready);
	tell(&t, EVENT_READY, 1, "");
	tell(&t, EVENT_STATE, 1, "{\"type\":\"state\",\"role\":\"leader\"}");
	assert_true(n->ready);
	assert_int_equal(n->report, 3);
	tell(&t, EVENT_PAUSE, 1, "");
	assert_int_equal(n->life, LIFE_PAUSED);
	tell(&t, EVENT_RESUME, 1, "");
	tell(&t, EVENT_KILL, 1, "");
	assert_int_equal(n->life, LIFE_UP);
	assert_true(n->killed);
	tell(&t, EVENT_EXIT, 1, "was killed by the lab");
	assert_int_equal(n->life, LIFE_DOWN);
	assert_int_equal(n->report, 0);
	assert_false(n->ready || n->killed);
	assert_int_equal(t.now.node[0].life, LIFE_DOWN);
}

static void links_are_whole_when_all_is_undone(void **state)
{
	(void)state;
	/* Each pair: a fault, and what undoes it; in parts too. */
	static const char *const cases[][3] = {
		{ "cut n1,n2 > n3", "uncut n1 > n3", "uncut n2 > n3" }, { "cut n1 | n2,n3", "uncut * > *", NULL },
		{ "loss n1 > * 30%", "loss * > * 0%", NULL }, { "duplicate n1 > * 30%", "duplicate n1 > * 0%", NULL },
		{ "reorder n1 > * 30%", "heal", NULL }, { "latency n1 > n2 mean 80ms", "heal", NULL },
	};
	struct told t = { 0 };
	lanes_init(&t.lanes, 3, 1);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_true(moment_links_are_whole(&t.now));
		fault(&t, cases[i][0]);
		assert_false(moment_links_are_whole(&t.now));
		fault(&t, cases[i][1]);
		assert_int_equal(moment_links_are_whole(&t.now), !cases[i][2]);
		if (cases[i][2])
			fault(&t, cases[i][2]);
	}
	assert_true(moment_links_are_whole(&t.now));
}

static void links_have_a_direction(void **state)
{
	(void)state;
	struct told t = { 0 };
	lanes_init(&t.lanes, 3, 1);
	fault(&t, "cut n1 > n2,n3");
	fault(&t, "latency n3 > n1 mean 80ms");
	fault(&t, "no such fault");
	assert_true(moment_link(&t.now, FAULT_CUT, 0, 1));
	assert_false(moment_link(&t.now, FAULT_CUT, 1, 0));
	assert_int_equal(moment_slow(&t.now, 0), lane_bit(2));
	assert_int_equal(moment_slow(&t.now, 2), 0);
}

static void late_passes_by_itself(void **state)
{
	(void)state;
	struct told t = { 0 };
	lanes_init(&t.lanes, 3, 1);
	fault(&t, "late n1,n3 > n2 1s or 2 reports of n2");
	assert_int_equal(moment_late(&t.now, 1), 5);
	assert_int_equal(moment_slow(&t.now, 1), 5);
	assert_int_equal(moment_slow(&t.now, 0), 0);
	assert_true(moment_links_are_whole(&t.now));
	tell(&t, EVENT_STATE, 1, "{}");
	tell(&t, EVENT_STATE, 0, "{}");
	assert_int_equal(moment_late(&t.now, 1), 5);
	tell(&t, EVENT_STATE, 1, "{}");
	assert_int_equal(moment_late(&t.now, 1), 0);
	fault(&t, "late n1 > n2 1s");
	t.now.t_ns = NS_PER_S - 1;
	assert_int_equal(moment_late(&t.now, 1), 1);
	t.now.t_ns = NS_PER_S;
	assert_int_equal(moment_late(&t.now, 1), 0);
}

static void a_report_in_words(void **state)
{
	(void)state;
	struct buf role = BUF_EMPTY, rest = BUF_EMPTY;
	assert_true(report_print(SLICE("{\"type\":\"state\",\"role\":\"leader\",\"term\":3,\"log\":[1,2]}"), &role, &rest));
	assert_string_equal(buf_cstr(&role), "leader");
	assert_string_equal(buf_cstr(&rest), "term=3 log=[1,2]");
	assert_false(report_print(SLICE("[1]"), &role, &rest));
	assert_false(report_print(SLICE_NONE, &role, &rest));
	buf_done(&role);
	buf_done(&rest);
}

/* `lives` has a letter for each of five nodes: u is up, d down, p paused. */
static const struct { const char *faults[3], *lives, *shown; } networks[] = {
	{ { "cut n1,n3 | rest" }, "uuuuu", "partition n1 n3 | n2 n4 n5; 2 of 5: no majority; 3 of 5: a majority" },
	{ { "cut n1,n3 | rest" }, "uduuu",
	  "partition n1 n3 | n2 n4 n5; 2 of 5: no majority; 2 of 5: no majority (1 down)" },
	{ { "cut n1 | rest" }, "ddpuu",
	  "partition n1 | n2 n3 n4 n5; 0 of 5: no majority (1 down); 2 of 5: no majority (1 down, 1 paused)" },
	{ { "cut n3 > *" }, "uuuuu", "one-way cut n3 > n1 n2 n4 n5; 4 of 5: a majority (1 cut off)" },
	{ { "cut n1,n2 | n4,n5" }, "uuuuu", "partial partition n1 n2 | n4 n5; 5 of 5: a majority" },
	{ { "cut n1,n2 | n4,n5" }, "uuduu",
	  "partial partition n1 n2 | n4 n5; 2 of 5: no majority (1 down); 2 of 5: no majority" },
	{ { "cut n1,n2 | rest", "cut * > n5" }, "uuuuu",
	  "partition n1 n2 | n3 n4 n5, one-way cut n3 n4 > n5; 2 of 5: no majority; 2 of 5: no majority (1 cut off)" },
	{ { "loss n1 | rest 100%" }, "uuuuu", "partition n1 | n2 n3 n4 n5; 1 of 5: no majority; 4 of 5: a majority" },
	{ { "loss n1 | rest 100%", "loss * > * 99%" }, "uuuuu", "; 5 of 5: a majority" },
	{ { "loss n1 | rest 100%", "heal" }, "uuuuu", "; 5 of 5: a majority" },
};

static void a_majority_needs_running_nodes_and_two_way_links(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(networks); i++) {
		struct told t = { 0 };
		struct buf b = BUF_EMPTY;
		lanes_init(&t.lanes, 5, 1);
		for (int node = 0; node < 5; node++) {
			char life = networks[i].lives[node];
			tell(&t, life == 'u' ? EVENT_START : life == 'p' ? EVENT_PAUSE : EVENT_EXIT, node, "");
		}
		for (const char *const *text = networks[i].faults; *text; text++)
			fault(&t, *text);
		reachability_print_cuts(&b, &t.now, &t.lanes, 5);
		int side[NODES_MAX], order[NODES_MAX], sides = reachability_sides(&t.now, 5, side, order);
		for (int which = 0; which < sides; which++) {
			buf_str(&b, "; ");
			reachability_print_votes(&b, &t.now, 5, reachability_members(side, 5, which), true);
			reachability_print_absent(&b, &t.now, reachability_members(side, 5, which));
		}
		assert_string_equal(buf_cstr(&b), networks[i].shown);
		buf_done(&b);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_majority_needs_running_nodes_and_two_way_links),
		cmocka_unit_test(a_node_lives_and_ends), cmocka_unit_test(links_are_whole_when_all_is_undone),
		cmocka_unit_test(links_have_a_direction), cmocka_unit_test(late_passes_by_itself),
		cmocka_unit_test(a_report_in_words),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

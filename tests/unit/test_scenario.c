/* Scenario files: what is read, what is refused, and which line an error names. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "judge/play/scenario_test.h"
#include "scenario/run_command.h"

#define V "scenario: 1\n"

struct refusal { const char *text, *error; };

static struct scenario *parse(const char *text)
{
	struct err e = { "" };
	struct scenario *s = scenario_parse("exam/My Test.scenario", slice_of(text), nullptr, &e);
	assert_string_equal(e.text, "");
	assert_non_null(s);
	return s;
}

static void reads_text_as_editors_save_it(void **)
{
	struct scenario *s = parse("\xef\xbb\xbf# comment\r\n\r\nScenario : 1\r\n\tnodes:\t5 # five\r\n"
		"command: 'my node' a\\ b \"c'd\"\r\ncaption: Issue #1 \\\r\n   costs $$5\r\n\tnote: one\rnote: two\n"
		"  kill\tn1\xc2\xa0n5  # both\r\nn2 say text=\"a # b\"\r\ngo 1.5 s\r\nwait follower n1, n2\r\n\x1a");
	assert_string_equal(s->name, "my-test");
	assert_int_equal(s->nodes, 5);
	assert_string_equal(s->command[0], "my node");
	assert_string_equal(s->command[1], "a b");
	assert_string_equal(s->command[2], "c'd");
	assert_null(s->command[3]);
	assert_string_equal(s->steps[0].caption, "Issue #1 costs $$5");
	assert_string_equal(s->steps[0].note, "one two");
	assert_int_equal(s->actions_n, 4);
	assert_string_equal(s->actions[0].text, "kill n1 n5");
	assert_int_equal(s->actions[0].line, 10);
	assert_string_equal(s->actions[1].text, "n2 say text=\"a # b\"");
	assert_int_equal(s->actions[2].ns, 1500 * NS_PER_MS);
	assert_string_equal(s->actions[3].condition.nodes, "n1,n2");
	scenario_free(s);
}

static void need_error(const struct refusal *r, const struct err *e)
{
	if (!strstr(e->text, r->error))
		fail_msg("%s\nexpected \"%s\", got \"%s\"", r->text, r->error, e->text);
}

static void errors_name_the_line(void **)
{
	static const struct refusal cases[] = {
		{ "", "f:1: a scenario file begins with" }, { "\nkill n1", "f:2: a scenario file begins with" },
		{ "scenario: 2\nnew: thing", "f:1: scenario: the file has format version 2" },
		{ V "nodes: 125", "f:2: nodes: expected a whole number" }, { V "nodes 5", "f:2: a colon is missing" },
		{ V "nodes: 3\nnodes: 4", "f:3: nodes is already set in line 2" }, { V "colour: red", "f:2: there is no key" },
		{ V "heal\nnodes: 4", "f:3: nodes is a setting" }, { V "name: ../x", "f:2: name: expected up to" },
		{ V "command: 'x", "f:2: command: a quote" }, { V "node: a\ncommand: b", "f:3: give either" },
		{ V "duration: 5", "f:2: duration: expected a time" }, { V "go 1,5s", "f:2: expected a time" },
		{ V "go 99999999999999999999s", "f:2: 99999999999999999999s is too long" },
		{ V "go 0.5ns", "f:2: 0.5ns is more precise" }, { V "go 1000000001", "f:2: 1000000001 is too long" },
		{ V "duration: 1500us", "f:2: duration: expected a time in whole" },
		{ V "isolate", "f:2: isolate needs a node" }, { V "halves n1,n2", "f:2: halves takes one node (n1 to n3)" },
		{ V "nodes: 2\nbridge", "f:3: bridge needs at least 3" }, { V "ring n1", "f:2: ring: unexpected" },
		{ V "caption: a \\\n b\nkill n4", "f:4: n4 is not a node" }, { V "kil n1", "f:2: \"kil\" is neither" },
		{ V "send n1 {\"a\":1}", "f:2: a request needs" }, { V "step", "f:2: `step` works only" },
		{ V "kill $A", "f:2: $A stands for no node" }, { V "wait leader\ncaption: $D", "f:3: $D stands for no node" },
		{ V "wait new leader", "f:2: this condition needs an earlier" }, { V "wait", "f:2: \"\" is not a condition" },
		{ V "wait sent n1", "f:2: write this condition as in `sent" }, { V "wait flying", "f:2: write this condition" },
		{ V "caption: a\nmessages:", "f:3: expected NAME or" },
		{ V "caption: a\nmessages: a,,b", "f:3: expected NAME or" },
		{ V "caption: a\nmessages: a {b}", "f:3: expected NAME" },
		{ V "caption: a\nmessages: a =", "f:3: expected NAME" },
		{ V "caption: a\nmessages: a = {b", "f:3: write each" },
		{ V "caption: a\nmessages: a = {}", "f:3: write each" },
		{ V "caption: a\nmessages: a = b}", "f:3: write each" },
		{ V "caption: a\ncells: a", "f:3: cells needs an earlier" },
		{ V "expect up n9", "f:2: expected \"all\" or nodes" }, { V "wait applied n1", "f:2: write this condition" },
		{ V "caption: a\nheal\nquestion: b", "f:4: a step has one question" },
		{ V "note: a", "f:2: note belongs to a step" },
		{ V "caption: \x1b[2J", "f:2: the line contains the control character U+001B" },
	};
	for (const struct refusal *r = cases; r < cases + ARRAY_LEN(cases); r++) {
		struct err e = { "" };
		assert_null(scenario_parse("f", slice_of(r->text), nullptr, &e));
		need_error(r, &e);
	}
}

static void times_are_exact(void **)
{
	static const int64_t expected_ns[] = { 200000, 500000, 7000000, 1000000001, 1500, 3, 2000000000 };
	struct scenario *s = parse(V "go 200us\ngo 0.5ms\ngo 7\ngo 1.000000001s\nwait 1.5 us\ngo 3ns\ngo 2.s");
	assert_int_equal(s->actions_n, ARRAY_LEN(expected_ns));
	for (size_t i = 0; i < ARRAY_LEN(expected_ns); i++)
		assert_int_equal(s->actions[i].ns, expected_ns[i]);
	scenario_free(s);
}

static void named_partitions_are_cuts(void **)
{
	static const struct { const char *command, *cuts; } cases[] = {
		{ "isolate n2", "cut n2 > n1,n3,n4,n5;cut n1,n3,n4,n5 > n2;" },
		{ "halves", "cut n1,n2 > n3,n4,n5;cut n3,n4,n5 > n1,n2;" },
		{ "halves n5", "cut n1,n5 > n2,n3,n4;cut n2,n3,n4 > n1,n5;" },
		{ "bridge n3", "cut n4,n5 > n1,n2;cut n1,n2 > n4,n5;" },
		{ "ring", "cut n4,n5 > n1;cut n1,n5 > n2;cut n1,n2 > n3;cut n2,n3 > n4;cut n3,n4 > n5;" },
	};
	struct fault cuts[RUN_FAULTS_MAX];
	struct lanes lanes;
	lanes_init(&lanes, 5, 1);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct buf text = BUF_EMPTY;
		int n = run_fault_parse(&lanes, slice_of(cases[i].command), cuts, NULL);
		for (int k = 0; k < n; k++) {
			fault_print(&text, &lanes, &cuts[k]);
			buf_char(&text, ';');
		}
		assert_string_equal(buf_cstr(&text), cases[i].cuts);
		buf_done(&text);
	}
	lanes_init(&lanes, NODES_MAX, 1);
	assert_int_equal(run_fault_parse(&lanes, SLICE("ring"), cuts, NULL), NODES_MAX);
}

static void tests_demand_only_what_the_lesson_promises(void **)
{
	static const struct refusal cases[] = {
		{ V "kill n1", ":1: a test needs the lab" }, { V "lab: rafts", ":2: there is no lab" },
		{ V "lab: sockets", ":2: the lab sockets has no workload" },
		{ V "lab: raft\nname: storm", ":3: the lab raft already" },
		{ V "lab: broadcast\nkill n2", ":3: the lesson of broadcast does not ask nodes to survive the fault `kill`" },
		{ V "lab: shard\nnodes: 5\nduplicate * > * 1%", ":4: the lesson of shard does not ask" },
		{ V "lab: election\ncut n1 | n2", ":3: the lesson of election does not ask nodes to survive the fault `cut`" },
		{ V "lab: election\nhalves", ":3: the lesson of election does not ask nodes to survive the fault `cut`" },
		{ V "lab: chat\npause *", ":3: the lesson of chat assumes that n1 stays up" },
		{ V "lab: pbft\nnodes: 6", ":3: the lab pbft is specified for 4 or 7 nodes" },
		{ V "lab: raft-kv\nclients: 99", ":3: a correct node" }, { V "lab: swim\nrate: 5", ":3: the workload" },
		{ V "lab: raft\nlatency: 1s", ":3: a test must end on" },
		{ V "lab: raft\nlatency * > * 9s", ":3: latency plus" },
		{ V "lab: raft\nkill n1,n2\nexpect leader", ":4: a test cannot have expectations" },
		{ V "lab: raft\nwait reply", ":3: a test can wait only" },
		{ V "lab: echo\nwait leader", ":3: the nodes of the lab" },
		{ V "lab: raft\nn1 propose command=a\nwait leader", ":4: a test with its own requests cannot have conditions" },
		{ V "lab: exactly-once\npause n1\ngo 30s", ":4: a test of the lab exactly-once can last at most 10 s" },
		{ V "lab: echo\nduration: 1s\ngo 2s", ":4: this line can end at 2 s" },
	};
	for (const struct refusal *r = cases; r < cases + ARRAY_LEN(cases); r++) {
		struct err e = { "" };
		struct test test;
		struct scenario *s = parse(r->text);
		assert_null(scenario_test_make(s, &test, &e));
		need_error(r, &e);
		scenario_free(s);
	}
}

static void a_test_has_the_scenario_s_size_load_and_points(void **)
{
	struct scenario *s = parse(V "lab: echo\nnodes: 7\nclients: 9\nrate: 33\npoints: 4\nruns: 6\nkill *\ngo 2s");
	struct test test;
	assert_string_equal(scenario_test_make(s, &test, &(struct err){ "" })->id, "echo");
	assert_ptr_equal(scenario_of_test(&test), s);
	assert_int_equal(test.nodes, 7);
	assert_int_equal(test.day.clients, 9);
	assert_int_equal((int)test.day.rate, 33);
	assert_int_equal(test.day.ms / 100, 30);
	assert_int_equal(test.day.answered, 0);
	assert_int_equal(test.points, 4);
	assert_int_equal(test.storms, 6);
	scenario_free(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reads_text_as_editors_save_it),
		cmocka_unit_test(errors_name_the_line),
		cmocka_unit_test(times_are_exact),
		cmocka_unit_test(named_partitions_are_cuts),
		cmocka_unit_test(tests_demand_only_what_the_lesson_promises),
		cmocka_unit_test(a_test_has_the_scenario_s_size_load_and_points),
	};
	setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}

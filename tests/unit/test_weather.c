/* Faults by what happens (core/judge/weather.h), on a fabric on which nothing happens but what is told here. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/faults/weather.h"
#include "teller.h"

#include <cmocka.h>

/* Whether something is missed when n2 has got so many notes. */
static bool misses(const char *weather, int notes, bool exact)
{
	struct teller *w = teller_new(3);
	struct play *p = &w->play;
	w->ops.deterministic = exact;
	if (setjmp(p->stop))
		fail_msg("%s: %s", w->result.rule, w->result.seen);
	weather_begin(p, weather);
	for (int i = 0; i < notes; i++) {
		struct event e = { .kind = EVENT_RECV, .src = 0, .dst = 1, .type = trace_type(p->trace, SLICE("note")) };
		p->happened(p, trace_at(p->trace, trace_append(p->trace, &e)));
		play_pump(p, play_now(p));
	}
	bool missed = weather_missed(p) != NULL;
	teller_free(w);
	return missed;
}

/* By the machine's clock a busy machine may bring fewer messages: then some of it is enough. */
static void what_never_came_leaves_no_verdict(void **state)
{
	static const char kills[] = "kill n2 after 2 note; kill n2 after 4 note";
	(void)state;
	assert_true(misses(kills, 1, true));
	assert_true(misses(kills, 2, true));
	assert_false(misses(kills, 4, true));
	assert_true(misses(kills, 1, false));
	assert_false(misses(kills, 2, false));
}

/* Of a link it is the side with fewer nodes whose messages are counted. */
static void what_comes_to_one_node_is_late(void **state)
{
	(void)state;
	assert_false(misses("late nodes > n2 300ms after 2 note", 2, true));
	assert_false(misses("late nodes > n2 note 1s or 2 reports of n2 shuffled for 300ms after 2 note", 2, true));
	assert_true(misses("late nodes > n3 300ms after 2 note", 2, true));
}

/* The fault that a schedule injects at its start, or why it is refused. */
static void assert_begins_with(const char *weather, const char *expected)
{
	struct teller *w = teller_new(3);
	struct play *p = &w->play;
	w->ops.can = FAULT_BITS_ALL;
	if (setjmp(p->stop)) {
		assert_non_null(strstr(w->result.seen, expected));
	} else {
		weather_begin(p, weather);
		assert_true(slice_is(trace_at(p->trace, 1)->text, expected));
	}
	teller_free(w);
}

static void only_a_hold_lasts_for_a_time(void **state)
{
	(void)state;
	assert_begins_with("hold n1 > n2 vote for 300ms", "hold n1 > n2 vote for 300ms");
	assert_begins_with("lose n1 > n2 vote", "lose n1 > n2 vote");
	assert_begins_with("lose n1 > n2 vote for 300ms", "this fault acts on one message");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_never_came_leaves_no_verdict), cmocka_unit_test(what_comes_to_one_node_is_late),
		cmocka_unit_test(only_a_hold_lasts_for_a_time),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

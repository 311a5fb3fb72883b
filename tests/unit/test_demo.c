/* Scenes: whom their words and acts are about. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <cmocka.h>

#include "demos/demo.h"
#include "judge/play/live/scenario_files.h"
#include "scenario/scenario_syntax.h"

struct stage {
	struct lanes lanes;
	struct scenario *scenario;
	struct demo_run run;
	char sent[400]; /* the last line */
	uint64_t told;  /* events so far */
};

static int hear(void *ctx, const char *line)
{
	struct stage *s = ctx;
	snprintf(s->sent, sizeof s->sent, "%s", line);
	return 0;
}

static void see(struct stage *s, int64_t now_ms)
{
	demo_see(&s->run, NULL, 0, now_ms * NS_PER_MS);
}

static void elect(struct stage *s, int node, int64_t term)
{
	struct demo_facts *f = &s->run.facts;
	for (int n = 0; n < s->lanes.nodes; n++)
		f->leads[n] = n == node;
	f->term[node] = term;
}

/* Split brain: n1 leads, and the scene stands at its first gate. */
static void begin(struct stage *s)
{
	*s = (struct stage){ 0 };
	lanes_init(&s->lanes, 5, 1);
	s->scenario = scenario_load(DLAB_TESTS "/../stages/04-consensus/raft/split-brain.scenario", &(struct err){ "" });
	assert_non_null(s->scenario);
	demo_begin(&s->run, s->scenario, hear, s);
	demo_go(&s->run);
	for (int n = 0; n < 5; n++)
		s->run.facts.node[n].life = LIFE_UP;
	elect(s, 0, 1);
	see(s, 10);
	see(s, 200);
	assert_int_equal(s->run.step, 1);
	assert_non_null(strstr(s->run.say, "n1 is the leader"));
}

static void end(struct stage *s)
{
	demo_end(&s->run);
	scenario_free(s->scenario);
}

static void words_follow_who_leads_while_a_class_thinks(void **state)
{
	struct stage s;
	(void)state;
	begin(&s);
	elect(&s, 3, 2);
	see(&s, 9000);
	assert_int_equal(s.run.step, 1);
	assert_non_null(strstr(s.run.say, "n4 is the leader"));
	assert_true(demo_go(&s.run));
	assert_string_equal(s.sent, "send n4 propose command=apple");
	end(&s);
}

static void tell(struct stage *s, int node, const char *show)
{
	board_apply(s->run.facts.board, &s->lanes, &(struct event){ .seq = ++s->told, .kind = EVENT_SHOW, .src = (int16_t)node,
		.dst = (int16_t)node, .text = slice_of(show) });
}

/* The first command is committed, and the network is cut. */
static void begin_cut(struct stage *s)
{
	begin(s);
	demo_go(&s->run);
	s->run.facts.oks = 1;
	for (int n = 0; n < s->lanes.nodes; n++) {
		tell(s, n, "{\"type\":\"show\",\"what\":\"log\",\"at\":1,\"text\":\"apple\"}");
		buf_str(&s->run.facts.applied[n], "\napple\n");
	}
	see(s, 300);
	see(s, 600);
	assert_int_equal(s->run.step, 2);
	demo_go(&s->run);
}

static void a_cut_of_the_scene_keeps_the_names(void **state)
{
	struct stage s;
	(void)state;
	begin_cut(&s);
	assert_string_equal(s.sent, "cut n1,n2 | n3,n4,n5");
	elect(&s, 4, 2);
	s.run.facts.leads[0] = true;
	see(&s, 700);
	see(&s, 1000);
	assert_int_equal(s.run.step, 3);
	see(&s, 9000);
	assert_non_null(strstr(s.run.say, "n1 in the old term, n5 in a new one"));
	end(&s);
}

/* On the smaller side somebody stood too early, and nobody leads there any more. */
static void who_goes_on_without_a_second_leader_speaks_of_the_one_there_is(void **state)
{
	struct stage s;
	(void)state;
	begin_cut(&s);
	elect(&s, 3, 3);
	see(&s, 9000);
	assert_int_equal(s.run.step, 2);
	assert_non_null(strstr(demo_gate(&s.run), "n1 no longer claims to lead"));
	assert_true(demo_go(&s.run));
	assert_non_null(strstr(s.run.say, "Not this time. Normally: Two leaders: n1 in the old term, n4 in a new one"));
	demo_go(&s.run);
	see(&s, 40000); /* no client gets an answer either */
	demo_go(&s.run);
	assert_int_equal(s.run.step, 4);
	demo_go(&s.run);
	see(&s, 40020);
	assert_int_equal(s.run.step, 5); /* the twin's caption */
	demo_go(&s.run);
	s.run.facts.leads[0] = false;
	s.run.facts.follows[0] = true;
	see(&s, 41000);
	see(&s, 42000);
	assert_int_equal(s.run.step, 6); /* what it waited for has come, but not what it speaks of */
	assert_memory_equal(s.run.say, "Normally: n1 saw", 16);
	end(&s);
}

static void see_event(struct stage *s, int kind, int src, int dst, const char *text)
{
	facts_add(&s->run.facts, NULL, &(struct event){ .seq = ++s->told, .kind = (uint8_t)kind, .src = (int16_t)src,
		.dst = (int16_t)dst, .text = slice_of(text) });
}

static void a_presenters_request_is_not_the_scripts(void **state)
{
	struct stage s;
	(void)state;
	begin(&s);
	demo_go(&s.run);
	s.run.facts.has_asides = true;
	int own = lane_client(&s.lanes, 1), other = lane_client(&s.lanes, 2);
	see_event(&s, EVENT_NOTE, LANE_NONE, LANE_NONE, "> send n1 propose command=apple");
	see_event(&s, EVENT_CALL, own, 0, "{}");
	see_event(&s, EVENT_NOTE, LANE_NONE, LANE_NONE, "> send n1 propose command=apple");
	see_event(&s, EVENT_CALL, other, 0, "{}");
	assert_int_equal(s.run.facts.client, own);
	assert_true(s.run.facts.is_aside[other] && !s.run.facts.is_aside[own]);
	end(&s);
}

static bool holds(struct stage *s, const char *text)
{
	struct condition c;
	assert_int_equal(syntax_condition(&s->scenario->arena, slice_of(text), &c, &(struct err){ "" }), 0);
	return facts_satisfy(&s->run.facts, &c, &s->run.variables);
}

static void a_number_in_a_reply_matches_as_a_whole(void **state)
{
	struct stage s;
	(void)state;
	begin(&s);
	assert_true(holds(&s, "silence"));
	s.run.facts.oks = 1;
	buf_str(&s.run.facts.answer, "{\"value\":150}");
	assert_true(holds(&s, "reply \"value\":150"));
	assert_false(holds(&s, "reply \"value\":15"));
	assert_false(holds(&s, "reply 50"));
	assert_true(holds(&s, "not replies 2"));
	s.run.facts.errors = 1;
	assert_false(holds(&s, "reply"));
	assert_true(holds(&s, "error"));
	end(&s);
}

static void words_are_compared_with_the_board(void **state)
{
	struct stage s;
	(void)state;
	begin(&s);
	tell(&s, 0, "{\"type\":\"show\",\"what\":\"value\",\"at\":7,\"text\":\"known\"}");
	tell(&s, 1, "{\"type\":\"show\",\"what\":\"key\",\"at\":\"cart\",\"text\":\"2 3\"}");
	assert_true(holds(&s, "board n1 7"));
	assert_true(holds(&s, "board n2,n3 !7"));
	assert_true(holds(&s, "board n2 cart=2 3"));
	assert_false(holds(&s, "board n1,n2 7"));
	assert_false(holds(&s, "board all !7"));
	assert_false(holds(&s, "board n2 cart=2"));
	tell(&s, 0, "{\"what\":\"graph:g\",\"at\":\"B0\",\"text\":{\"label\":\"map 10\",\"mark\":\"gone\"}}");
	assert_true(holds(&s, "picture B0") && holds(&s, "picture B0 map 10") && holds(&s, "picture B0 gone"));
	assert_false(holds(&s, "picture B") || holds(&s, "picture B0 map 1") || holds(&s, "picture cart"));
	end(&s);
}

static void pass(struct stage *s, struct event e, const char *type)
{
	demo_messages_add(&s->run.facts.messages, &s->lanes, &e, slice_of(type));
}

static void messages_are_sent_and_fly(void **state)
{
	struct stage s;
	(void)state;
	begin(&s);
	struct event vote = { .kind = EVENT_SEND, .src = 0, .dst = 1, .msg = 1, .text = SLICE("{\"round\":12}") };
	assert_true(holds(&s, "not flying vote"));
	pass(&s, vote, "vote");
	assert_true(holds(&s, "flying vote"));
	assert_true(holds(&s, "sent n1 vote \"round\":12"));
	assert_false(holds(&s, "sent n1 vote \"round\":1"));
	assert_false(holds(&s, "flying vote nil"));
	assert_false(holds(&s, "sent n1 vot"));
	assert_false(holds(&s, "sent n1,n2 vote"));
	pass(&s, (struct event){ .kind = EVENT_START, .src = 0 }, "");
	assert_false(holds(&s, "sent n1 vote"));
	assert_true(holds(&s, "flying vote"));
	pass(&s, (struct event){ .kind = EVENT_RECV, .src = 0, .dst = 1, .msg = 1 }, "vote");
	assert_false(holds(&s, "flying vote"));
	for (vote.msg = 2; vote.msg < 40; vote.msg++) {
		vote.src = (int16_t)(2 + vote.msg % 2);
		pass(&s, vote, "vote");
		pass(&s, (struct event){ .kind = EVENT_DROP, .why = vote.src == 2 ? DROP_CUT : DROP_WITHHELD, .src = vote.src,
			.msg = vote.msg }, "vote");
	}
	assert_true(holds(&s, "sent n3 vote"));
	assert_false(holds(&s, "sent n4 vote"));
	vote.dst = (int16_t)lane_service(&s.lanes, 0);
	pass(&s, vote, "vote");
	assert_true(holds(&s, "sent n4 vote"));
	assert_false(holds(&s, "flying vote"));
	end(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(words_follow_who_leads_while_a_class_thinks),
		cmocka_unit_test(a_cut_of_the_scene_keeps_the_names),
		cmocka_unit_test(who_goes_on_without_a_second_leader_speaks_of_the_one_there_is),
		cmocka_unit_test(a_presenters_request_is_not_the_scripts),
		cmocka_unit_test(a_number_in_a_reply_matches_as_a_whole),
		cmocka_unit_test(words_are_compared_with_the_board),
		cmocka_unit_test(messages_are_sent_and_fly),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

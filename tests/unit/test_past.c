/* What could be known where (core/judge/past.h): small traces by hand. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/past.h"
#include "teller.h"

#include <cmocka.h>

static uint64_t happen(struct teller *w, int kind, int src, int dst, uint64_t msg, int64_t in_reply_to,
	const char *text)
{
	struct event e = { .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst, .msg = msg, .arg = in_reply_to,
		.text = slice_of(text), .t_ns = w->t_ns };
	return trace_append(w->play.trace, &e);
}

static uint64_t message(struct teller *w, int src, int dst, uint64_t msg)
{
	happen(w, EVENT_SEND, src, dst, msg, -1, "{\"type\":\"news\"}");
	return happen(w, EVENT_RECV, src, dst, msg, -1, "");
}

static struct teller *begin(bool exact)
{
	struct teller *w = teller_new(3);
	w->ops.deterministic = exact;
	return w;
}

static void word_travels_in_messages(void **state)
{
	(void)state;
	struct teller *w = begin(true);
	struct play *p = &w->play;
	int client = lane_client(&p->lanes, 1);
	uint64_t given = happen(w, EVENT_CALL, client, 0, 1, -1, "{\"type\":\"write\"}");
	uint64_t before = happen(w, EVENT_STATE, 2, 2, 0, 0, "");
	assert_true(was_known(p, given, given, PAST_POSSIBLE));
	assert_false(was_known(p, given, before, PAST_POSSIBLE));
	message(w, 0, 1, 2);
	uint64_t by = message(w, 1, 2, 3);
	uint64_t after = happen(w, EVENT_STATE, 2, 2, 0, 0, "");
	assert_true(was_known(p, given, after, PAST_POSSIBLE));
	assert_false(was_known(p, given, before, PAST_POSSIBLE));
	assert_false(was_known(p, after, given, PAST_POSSIBLE));
	assert_int_equal(heard_at(p, given, after, PAST_POSSIBLE), by);
	teller_free(w);
}

/* The client tells n2 what it knows of n1; and a message that left n1 before the news does not bring it. */
static void clients_and_old_messages_bring_nothing(void **state)
{
	(void)state;
	struct teller *w = begin(true);
	struct play *p = &w->play;
	int client = lane_client(&p->lanes, 1);
	happen(w, EVENT_SEND, 0, 1, 1, -1, "{\"type\":\"news\"}");
	uint64_t given = happen(w, EVENT_CALL, client, 0, 2, -1, "{\"type\":\"write\"}");
	happen(w, EVENT_REPLY, 0, client, 3, 1, "{\"type\":\"write_ok\",\"in_reply_to\":1}");
	happen(w, EVENT_CALL, client, 1, 4, -1, "{\"type\":\"read\"}");
	happen(w, EVENT_RECV, 0, 1, 1, -1, "");
	uint64_t shown = happen(w, EVENT_REPLY, 1, client, 5, 2, "{\"type\":\"read_ok\",\"in_reply_to\":2}");
	assert_false(was_known(p, given, shown, PAST_POSSIBLE));
	assert_int_equal(heard_at(p, given, shown, PAST_POSSIBLE), 0);
	teller_free(w);
}

/* A service passes on what it was told. */
static void services_bring_word(void **state)
{
	(void)state;
	struct teller *w = begin(true);
	struct play *p = &w->play;
	uint64_t given = happen(w, EVENT_CALL, lane_client(&p->lanes, 1), 0, 1, -1, "{\"type\":\"write\"}");
	message(w, 0, lane_service(&p->lanes, SERVICE_LIN_KV), 2);
	message(w, lane_service(&p->lanes, SERVICE_LIN_KV), 2, 3);
	assert_true(was_known(p, given, happen(w, EVENT_STATE, 2, 2, 0, 0, ""), PAST_POSSIBLE));
	teller_free(w);
}

/* By the machine's clock a message may lie unread; the answer to a later request proves that it was read. */
static void unread_is_not_proven(void **state)
{
	(void)state;
	struct teller *w = begin(false);
	struct play *p = &w->play;
	int client = lane_client(&p->lanes, 1);
	uint64_t asked = happen(w, EVENT_CALL, client, 1, 1, -1, "{\"type\":\"event\",\"msg_id\":7}");
	uint64_t sent = happen(w, EVENT_SEND, 0, 1, 2, -1, "{\"type\":\"news\"}");
	happen(w, EVENT_RECV, 0, 1, 2, -1, "");
	uint64_t early = happen(w, EVENT_REPLY, 1, client, 3, 7, "{\"type\":\"event_ok\",\"in_reply_to\":7}");
	assert_true(was_known(p, sent, early, PAST_POSSIBLE));
	assert_false(was_known(p, sent, early, PAST_PROVEN));
	assert_true(was_known(p, asked, early, PAST_PROVEN));
	happen(w, EVENT_CALL, client, 1, 4, -1, "{\"type\":\"event\",\"msg_id\":8}");
	uint64_t late = happen(w, EVENT_REPLY, 1, client, 5, 8, "{\"type\":\"event_ok\",\"in_reply_to\":8}");
	assert_true(was_known(p, sent, late, PAST_PROVEN));
	teller_free(w);
}

/* A message had arrived, and the node was killed before it read it: its next life knows nothing of it. */
static void the_dead_read_no_more(void **state)
{
	(void)state;
	struct teller *w = begin(false);
	struct play *p = &w->play;
	int client = lane_client(&p->lanes, 1);
	uint64_t sent = happen(w, EVENT_SEND, 0, 1, 1, -1, "{\"type\":\"news\"}");
	happen(w, EVENT_RECV, 0, 1, 1, -1, "");
	happen(w, EVENT_KILL, 1, 1, 0, 0, "");
	happen(w, EVENT_START, 1, 1, 0, 0, "");
	happen(w, EVENT_CALL, client, 1, 2, -1, "{\"type\":\"event\",\"msg_id\":7}");
	uint64_t late = happen(w, EVENT_REPLY, 1, client, 3, 7, "{\"type\":\"event_ok\",\"in_reply_to\":7}");
	assert_false(was_known(p, sent, late, PAST_PROVEN));
	assert_true(was_known(p, sent, late, PAST_POSSIBLE));
	teller_free(w);
}

/* n1's request came twice, and n2 answered twice: n1's SDK drops the second answer. */
static void a_second_answer_proves_nothing(void **state)
{
	(void)state;
	struct teller *w = begin(true);
	struct play *p = &w->play;
	uint64_t sent[2];
	happen(w, EVENT_SEND, 0, 1, 9, -1, "{\"type\":\"note\",\"msg_id\":7}");
	for (uint64_t i = 0; i < 2; i++) {
		sent[i] = happen(w, EVENT_SEND, 1, 0, 1 + i, 7, "{\"type\":\"note_ok\",\"in_reply_to\":7}");
		happen(w, EVENT_RECV, 1, 0, 1 + i, 7, "");
	}
	uint64_t after = happen(w, EVENT_STATE, 0, 0, 0, 0, "");
	assert_true(was_known(p, sent[0], after, PAST_PROVEN));
	assert_false(was_known(p, sent[1], after, PAST_PROVEN));
	assert_true(was_known(p, sent[1], after, PAST_POSSIBLE));
	teller_free(w);
}

/* n1 asks, and n2 answers when n1 has given the request up: by a timer, or because it was killed meanwhile. */
static void an_answer_that_nobody_waits_for_proves_nothing(void **state)
{
	static const int kinds[] = { EVENT_TIMER, EVENT_START };
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		struct teller *w = begin(true);
		struct play *p = &w->play;
		happen(w, EVENT_SEND, 0, 1, 1, -1, "{\"type\":\"note\",\"msg_id\":7}");
		uint64_t sent = happen(w, EVENT_SEND, 1, 0, 2, 7, "{\"type\":\"note_ok\",\"in_reply_to\":7}");
		happen(w, kinds[i], 0, 0, 0, 0, "");
		happen(w, EVENT_RECV, 1, 0, 2, 7, "");
		uint64_t after = happen(w, EVENT_STATE, 0, 0, 0, 0, "");
		assert_false(was_known(p, sent, after, PAST_PROVEN));
		assert_true(was_known(p, sent, after, PAST_POSSIBLE));
		teller_free(w);
	}
}

/* A request comes twice, and news between. By the machine's clock, its first answer may be older than the news. */
static void an_answer_is_to_the_first_copy(void **state)
{
	(void)state;
	struct teller *w = begin(false);
	struct play *p = &w->play;
	happen(w, EVENT_SEND, 2, 1, 1, -1, "{\"type\":\"ask\",\"msg_id\":7}");
	happen(w, EVENT_RECV, 2, 1, 1, -1, "");
	uint64_t news = message(w, 0, 1, 2);
	happen(w, EVENT_RECV, 2, 1, 1, -1, "");
	uint64_t answer = happen(w, EVENT_SEND, 1, 2, 3, 7, "{\"type\":\"ask_ok\",\"in_reply_to\":7}");
	assert_false(was_known(p, news - 1, answer, PAST_PROVEN));
	teller_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(word_travels_in_messages),
		cmocka_unit_test(clients_and_old_messages_bring_nothing),
		cmocka_unit_test(services_bring_word),
		cmocka_unit_test(unread_is_not_proven),
		cmocka_unit_test(the_dead_read_no_more),
		cmocka_unit_test(a_second_answer_proves_nothing),
		cmocka_unit_test(an_answer_that_nobody_waits_for_proves_nothing),
		cmocka_unit_test(an_answer_is_to_the_first_copy),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

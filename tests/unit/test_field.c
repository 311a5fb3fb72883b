/* Reading a message: its fields, whatever their spelling, and the request that it answers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/lab/claims.h"
#include "judge/lab/need_field.h"
#include "teller.h"

#include <cmocka.h>

enum { N1, N2, N3 };

static void test_whole_numbers_have_many_spellings(void **)
{
	static const struct { const char *text; int64_t value; } whole[] = {
		{ "5", 5 }, { "5.0", 5 }, { "50e-1", 5 }, { "0.5E1", 5 }, { "-5.000", -5 }, { "-0.0", 0 },
			{ "0e999999999999", 0 },
		{ "1.7672256E12", 1767225600000 }, { "9223372036854775807", INT64_MAX }, { "-9223372036854775808", INT64_MIN },
		{ "9223372036854775807.0", INT64_MAX },
	};
	static const char *const others[] = { "", "-", "5.", ".5", "5.5", "5e", "5e-1", "1e19", "1e999999999999", "5x",
		"\"5\"",
		"9223372036854775808", "-9223372036854775809", "5.0000000000000000000001", " 5" };
	int64_t value = 0;
	for (size_t i = 0; i < ARRAY_LEN(whole); i++) {
		assert_true(slice_int(slice_of(whole[i].text), &value));
		assert_int_equal(value, whole[i].value);
	}
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_false(slice_int(slice_of(others[i]), &value));
}

static void test_a_field_is_read_absent_or_unreadable(void **)
{
	struct slice body = SLICE("{ \"t\\u0065rm\" : 3.0, \"hash\":18446744073709551615, "
		"\"vote\":null, \"key\":\"a\\u003d\\/\" }");
	int64_t value = -1;
	assert_int_equal(field_int(body, "vote", &value), FIELD_ABSENT);
	assert_int_equal(field_int(body, "index", &value), FIELD_ABSENT);
	assert_int_equal(field_int(body, "hash", &value), FIELD_UNREADABLE);
	assert_int_equal(field_int(body, "key", &value), FIELD_UNREADABLE);
	assert_int_equal(value, -1);
	assert_int_equal(field_int(body, "term", &value), FIELD_READ);
	assert_int_equal(value, 3);
	assert_true(field_is(body, "key", "a=/"));
	assert_false(field_is(body, "term", "3.0"));
	assert_true(fields_same(body, SLICE("{\"key\":\"a=/\",\"term\":3}"), "term vote key"));
	assert_false(fields_same(body, SLICE("{\"key\":\"a=/\",\"term\":3}"), "term hash"));
}

static void test_a_document_survives_any_number(void **)
{
	json_t *doc = field_document(SLICE(" {\"a\":[1.0,2.5,{\"\\u003c\":\"\\u00e9\"}],"
		"\"b\":9223372036854775808,\"c\":-1e999,"
		"\"d\":1767225600000000001,\"\":\"\"}\r\n"));
	const json_t *list = json_get(doc, "a");
	assert_true(json_is_integer(json_array_get(list, 0)) && json_is_real(json_array_get(list, 1)));
	assert_string_equal(json_get_string(json_array_get(list, 2), "<", ""), "\xc3\xa9");
	assert_int_equal(json_get_int(doc, "b", -1), -1);
	assert_true(json_real_value(json_get(doc, "c")) < 0);
	assert_int_equal(json_get_int(doc, "d", -1), 1767225600000000001);
	json_decref(doc);
	assert_null(field_document(SLICE("{\"a\":1.0")));
}

/* --- requests and replies --- */

static const struct event *sent(struct teller *w, int from, int to, const char *body)
{
	struct envelope read;
	assert_int_equal(envelope_read_body(&read, slice_of(body), NULL), -1);
	return trace_at(w->play.trace, trace_append(w->play.trace,
		&(struct event){ .kind = EVENT_SEND, .src = (int16_t)from,
		.dst = (int16_t)to, .msg = ++w->messages, .text = slice_of(body), .type =
			trace_type(w->play.trace, read.type) }));
}

static const struct event *arrived(struct teller *w, const struct event *e)
{
	return trace_at(w->play.trace, trace_append(w->play.trace,
		&(struct event){ .kind = EVENT_RECV, .src = e->src, .dst = e->dst, .msg = e->msg, .type = e->type }));
}

static void test_any_id_links_a_reply(void **)
{
	static const char *const ids[][2] = { { "0", "0" }, { "-1", "-1" }, { "7", "7.0" }, { "\"a=\"", "\"a\\u003d\"" },
		{ "1767225600000000001", "1767225600000000001" }, { "18446744073709551615", "18446744073709551615" } };
	struct teller *w = teller_new(3);
	const struct trace *t = w->play.trace;
	for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
		const char *answer = play_text(&w->play, "{\"msg_id\":99,\"in_reply_to\":%s}", ids[i][1]);
		assert_null(trace_request(t, sent(w, N2, N1, answer)));
		const struct event *request = sent(w, N1, N2, play_text(&w->play, "{\"msg_id\":%s}", ids[i][0]));
		assert_true(trace_is_request(t, arrived(w, request)));
		assert_null(trace_request(t, sent(w, N2, N3, answer)));
		const struct event *reply = sent(w, N2, N1, answer);
		assert_ptr_equal(trace_request(t, arrived(w, reply)), request);
		assert_ptr_equal(trace_reply(t, request), reply);
		assert_false(trace_is_request(t, reply));
	}
	teller_free(w);
}

static void test_a_reply_answers_the_copy_that_arrived(void **)
{
	struct teller *w = teller_new(3);
	const struct trace *t = w->play.trace;
	const struct event *first = sent(w, N1, N2, "{\"msg_id\":1}"), *other = sent(w, N1, N3, "{\"msg_id\":1}");
	const struct event *again = sent(w, N1, N2, "{\"msg_id\":1}");
	arrived(w, first);
	for (int id = 2; id < 2000; id++)
		sent(w, N1, N2, play_text(&w->play, "{\"msg_id\":%d}", id));
	const struct event *reply = sent(w, N2, N1, "{\"in_reply_to\":1}");
	assert_ptr_equal(trace_request(t, reply), first);
	assert_true(trace_answers(t, reply, again));
	assert_false(trace_answers(t, reply, other));
	assert_int_equal(trace_request_id(t, sent(w, N3, N1, "{\"in_reply_to\":1500}")), 1500);
	teller_free(w);
}

static void test_unset_ids_make_no_replies(void **)
{
	struct teller *w = teller_new(3);
	const struct trace *t = w->play.trace;
	sent(w, N1, N2, "{\"type\":\"note\",\"time\":1,\"msg_id\":0,\"in_reply_to\":0}");
	assert_null(trace_request(t, sent(w, N2, N1, "{\"type\":\"note\",\"time\":2,\"msg_id\":0,\"in_reply_to\":0}")));
	assert_false(trace_is_request(t, sent(w, N1, N2, "{\"type\":\"note\",\"time\":3,\"msg_id\":0,\"in_reply_to\":0}")));
	assert_null(trace_request(t, sent(w, N2, N1, "{\"type\":\"note_ok\",\"msg_id\":0,\"in_reply_to\":0}")));
	const struct event *from_zero = sent(w, N3, N1, "{\"type\":\"vote\",\"msg_id\":0,\"in_reply_to\":0}");
	assert_ptr_equal(trace_request(t, sent(w, N1, N3, "{\"type\":\"vote_ok\",\"msg_id\":0,\"in_reply_to\":0}")),
		from_zero);
	teller_free(w);
}

/* --- fields that cannot be read --- */

static void test_an_unreadable_field_is_named(void **)
{
	struct teller *w = teller_new(3);
	const struct event *vote = sent(w, N2, N1, "{\"type\":\"vote\",\"term\":\"3\"}");
	int64_t term;
	w->spec.test = &w->test;
	w->lab.rules = LESSON_RULES(RULE(4, PROPERTY_MESSAGE_FORMAT), RULE_IN("test", 9, PROPERTY_MESSAGE_FORMAT),
		RULE_IN("other", 2, PROPERTY_MESSAGE_FORMAT));
	assert_false(have_int_field(&w->play, vote, "term", &term, "the votes"));
	assert_string_equal(json_get_string(json_array_get(json_get(w->result.phase_log, "skipped"), 0), "why", ""),
		"`vote` lacks an integer in the field `term`");
	if (!setjmp(w->play.stop))
		need_int_field(&w->play, arrived(w, vote), "term");
	assert_int_equal(w->result.verdict, VERDICT_FAIL);
	assert_string_equal(w->result.seen, "n2 sent vote at 0.000 s, with \"term\":\"3\"");
	assert_int_equal(w->play.failure->data.lesson_rule, 9);
	assert_int_equal(w->play.failure->data.claims[0].node, N2);
	teller_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_whole_numbers_have_many_spellings),
		cmocka_unit_test(test_a_field_is_read_absent_or_unreadable),
		cmocka_unit_test(test_a_document_survives_any_number),
		cmocka_unit_test(test_any_id_links_a_reply),
		cmocka_unit_test(test_a_reply_answers_the_copy_that_arrived),
		cmocka_unit_test(test_unset_ids_make_no_replies),
		cmocka_unit_test(test_an_unreadable_field_is_named),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

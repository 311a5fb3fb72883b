/* Mutated messages (core/judge/search/mutation.c): what each kind changes, and whose signatures stay valid. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/search/message_mutator.h"

#include <cmocka.h>

enum { N1, SEEDS = 50 };

#define SIG_A "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
#define SIG_B "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"
#define VOTE(view, value, by, sig) \
	"{\"type\":\"vote\",\"view\":" #view ",\"value\":\"" value "\",\"by\":\"" by "\",\"sig\":\"" sig "\"}"
#define PROPOSAL(view, parent, qc_view) \
	"{\"type\":\"proposal\",\"view\":" #view ",\"value\":\"x\",\"parent\":\"" parent "\",\"qc\":{\"view\":" #qc_view \
	",\"value\":\"x\",\"sigs\":{\"n2\":\"" SIG_A "\"}},\"by\":\"n1\",\"sig\":\"" SIG_B "\"}"
#define BATCH "{\"type\":\"gossip\",\"view\":3,\"all\":[" VOTE(3, "x", "n2", SIG_A) "," VOTE(3, "x", "n3", SIG_B) "]}"

static const struct byzantine_format format = {
	.round = { "view" }, .numbers = BYZANTINE_LIST("view"), .value = "value", .values = BYZANTINE_LIST("nil"),
	.author = "by", .certificates = BYZANTINE_LIST("qc parent"),
};

static struct traitors keys(void)
{
	return (struct traitors){ .signs = "type view value",
		.config = SLICE("{\"keys\":{\"n1\":\"oak\",\"n2\":\"elm\",\"n3\":\"fir\"}}") };
}

/* n1 mutates the message, having seen `earlier`, which may be NULL. Owned; NULL if the kind does not apply. */
static json_t *mutated(enum alteration kind, const char *message, const char *earlier, uint64_t seed)
{
	struct slice seen = slice_of(earlier);
	bool is_batch = earlier && strstr(earlier, "gossip");
	struct knowledge known = { .messages = &seen, .messages_n = earlier != NULL, .batches = &seen,
		.batches_n = is_batch };
	struct traitors t = keys();
	struct lanes lanes;
	struct mutation m = { .format = &format, .keys = &t, .lanes = &lanes, .known = &known, .node = N1 };
	struct buf body = BUF_EMPTY, what = BUF_EMPTY;
	struct err e;
	lanes_init(&lanes, 3, 1);
	rng_seed(&m.rng, seed);
	json_t *doc = mutate(&m, kind, slice_of(message), &body, &what) ? json_read(buf_as_slice(&body), &e) : NULL;
	assert_true(!doc || what.n > 0);
	buf_done(&body);
	buf_done(&what);
	return doc;
}

static bool is_signed_by(const json_t *doc, const char *name)
{
	struct traitors t = keys();
	struct buf body = BUF_EMPTY, text = BUF_EMPTY;
	char digits[SIGNATURE_DIGITS + 1];
	json_print(&body, doc);
	signature_of(&t, name, buf_as_slice(&body), &text, digits);
	buf_done(&body);
	buf_done(&text);
	return strcmp(digits, json_get_string(doc, "sig", "")) == 0;
}

static void a_number_changes_by_one_and_is_signed_again(void **)
{
	unsigned views = 0;
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		json_t *doc = mutated(ALTERED_NUMBER, VOTE(5, "x", "n1", SIG_A), NULL, seed);
		json_t *first = mutated(ALTERED_NUMBER, VOTE(0, "x", "n1", SIG_A), NULL, seed);
		views |= 1U << json_get_int(doc, "view", 0);
		assert_true(is_signed_by(doc, "n1"));
		assert_int_equal(json_get_int(first, "view", -1), 1);
		json_decref(doc);
		json_decref(first);
	}
	assert_int_equal(views, 1U << 4 | 1U << 6);
}

static void a_value_changes_only_to_another(void **)
{
	json_t *doc = mutated(ALTERED_VALUE, VOTE(5, "x", "n1", SIG_A), NULL, 1);
	assert_string_equal(json_get_string(doc, "value", ""), "nil");
	assert_true(is_signed_by(doc, "n1"));
	assert_null(mutated(ALTERED_VALUE, VOTE(5, "nil", "n1", SIG_A), NULL, 1));
	json_decref(doc);
}

static void a_false_author_does_not_lend_its_key(void **)
{
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		json_t *doc = mutated(ALTERED_AUTHOR, VOTE(5, "x", "n1", SIG_A), NULL, seed);
		assert_string_not_equal(json_get_string(doc, "by", "n1"), "n1");
		assert_true(is_signed_by(doc, "n1"));
		assert_false(is_signed_by(doc, json_get_string(doc, "by", "")));
		json_decref(doc);
	}
}

static void a_relayed_message_keeps_its_fields(void **)
{
	assert_null(mutated(ALTERED_NUMBER, VOTE(5, "x", "n2", SIG_A), NULL, 1));
	assert_null(mutated(ALTERED_VALUE, VOTE(5, "x", "n2", SIG_A), NULL, 1));
}

static void the_inner_signature_is_broken(void **)
{
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		json_t *doc = mutated(ALTERED_SIGNATURE, PROPOSAL(5, "p", 4), NULL, seed);
		assert_string_not_equal(json_get_string(json_get(json_get(doc, "qc"), "sigs"), "n2", SIG_A), SIG_A);
		assert_string_equal(json_get_string(doc, "sig", ""), SIG_B);
		json_decref(doc);
	}
	assert_null(mutated(ALTERED_SIGNATURE, "{\"type\":\"fetch\",\"id\":\"" SIG_A "\"}", NULL, 1));
}

static void forged_parts_agree_and_keep_their_signatures(void **)
{
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		json_t *doc = mutated(ALTERED_CONTENTS, BATCH, NULL, seed);
		const json_t *a = json_array_get(json_get(doc, "all"), 0), *b = json_array_get(json_get(doc, "all"), 1);
		assert_true(json_get_int(a, "view", 3) != 3 || strcmp(json_get_string(a, "value", "x"), "x") != 0);
		assert_true(json_equal(json_get(a, "view"), json_get(b, "view")));
		assert_true(json_equal(json_get(a, "value"), json_get(b, "value")));
		assert_string_equal(json_get_string(a, "sig", ""), SIG_A);
		json_decref(doc);
	}
}

static void an_old_batch_moves_to_the_current_round(void **)
{
	json_t *doc = mutated(ALTERED_CONTENTS, VOTE(9, "x", "n1", SIG_A), BATCH, 1);
	const json_t *part = json_array_get(json_get(doc, "all"), 1);
	assert_int_equal(json_get_int(doc, "view", 0), 9);
	assert_int_equal(json_get_int(part, "view", 0), 9);
	assert_string_equal(json_get_string(part, "sig", ""), SIG_B);
	assert_null(mutated(ALTERED_CONTENTS, VOTE(9, "x", "n1", SIG_A), NULL, 1));
	json_decref(doc);
}

static void a_replay_is_unchanged(void **)
{
	struct err e;
	json_t *doc = mutated(ALTERED_REPLAY, VOTE(5, "x", "n1", SIG_A), VOTE(2, "y", "n3", SIG_B), 1);
	json_t *old = json_read(SLICE(VOTE(2, "y", "n3", SIG_B)), &e);
	assert_true(json_equal(doc, old));
	assert_null(mutated(ALTERED_REPLAY, VOTE(5, "x", "n1", SIG_A), NULL, 1));
	json_decref(doc);
	json_decref(old);
}

static void an_old_certificate_brings_its_parent(void **)
{
	json_t *doc = mutated(ALTERED_CERTIFICATE, PROPOSAL(9, "new", 8), PROPOSAL(3, "old", 2), 1);
	assert_int_equal(json_get_int(doc, "view", 0), 9);
	assert_int_equal(json_get_int(json_get(doc, "qc"), "view", 0), 2);
	assert_string_equal(json_get_string(doc, "parent", ""), "old");
	assert_true(is_signed_by(doc, "n1"));
	assert_null(mutated(ALTERED_CERTIFICATE, PROPOSAL(9, "new", 8), PROPOSAL(9, "new", 8), 1));
	json_decref(doc);
}

static void malformed_messages_are_left_alone(void **)
{
	for (int kind = ALTERED_NUMBER; kind < ALTERED_COUNT; kind++) {
		assert_null(mutated((enum alteration)kind, "{\"view\":\"5\",\"value\":null,\"sig\":1,\"sigs\":[{}]}", NULL, 1));
		assert_null(mutated((enum alteration)kind, "{\"view\":99999999999999999999}", NULL, 1));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_number_changes_by_one_and_is_signed_again),
		cmocka_unit_test(a_value_changes_only_to_another),
		cmocka_unit_test(a_false_author_does_not_lend_its_key),
		cmocka_unit_test(a_relayed_message_keeps_its_fields),
		cmocka_unit_test(the_inner_signature_is_broken),
		cmocka_unit_test(forged_parts_agree_and_keep_their_signatures),
		cmocka_unit_test(an_old_batch_moves_to_the_current_round),
		cmocka_unit_test(a_replay_is_unchanged),
		cmocka_unit_test(an_old_certificate_brings_its_parent),
		cmocka_unit_test(malformed_messages_are_left_alone),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

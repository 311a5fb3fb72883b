/* Traitors (core/fabric/traitor.h): who lies by which seed, what becomes of a message, and how it is signed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "fabric/traitor.h"
#include "sdk/c/dlab_hmac.h"

#define CONFIG "{\"keys\":{\"n1\":\"Jefe\",\"n2\":\"elm\"}}"

/* RFC 4231, test cases 2 and 6; FIPS 180-4's examples by NIST, with texts around the end of a block. */
static void hashes_are_those_of_the_standards(void **state)
{
	(void)state;
	char hex[DLAB_HEX], key[132] = "";
	dlab_sha256("abc", hex);
	assert_string_equal(hex, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
	dlab_sha256("", hex);
	assert_string_equal(hex, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
	dlab_sha256("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", hex);
	assert_string_equal(hex, "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1");
	dlab_hmac("Jefe", "what do ya want for nothing?", hex);
	assert_string_equal(hex, "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
	memset(key, 0xaa, 131);
	dlab_hmac(key, "Test Using Larger Than Block-Size Key - Hash Key First", hex);
	assert_string_equal(hex, "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54");
}

static const struct lie
	silent[] = { { .of = "*", .withhold = true }, { 0 } },
	swaps[] = { { .of = "vote", .with = "\"view\":0", .to = LIE_TO_HALF, .swap = "number" },
		{ .of = "vote", .set = "\"digest\":\"x\",\"new\":1", .besides = true, .late_ms = 5 },
		{ .of = "proof", .set = "\"votes.*.for\":[],\"votes.n2\":{\"own\":1}" }, { 0 } },
	*const ways[] = { silent, swaps, NULL };

static void all_ways_and_nodes_have_their_turn(void **state)
{
	(void)state;
	struct treason t = { .ways = ways, .traitors = 2 };
	bool seen[2][16] = { { false } };
	int different = 0;
	for (uint64_t seed = 1; seed <= 12; seed++) {
		struct traitors who = traitors_choose(&t, 4, SLICE(CONFIG), seed);
		assert_int_equal(lane_set_count(who.who), 2);
		assert_true(who.who < 16);
		bool *at = &seen[who.lies == swaps][who.who];
		different += !*at;
		*at = true;
	}
	assert_int_equal(different, 12); /* two ways, six pairs */
	t.who = 4;
	assert_int_equal(traitors_choose(&t, 4, SLICE(CONFIG), 1).who, 4);
	assert_int_equal(traitors_choose(&(struct treason){ .ways = NULL }, 4, SLICE(CONFIG), 1).who, 0);
}

/* What n1 sends in the place of a message; each with its delay. */
static void says(int dst, const char *body, const char *expected)
{
	struct lanes lanes;
	struct arena arena;
	struct envelope e;
	struct twist out[TRAITOR_SAYS_MAX];
	struct buf b = BUF_EMPTY;
	struct traitors t = { .who = 1, .lies = swaps, .signs = "type view number", .config = SLICE(CONFIG) };
	lanes_init(&lanes, 4, 1);
	arena_init(&arena);
	envelope_read_body(&e, slice_of(body), NULL);
	e.body = slice_of(body);
	int n = traitor_says(&t, &arena, &lanes, 0, dst, &e, out);
	for (int i = 0; i < n; i++)
		buf_printf(&b, "%s%.*s%s", i ? " " : "", SLICE_ARG(out[i].body), out[i].late_ns ? " late" : "");
	assert_string_equal(buf_cstr(&b), expected);
	buf_done(&b);
	arena_done(&arena);
}

static void spelling_changes_no_signature_and_no_lie(void **state)
{
	(void)state;
	struct traitors t = { .signs = "type view digest", .config = SLICE(CONFIG) };
	struct buf text = BUF_EMPTY;
	char digits[SIGNATURE_DIGITS + 1];
	signature_of(&t, "n1", SLICE("{\"digest\":\"a\\/b\\u003d\", \"view\":7.0, \"typ\\u0065\":\"vote\"}"), &text,
		digits);
	assert_string_equal(buf_cstr(&text), "vote 7 a/b=");
	buf_done(&text);
	says(1, "{\"type\":\"vote\",\"view\":0.0,\"n\\u0075mber\":7.0,\"sig\":\"\"}",
		"{\"type\":\"vote\",\"view\":0.0,\"n\\u0075mber\":8,\"sig\":\"\"}");
}

static void a_message_is_altered_and_signed(void **state)
{
	(void)state;
	char hex[DLAB_HEX], expected[128];
	says(1, "{\"type\":\"vote\",\"view\":0,\"number\":7}", "{\"type\":\"vote\",\"view\":0,\"number\":8}");
	says(1, "{\"type\":\"vote\",\"view\":0,\"number\":8}", "{\"type\":\"vote\",\"view\":0,\"number\":7}");
	says(1, "{\"type\":\"other\",\"view\":0}", "{\"type\":\"other\",\"view\":0}");
	says(2, "{\"type\":\"vote\",\"digest\":\"a\"}",
		"{\"type\":\"vote\",\"digest\":\"x\",\"new\":1} late {\"type\":\"vote\",\"digest\":\"a\"}");
	dlab_hmac("Jefe", "vote 0 8", hex);
	snprintf(expected, sizeof expected, "{\"type\":\"vote\",\"view\":0,\"number\":8,\"sig\":\"%.32s\"}", hex);
	says(1, "{\"type\":\"vote\",\"sig\":\"?\",\"view\":0,\"number\":7}", expected);
}

static void nested_members_are_set_by_their_path(void **state)
{
	(void)state;
	says(1, "{\"type\":\"proof\",\"votes\":{\"n2\":{\"for\":[1]}, "
		"\"n3\": {\"for\":[1,2],\"sig\":\"a\"},\"n4\":7},\"for\":[3]}",
		"{\"type\":\"proof\",\"votes\":{\"n3\":{\"sig\":\"a\",\"for\":[]},\"n4\":7,\"n2\":{\"own\":1}},\"for\":[3]}");
	says(1, "{\"type\":\"proof\",\"votes\":[1]}", "{\"type\":\"proof\",\"votes\":[1]}");
	says(1, "{\"type\":\"proof\"}", "{\"type\":\"proof\"}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(hashes_are_those_of_the_standards), cmocka_unit_test(all_ways_and_nodes_have_their_turn),
		cmocka_unit_test(a_message_is_altered_and_signed),
		cmocka_unit_test(spelling_changes_no_signature_and_no_lie), cmocka_unit_test(nested_members_are_set_by_their_path),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* Scripts of tests (judge/scene.h): what is read, in which order it is played, and which nodes are meant. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/scene.h"
#include "teller.h"

#include <cmocka.h>

enum { SAID_MAX = 400 };

/* Writes down what it was told: "n1, n2:7;". */
static void say(struct play *p, lane_set set, int64_t n)
{
	char *said = play_data(p);
	size_t at = strlen(said);
	snprintf(said + at, SAID_MAX - at, "%s:%lld;", say_nodes(p, set), (long long)n);
}

static lane_set second(struct play *p)
{
	(void)p;
	return lane_bit(1);
}

static const struct scene_word more[] = { { .name = "shout", .act = say, .n = 1 }, { 0 } };
static const struct scene_word words[] = {
	{ .name = "say", .act = say }, { .name = "second", .set = second }, { .more = more },
};

/* True when the script was played to its end; then `said` is what it has said. */
static bool plays(const char *script, bool without_faults, char said[SAID_MAX])
{
	struct teller *w = teller_new(5);
	struct play *p = &w->play;
	w->spec.skip.rest = without_faults;
	said[0] = '\0';
	play_set_data(p, said);
	bool ended = setjmp(p->stop) == 0;
	if (ended)
		scene_play(p, script, words);
	assert_true(ended || w->result.verdict == VERDICT_UNKNOWN);
	teller_free(w);
	return ended;
}

static void says(const char *script, const char *expected)
{
	char said[SAID_MAX];
	if (!plays(script, false, said))
		fail_msg("not understood: %s", script);
	assert_string_equal(said, expected);
}

static void sets_mean_nodes(void **state)
{
	(void)state;
	says("say all", "n1, n2, n3, n4, n5:0;");
	says("say n3; say second 7", "n3:0;n2:7;");
	says("a = second; b = n4; say ab; say all-ab; say all-a", "n2, n4:0;n1, n3, n5:0;n1, n3, n4, n5:0;");
	says("a = 5 of all; say a; b = 1 of n4; say b", "n1, n2, n3, n4, n5:0;n4:0;");
	says("shout; shout 3", "nobody:1;nobody:3;");
}

static void cuts_say_who_is_here(void **state)
{
	(void)state;
	says("a = n1; alone a; say here; heal; say here", "n2, n3, n4, n5:0;n1, n2, n3, n4, n5:0;");
	says("alone all; say here 1; star n1 n3; say here 2", "nobody:1;n1, n3:2;");
	says("a = n1; b = n2; split ab; say here; deaf n2; say here", "n1, n2:0;n1:0;");
}

/* Shrink leaves out faults: then nobody is away. */
static void a_cut_that_is_left_out_cuts_nobody_off(void **state)
{
	char said[SAID_MAX];
	(void)state;
	assert_true(plays("a = n1; alone a; say here; deaf n2; say here", true, said));
	assert_string_equal(said, "n1, n2, n3, n4, n5:0;n1, n2, n3, n4, n5:0;");
}

static void steps_are_repeated(void **state)
{
	(void)state;
	says("2 x (say n1; 2 x (say n2)); say n3", "n1:0;n2:0;n2:0;n1:0;n2:0;n2:0;n3:0;");
	says("", "");
}

static void nonsense_gives_no_verdict(void **state)
{
	static const char *const odd[] = {
		"dance", "say Q", "ab = all", "a = some of all", "say n1 n2 n3 n4 n5 n1 n2", "kill leadr", "say a",
		"a = n1; say all-b", "say all-", "say -", "A = n1", "kill", "kill 2", "kill n2 100", "heal n2", "for", "for 1s",
		"lossy", "lossy n1 10", "say 1 2", "second n1", "star n1", "a = 0 of all; star a all", "0 x (say n1); say n2",
		"say n1); say n2", "2 x (say n1",
	};
	char said[SAID_MAX];
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(odd); i++)
		if (plays(odd[i], false, said))
			fail_msg("understood: %s", odd[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(sets_mean_nodes), cmocka_unit_test(cuts_say_who_is_here), cmocka_unit_test(steps_are_repeated),
		cmocka_unit_test(a_cut_that_is_left_out_cuts_nobody_off),
		cmocka_unit_test(nonsense_gives_no_verdict),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

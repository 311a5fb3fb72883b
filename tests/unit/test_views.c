/* Who believes whom to live (core/judge/views.c, sight.c): small runs of four nodes, told as text.
 *
 *	1000 kill n4; 2500 n1 1234?4; 4100 n2 123       at 2.5 s n1 lists all four, and suspects n4
 *
 * Also start, pause, resume, join, leave, and whatever fault.h knows of links. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/kit.h"
#include "teller.h"

#include <cmocka.h>

enum { NODES = 4 };

static uint64_t happen(struct teller *w, int kind, int src, int dst, const char *text)
{
	return trace_append(w->play.trace, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst,
		.t_ns = w->t_ns, .text = arena_copy(&w->play.arena, slice_of(text)) });
}

static struct teller *begin(void)
{
	struct teller *w = teller_new(NODES);
	for (int i = 0; i < NODES; i++) {
		happen(w, EVENT_START, i, i, "");
		happen(w, EVENT_READY, i, i, "");
	}
	return w;
}

static void ask(struct teller *w, const char *f, int node, const char *answer)
{
	struct op *op = history_add(w->play.history);
	int client = lane_client(&w->play.lanes, 1);
	*op = (struct op){ .f = f, .node = node, .client = 1, .status = OP_OK, .request = SLICE("{}"), .call_ns = w->t_ns,
		.return_ns = w->t_ns, .answer = arena_copy(&w->play.arena, slice_of(answer)) };
	op->call_seq = happen(w, EVENT_CALL, client, node, "{}");
	op->return_seq = happen(w, EVENT_REPLY, node, client, answer);
}

/* "1234?4" */
static void show_list(struct teller *w, int node, const char *digits)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, "{\"alive\":[");
	for (const char *at = digits; *at; at++)
		if (*at == '?')
			buf_str(&b, "],\"suspected\":[");
		else
			buf_printf(&b, "%s\"n%c\"", b.s[b.n - 1] == '[' ? "" : ",", *at);
	buf_str(&b, "]}");
	ask(w, "members", node, buf_cstr(&b));
	buf_done(&b);
}

static void step(struct teller *w, const char *text)
{
	int ms, node = 0, at = 0;
	char word[16], rest[16] = "";
	assert_true(sscanf(text, "%d %n%15s %15s", &ms, &at, word, rest) >= 2);
	w->t_ns = ms * NS_PER_MS;
	if (sscanf(word, "n%d", &node) == 1) {
		show_list(w, node - 1, rest);
	} else if (strcmp(word, "cut") == 0 || strcmp(word, "heal") == 0) {
		happen(w, EVENT_FAULT, LANE_NONE, LANE_NONE, text + at);
	} else {
		assert_int_equal(sscanf(rest, "n%d", &node), 1);
		static const struct { const char *word; int kind, then; } kinds[] = {
			{ "kill", EVENT_KILL, EVENT_EXIT }, { "start", EVENT_START, EVENT_READY }, { "pause", EVENT_PAUSE, -1 },
			{ "resume", EVENT_RESUME, -1 },
		};
		size_t i = 0;
		while (i < ARRAY_LEN(kinds) && strcmp(kinds[i].word, word) != 0)
			i++;
		if (i == ARRAY_LEN(kinds)) {
			ask(w, strcmp(word, "join") == 0 ? "join" : "leave", node - 1, "{}");
			return;
		}
		happen(w, kinds[i].kind, node - 1, node - 1, "");
		if (kinds[i].then >= 0)
			happen(w, kinds[i].then, node - 1, node - 1, "");
	}
}

static struct teller *judged(const char *story, bool no_doubts)
{
	struct teller *w = begin();
	for (const char *at = story; *at; at += strcspn(at, ";"), at += strspn(at, "; ")) {
		char one[80];
		snprintf(one, sizeof one, "%.*s", (int)strcspn(at, ";"), at);
		step(w, one);
	}
	if (setjmp(w->play.stop) == 0)
		need_views(&w->play, &(struct views){ .alive = "alive", .suspected = "suspected", .dead_ms = 3000, .back_ms = 2000,
			.silent_ms = 1000, .left_ms = 500, .join = "join", .leave = "leave", .no_doubts = no_doubts });
	return w;
}

#define GONE "Completeness: every member removes a failed node"
#define LIVES "Accuracy: a live node stays on every membership list"
#define SILENT "Accuracy: a brief pause is not a failure"
#define HALVES "1000 cut n1,n2 > n3,n4; 1000 cut n3,n4 > n1,n2; "

static void stories(void **state)
{
	(void)state;
	static const struct { const char *story, *broken; bool no_doubts; } cases[] = {
		/* completeness */
		{ "100 n1 1234; 1000 kill n4; 3900 n1 1234; 4100 n1 123", NULL, false },
		{ "1000 kill n4; 4100 n1 1234", GONE, false },
		{ "1000 pause n4; 4100 n1 1234", GONE, false },
		{ "1000 leave n4; 1400 n1 1234; 1600 n1 123", NULL, false },
		{ "1000 leave n4; 1600 n1 1234", GONE, false },
		/* accuracy */
		{ "100 n1 123", LIVES, false },
		{ "100 n1 234", LIVES, false },
		{ "1000 kill n4; 1500 n1 123", SILENT, false },
		{ "1000 kill n4; 2100 n1 123", NULL, false },
		{ "1000 pause n4; 1900 resume n4; 2500 n1 123", LIVES, false },
		{ "1000 pause n4; 2100 resume n4; 2500 n1 123; 4200 n1 1234", NULL, false },
		{ "1000 kill n4; 5000 start n4; 6900 n1 123; 7100 n1 1234", NULL, false },
		{ "1000 kill n4; 5000 start n4; 7100 n1 123", LIVES, false },
		{ "1000 kill n4; 5000 start n4; 7100 n4 4", LIVES, false },
		{ "1000 leave n4; 2000 join n4; 3900 n1 123; 4100 n1 1234", NULL, false },
		{ "1000 leave n4; 2000 join n4; 4100 n1 123", LIVES, false },
		/* links */
		{ HALVES "4100 n1 12; 4100 n3 34; 5000 heal; 7100 n1 1234", NULL, false },
		{ HALVES "4100 n1 1234", GONE, false },
		{ HALVES "3000 n1 2", LIVES, false },
		{ HALVES "5000 heal; 7100 n1 12", LIVES, false },
		{ HALVES "5000 heal; 5500 n1 13; 7100 n1 1234", NULL, false }, /* n3 has told n1 that n2 is dead */
		{ HALVES "5000 heal; 7100 n1 134", LIVES, false },
		{ HALVES "5000 heal; 5500 n1 234", LIVES, false },
		{ HALVES "4900 n1 1", LIVES, false },
		{ HALVES "1900 heal; 2500 n1 134", LIVES, false }, /* too short for either side to remove a node */
		{ "1000 cut n1 > n2; 4100 n1 134", LIVES, false },
		{ "1000 cut n1 > n3,n4; 4100 n1 12; 4100 n1 1234", NULL, false }, /* half of them: nobody can say */
		/* suspicions */
		{ "1000 cut n1 > n2; 2000 n1 1234?2", NULL, false },
		{ "1000 cut n1 > n2; 2000 n1 1234?2", "Accuracy: an indirectly reachable node is not suspected", true },
		{ "1000 n1 12349", "Reply format: membership lists contain node IDs", false },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = judged(cases[i].story, cases[i].no_doubts);
		const char *broken = w->result.verdict == VERDICT_PASS ? NULL : w->result.rule;
		if ((broken == NULL) != (cases[i].broken == NULL) || (broken && strcmp(broken, cases[i].broken) != 0))
			fail_msg("\"%s\": %s, expected: %s", cases[i].story, broken ? w->result.seen : "passed",
				cases[i].broken ? cases[i].broken : "passed");
		teller_free(w);
	}
}

static double measure(const struct teller *w, const char *what)
{
	for (int i = 0; i < w->result.measures_n; i++)
		if (strcmp(w->result.measures[i].what, what) == 0)
			return w->result.measures[i].value;
	return -1;
}

static void it_says_how_long_it_took(void **state)
{
	(void)state;
	struct teller *w = judged("1000 kill n4; 1200 n2 1234?3; 1300 n2 1234; 2500 n1 1234?4; 2600 n2 123; 2700 n3 123; "
		"3000 n1 123", false);
	assert_float_equal(measure(w, "time to first suspicion"), 1.5, 0.001);
	assert_float_equal(measure(w, "time until all nodes suspect it"), 1.7, 0.001);
	assert_float_equal(measure(w, "time to removal from all lists"), 2.0, 0.001);
	assert_float_equal(measure(w, "false suspicions"), 1, 0.001);
	teller_free(w);
	w = judged("1000 kill n4; 2500 n1 123; 2600 n2 123", false); /* n3 was never asked */
	assert_float_equal(measure(w, "time to removal from all lists"), -1, 0.001);
	teller_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(stories), cmocka_unit_test(it_says_how_long_it_took) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

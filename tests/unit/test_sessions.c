/* Session guarantees (core/judge/rules/sessions.h): small histories on one node. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/rules/sessions.h"
#include "teller.h"

#include <cmocka.h>

enum { BOTH = READ_YOUR_WRITES | MONOTONIC_READS };

static uint64_t record(struct teller *w, int kind, int src, int dst)
{
	return trace_append(w->play.trace, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst,
		.msg = ++w->messages, .arg = -1, .text = SLICE("{}"), .t_ns = 1 });
}

/* A step is three characters: the client, the operation and the value (- for null). `r` reads and `w` writes key 0, `k`
 * writes key 1, `m` is a write without a reply, and `f` is a rejected one. */
static void add_step(struct teller *w, const char *step)
{
	struct play *p = &w->play;
	struct op *op = history_add(p->history);
	const char *value = step[2] == '-' ? "null" : play_text(p, "%c", step[2]);
	int client = lane_client(&p->lanes, step[0] - '0');
	*op = (struct op){ .f = step[1] == 'r' ? "read" : "write", .client = step[0] - '0', .shrinkable = true,
		.status = step[1] == 'm' ? OP_MAYBE : step[1] == 'f' ? OP_FAILED : OP_OK };
	op->request = slice_of(play_text(p, "{\"key\":%d,\"value\":%s}", step[1] == 'k', value));
	op->call_seq = record(w, EVENT_CALL, client, 0);
	if (op->status == OP_MAYBE)
		return;
	op->answer = slice_of(play_text(p, "{\"value\":%s}", value));
	op->return_seq = record(w, EVENT_REPLY, 0, client);
}

static bool unordered(struct play *, const struct op *, const struct op *)
{
	return false;
}

static void judge(struct teller *w, const struct sessions *s)
{
	if (setjmp(w->play.stop) == 0)
		need_sessions(&w->play, s);
}

static void histories_get_their_verdicts(void **)
{
	static const struct {
		const char *steps;
		unsigned guarantees;
		const char *rule; /* how it begins; NULL: the history passes */
		bool multi_leader;
	} cases[] = {
		{ "1w1 1r1 1w2 1r2", BOTH, NULL, false },
		{ "1w1 1w2 2r- 2r1 2r2", BOTH, NULL, false }, /* another session may lag */
		{ "1k1 1r-", BOTH, NULL, false },
		{ "1m1 1r- 1r1", BOTH, NULL, false },
		{ "1m1 2w2 2r1", BOTH, NULL, false }, /* the unanswered write took effect late */
		{ "1w1 1r-", BOTH, "read-your-writes", false },
		{ "2w1 1w2 1r1", BOTH, "read-your-writes", false },
		{ "2w1 1w2 1r1", MONOTONIC_READS, NULL, false },
		{ "2w1 1w2 1r1", BOTH, NULL, true },
		{ "1w1 2r1 2r-", BOTH, "monotonic reads", false },
		{ "1w1 1w2 2r2 2r1", BOTH, "monotonic reads", false },
		{ "1w1 1w2 2r2 2r1", READ_YOUR_WRITES, NULL, false },
		{ "1m1 3m2 2r2 2r1", BOTH, NULL, false },
		{ "1m1 3m2 2r1 2r2 2r1", BOTH, "monotonic reads", false },
		{ "1k1 2r1", 0, "validity", false },
		{ "2r1 1w1", 0, "validity", false },
		{ "1f1 2r1", 0, "definite failure", false },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(1);
		for (size_t at = 0; at < strlen(cases[i].steps); at += 4)
			add_step(w, cases[i].steps + at);
		judge(w, &(struct sessions){ .write = "write", .read = "read", .guarantees = cases[i].guarantees,
			.precedes = cases[i].multi_leader ? unordered : NULL });
		const char *rule = w->result.verdict == VERDICT_PASS ? "passes" : w->result.rule;
		const char *expected = cases[i].rule ? cases[i].rule : "passes";
		if (strncmp(rule, expected, strlen(expected)) != 0)
			fail_msg("%s: expected \"%s\", got \"%s\"", cases[i].steps, expected, rule);
		teller_free(w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(histories_get_their_verdicts) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

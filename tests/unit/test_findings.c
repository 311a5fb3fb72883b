/* A finding says only what the trace supports: conditional hints, and the evidence of a linearizability violation. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/phase.h"
#include "judge/lab/registry.h"
#include "judge/play/diagnosis/slips.h"
#include "judge/play/kit.h"
#include "learner/lessons/lesson_view.h"
#include "verdict/code_findings.h"
#include "verdict/verdict_text.h"
#include "teller.h"

#include <cmocka.h>

static uint64_t record(struct teller *w, struct event e)
{
	e.t_ns = w->t_ns += NS_PER_MS;
	e.text = SLICE("{}");
	return trace_append(w->play.trace, &e);
}

static uint64_t record_message(struct teller *w, int kind, int src, int dst)
{
	return record(w, (struct event){ .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst,
		.msg = ++w->messages, .arg = -1 });
}

static bool cites(const struct teller *w, uint64_t seq)
{
	for (size_t i = 0; i < EVIDENCE_MAX; i++)
		if (w->result.evidence[i] == seq)
			return true;
	return false;
}

/* --- hints --- */

static void report(struct teller *w, const struct finding *f)
{
	if (setjmp(w->play.stop) == 0)
		play_fail(&w->play, f);
}

/* A story has a letter for each step: k and K kill n1 and n2, l loses a message, p pauses n2, s delivers a message
 * slowly, f delivers one quickly, and ! is the violation, by n1. */
static void tell_step(struct teller *w, char step, struct finding *f)
{
	if (step == 'k' || step == 'K' || step == 'p') {
		int16_t node = step != 'k';
		record(w, (struct event){ .kind = step == 'p' ? EVENT_PAUSE : EVENT_KILL, .src = node, .dst = node });
		return;
	}
	uint64_t sent = record_message(w, EVENT_SEND, 0, 1);
	if (step == '!') {
		f->evidence[0] = sent;
		f->t_ns = w->t_ns;
		return;
	}
	w->t_ns += step == 's' ? 100 * NS_PER_MS : 0;
	record(w, (struct event){ .kind = step == 'l' ? EVENT_DROP : EVENT_RECV, .dst = 1, .msg = w->messages });
}

static void a_hint_asks_only_about_causes_with_signs(void **)
{
	static const struct { const char *story, *hint, *expected; } cases[] = {
		{ "f!", "why?" IF_CRASH(" Saved?"), "why?" },
		{ "K!", "why?" IF_CRASH(" Saved?"), "why? Saved?" },
		{ "!k", "why?" IF_CRASH(" Saved?"), "why?" },
		{ "K!", "why?" IF_RESTART(" Saved?"), "why?" },
		{ "k!", "why?" IF_RESTART(" Saved?"), "why? Saved?" },
		{ "f!", IF_LOSS("resent? ") "Merged?", "merged?" },
		{ "f!", IF_LOSS("resent? ") "IDs?", "IDs?" },
		{ "l!", IF_LOSS("resent? ") "Merged?", "resent? Merged?" },
		{ "ff!", "a" IF_DELAY("b") IF_RETRY("c") IF_MALFORMED("d"), "a" },
		{ "s!", "a" IF_DELAY("b") IF_LOSS("c"), "ab" },
		{ "p!", "a" IF_DELAY("b") IF_RETRY("c"), "abc" },
		{ "l!", "a" IF_CRASH("b" IF_LOSS("c") "d") "e", "ae" },
		{ "k!", "a" IF_CRASH("b" IF_LOSS("c") "d") "e", "abde" },
		{ "f!", IF_CRASH("saved?"), "start at event 3; `dlab replay --around 3` shows its context" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(2);
		struct finding f = { .rule = "rule", .hint = cases[i].hint, .nodes = lane_bit(0) };
		for (const char *step = cases[i].story; *step; step++)
			tell_step(w, *step, &f);
		report(w, &f);
		assert_string_equal(w->result.hint, cases[i].expected);
		teller_free(w);
	}
}

static void add_field(void *shown, const char *label, const char *text)
{
	buf_printf(shown, "[%s: %s]", label, text);
}

#define LONG_CAUSE "Does the node save its log after every change, as a follower and as a leader, and load all of it?"

static void a_verdict_has_a_diagnosis_or_the_common_causes(void **)
{
	static const struct { bool cites; const char *hint, *shown, *further; } cases[] = {
		{ true, "it stopped. Why? Saved? Sent?", "[diagnosis: it stopped. Why?]", "Saved? Sent?" },
		{ true, "it stopped. Why? See rule 3", "[diagnosis: it stopped. Why? See rule 3]", "" },
		{ true, "it sent \"a?\". Fix that", "[diagnosis: it sent \"a?\". Fix that]", "" },
		{ true, "why? Saved?", "[to check: why? Saved?]", "" },
		{ false, "it restarted. Is it saved? Sent?", "[to check: it restarted. Is it saved? Sent?]", "" },
		{ false, LONG_CAUSE " " LONG_CAUSE " " LONG_CAUSE, "[to check: " LONG_CAUSE " " LONG_CAUSE "]", LONG_CAUSE },
		{ false, "compare the logs", "[to check: compare the logs]", "" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(2);
		struct buf shown = BUF_EMPTY;
		const char *cited = hint_diagnosis(&w->play, record_message(w, EVENT_SEND, 1, 0), 0, cases[i].hint);
		report(w, &(struct finding){ .rule = "rule", .hint = cases[i].cites ? cited : cases[i].hint });
		advice_each(w->result.explanation, w->result.hint, NULL, add_field, &shown);
		assert_string_equal(buf_cstr(&shown), cases[i].shown);
		assert_string_equal(advice_further(w->result.explanation), cases[i].further);
		assert_string_equal(w->result.hint, cases[i].hint);
		buf_done(&shown);
		teller_free(w);
	}
}

static void assert_advice(const struct teller *w, const char *expected)
{
	struct buf shown = BUF_EMPTY;
	advice_each(w->result.explanation, w->result.hint, NULL, add_field, &shown);
	assert_string_equal(buf_cstr(&shown), expected);
	assert_string_equal(advice_causes(w->result.explanation), "is it saved?");
	assert_int_equal(advice_omits_causes(w->result.explanation), !strstr(expected, "to check"));
	buf_done(&shown);
}

static void only_a_fact_replaces_the_common_cause(void **)
{
	static const struct { enum advice_basis basis; uint64_t event; const char *shown; } cases[] = {
		{ ADVICE_NOTE, 0, "[to check: is it saved?][note: odd]" },
		{ ADVICE_STALL, 1, "[to check: is it saved?][note: odd]" },
		{ ADVICE_MISTAKE, 1, "[to check: is it saved?][note: odd]" },
		{ ADVICE_WARNING, 0, "[to check: is it saved?][note: odd]" },
		{ ADVICE_WARNING, 1, "[diagnosis: odd]" },
		{ ADVICE_DROP, 1, "[diagnosis: odd]" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(2);
		struct buf shown = BUF_EMPTY;
		bool is_fact = strstr(cases[i].shown, "diagnosis");
		report(w, &(struct finding){ .rule = "rule", .hint = "is it saved?" });
		advice_offer(w->result.explanation, &w->result.hint,
			(struct advice){ .basis = cases[i].basis, .text = "odd", .events = { cases[i].event }, .slip = "kind" });
		advice_each(w->result.explanation, w->result.hint, NULL, add_field, &shown);
		assert_string_equal(buf_cstr(&shown), cases[i].shown);
		assert_int_equal(json_array_size(advice_events(w->result.explanation)), is_fact);
		assert_string_equal(advice_certain_slip(w->result.explanation), is_fact ? "odd" : "");
		buf_done(&shown);
		teller_free(w);
	}
}

static void a_warning_comes_last_unless_it_is_about_the_evidence(void **)
{
	json_t *x = json_loads("{\"story\":[{\"seq\":5,\"evidence\":true}],\"call_stacks\":{\"events\":[[5,0]],"
		"\"stacks\":[[{\"file\":\"src/a.c\",\"line\":7}]]}}", 0, NULL);
	struct buf shown = BUF_EMPTY;
	code_findings_add(x, (struct code_finding){ CODE_WARNING, "unrelated", "src/a.c", 9 });
	code_findings_add(x, (struct code_finding){ CODE_WARNING, "related", "src/a.c", 7 });
	code_findings_each(x, CODE_FIRST, add_field, &shown);
	advice_each(x, "look", NULL, add_field, &shown);
	assert_string_equal(buf_cstr(&shown), "[compiler: related][next: look][compiler: unrelated]");
	buf_done(&shown);
	json_decref(x);
}

static void a_skipped_rule_withholds_the_common_cause(void **)
{
	struct teller *w = teller_new(2);
	report(w, &(struct finding){ .rule = "rule", .hint = "is it saved?" });
	play_skip(&w->play, "the full length of a long outage", "real time");
	hint_withhold_if_unchecked(&w->play);
	assert_advice(w, "[to check: is it saved?]");
	play_skip(&w->play, "the check of the logs (rule 3)", "a field is missing");
	hint_withhold_if_unchecked(&w->play);
	assert_advice(w, "");
	teller_free(w);
}

static void a_question_that_the_events_answer_is_left_out(void **)
{
	static const struct { int kind; bool is_claimed; const char *expected; } cases[] = {
		{ EVENT_RECV, false, "sent? Arrived? Stored?" },
		{ EVENT_RECV, true, "arrived? Stored?" },
		{ EVENT_DROP, false, "sent? Stored?" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(2);
		record_message(w, EVENT_SEND, 0, 1);
		uint64_t end = record(w, (struct event){ .kind = (uint8_t)cases[i].kind, .dst = 1, .msg = w->messages });
		uint64_t wrong = record(w, (struct event){ .kind = EVENT_STATE, .src = 1, .dst = 1 });
		report(w, &(struct finding){ .rule = "rule", .hint = UNLESS_SENT("sent? ") IF_CONNECTED("Arrived? ") "Stored?",
			.claims = { CLAIM(cases[i].is_claimed ? end : 0, "got it"), CLAIM_WRONG(wrong, "lacks it") } });
		assert_string_equal(w->result.hint, cases[i].expected);
		teller_free(w);
	}
}

static void a_node_that_received_a_message_was_not_cut_off(void **)
{
	static const int orders[][2] = { { EVENT_RECV, EVENT_DROP }, { EVENT_DROP, EVENT_RECV } };
	for (size_t i = 0; i < ARRAY_LEN(orders); i++) {
		struct teller *w = teller_new(2);
		for (size_t k = 0; k < ARRAY_LEN(orders[i]); k++) {
			record_message(w, EVENT_SEND, 0, 1);
			record(w, (struct event){ .kind = (uint8_t)orders[i][k], .dst = 1, .msg = w->messages });
		}
		uint64_t wrong = record(w, (struct event){ .kind = EVENT_STATE, .src = 1, .dst = 1 });
		report(w, &(struct finding){ .rule = "rule", .hint = IF_CONNECTED("arrived? ") "Stored?",
			.claims = { CLAIM_WRONG(wrong, "lacks it") } });
		assert_string_equal(w->result.hint, "arrived? Stored?");
		teller_free(w);
	}
}

/* A story has a letter for each step of n1: s starts it, and it sets a timer in init; t fires that timer. */
static void tell_timer_step(struct teller *w, char step)
{
	struct trace *trace = w->play.trace;
	struct event timer = { .kind = EVENT_TIMER, .text = SLICE("retry"), .t_ns = w->t_ns += 100 * NS_PER_MS };
	if (step == 's') {
		record(w, (struct event){ .kind = EVENT_START });
		uint64_t init = record(w, (struct event){ .kind = EVENT_CALL, .src = (int16_t)lane_client(&w->play.lanes, 1),
			.type = trace_type(trace, SLICE("init")), .msg = ++w->messages, .arg = -1 });
		timer = (struct event){ .kind = EVENT_ARM, .text = timer.text, .t_ns = w->t_ns, .cause = init, .arg = 100 };
	}
	trace_append(trace, &timer);
}

static void a_stopped_timer_is_counted_from_the_last_restart(void **)
{
	static const struct { const char *story; bool has_fired_once; } cases[] = {
		{ "st", true }, { "stst", true }, { "sts", false },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(1);
		for (const char *step = cases[i].story; *step; step++)
			tell_timer_step(w, *step);
		const char *said = slip_stopped_timer(&(struct slip_search){ .p = &w->play, .trace = w->play.trace,
			.until = trace_count(w->play.trace), .t_ns = w->t_ns + 2 * NS_PER_S, .nodes = lane_bit(0) });
		assert_true(cases[i].has_fired_once ? said && strstr(said, "fired once") : !said);
		teller_free(w);
	}
}

static void causes_are_listed_with_their_sentences(void **)
{
	const char *rest = "it restarted. Saved? Or sent? Is \"a?\" kept? See rule 3";
	assert_true(slice_is(advice_take_cause(&rest), "it restarted. Saved? Or sent?"));
	assert_true(slice_is(advice_take_cause(&rest), "Is \"a?\" kept? See rule 3"));
	assert_int_equal(advice_take_cause(&rest).n, 0);
}

static void a_later_parts_terms_are_left_out(void **)
{
	static const char causes[] = "is the merge idempotent? Does a remove leave a tombstone?";
	const struct lab *lab = registry_find("crdt");
	struct buf first = BUF_EMPTY, later = BUF_EMPTY;
	setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
	later_terms_filter(lab, &(struct test){ .part = &(struct part){ .id = "gset" } }, causes, &first);
	later_terms_filter(lab, &(struct test){ .part = &(struct part){ .id = "text" } }, causes, &later);
	assert_string_equal(buf_cstr(&first), "is the merge idempotent?");
	assert_string_equal(buf_cstr(&later), causes);
	buf_done(&first);
	buf_done(&later);
}

static void padding_does_not_hide_a_sentence(void **)
{
	struct buf expected = BUF_EMPTY, seen = BUF_EMPTY;
	claim_shorten(&expected, &seen, "rule", "cherry-000000000000000000000000000000... wins",
		"peach-0000000000000000000000000000000... won");
	assert_string_equal(buf_cstr(&expected), "cherry-0000000000... wins");
	assert_string_equal(buf_cstr(&seen), "peach-0000000000... won");
	buf_done(&expected);
	buf_done(&seen);
}

static void a_cited_event_joins_full_evidence(void **)
{
	struct teller *w = teller_new(2);
	struct finding f = { .rule = "rule" };
	uint64_t cited = record_message(w, EVENT_SEND, 1, 0);
	for (size_t i = 0; i < ARRAY_LEN(f.evidence); i++)
		f.evidence[i] = record_message(w, EVENT_SEND, 0, 1);
	f.hint = play_text(&w->play, "see: %s.", hint_cite(&w->play, cited));
	report(w, &f);
	assert_string_equal(w->result.hint, "see: n2 sent a message to n1 at 0.001 s.");
	assert_true(cites(w, cited) && cites(w, trace_count(w->play.trace)));
	teller_free(w);
}

/* --- evidence --- */

/* `r` reads and `w` writes a digit, `m` is a write without a reply, and `c` is a write that overlaps the next step. */
static void tell_history(struct teller *w, const char *steps)
{
	int client = lane_client(&w->play.lanes, 0);
	struct op *open = NULL;
	for (size_t at = 0; at < strlen(steps); at += 3) {
		struct op *op = history_add(w->play.history);
		*op = (struct op){ .f = steps[at] == 'r' ? "read" : "write", .value = steps[at + 1] - '0', .shrinkable = true,
			.client = (int)at, .status = steps[at] == 'm' ? OP_MAYBE : OP_OK };
		op->call_seq = record_message(w, EVENT_CALL, client, 0);
		if (open)
			open->return_seq = record_message(w, EVENT_REPLY, 0, client);
		open = steps[at] == 'c' ? op : NULL;
		if (!open && op->status == OP_OK)
			op->return_seq = record_message(w, EVENT_REPLY, 0, client);
	}
}

static bool take(struct play *, const struct op *op, struct lin_op *out)
{
	out->f = strcmp(op->f, "read") == 0 ? LIN_READ : LIN_WRITE;
	*(out->f == LIN_READ ? &out->result : &out->value) = op->value;
	return true;
}

static void judge(struct teller *w)
{
	if (setjmp(w->play.stop) == 0)
		need_order(&w->play, &(struct object){ .take = take, .model = &lin_register, .allows_timeouts = true });
}

static void the_evidence_is_a_whole_contradiction(void **)
{
	static const struct { const char *steps, *rule, *cited; } cases[] = { /* cited: x under each step that must be */
		{ "w1 w2 r1", "an acknowledged operation takes effect", "x  x  x" },
		{ "w1 m2 r2 r1", "stays visible", ".  x  x  x" },
		{ "m1 m2 r1 r2 r1", "like a single copy", ".  .  x  x  x" },
		{ "c1 w2 r1 r2", "like a single copy", ".  .  x  x" },
		{ "w1 w2 w3 r1", "like a single copy", "x  x  x  x" },
		{ "m1 r1 w2 r1", "like a single copy", ".  x  x  x" },
		{ "w0 r0 r0 r0 r0 r0 w1 m2 m3 m4 m5 m6 m7 m8 m2 m3 m4 m5 m6 m7 m8 w9 w9 r1", "like a single copy",
		  ".  .  .  .  .  .  x  .  .  .  .  .  .  .  .  .  .  .  .  .  .  x  x  x" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct teller *w = teller_new(1);
		tell_history(w, cases[i].steps);
		judge(w);
		if (!strstr(w->result.rule, cases[i].rule))
			fail_msg("%s: %s: %s", cases[i].steps, w->result.rule, w->result.seen);
		for (size_t at = 0; at < strlen(cases[i].cited); at += 3) {
			const struct op *op = history_at(w->play.history, at / 3);
			if (cases[i].cited[at] == 'x' && !cites(w, op->return_seq ? op->return_seq : op->call_seq))
				fail_msg("%s: step %zu is not in the evidence: %s", cases[i].steps, at / 3 + 1, w->result.seen);
		}
		teller_free(w);
	}
}

static void report_all(struct teller *w)
{
	const struct op *ops[8];
	for (size_t i = 0; i < ARRAY_LEN(ops); i++)
		ops[i] = history_at(w->play.history, i);
	if (setjmp(w->play.stop) == 0)
		play_fail_ops(&w->play, ops, ARRAY_LEN(ops), (struct finding){ .rule = "rule" });
}

static void many_operations_keep_their_replies(void **)
{
	struct teller *w = teller_new(1);
	tell_history(w, "w1 w2 w3 w4 w5 w6 w7 r1");
	report_all(w);
	for (size_t i = 0; i < history_count(w->play.history); i++)
		assert_true(cites(w, history_at(w->play.history, i)->return_seq));
	assert_true(cites(w, history_at(w->play.history, 7)->call_seq));
	assert_int_equal(w->result.t_ns, w->t_ns);
	teller_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_hint_asks_only_about_causes_with_signs),
		cmocka_unit_test(a_verdict_has_a_diagnosis_or_the_common_causes),
		cmocka_unit_test(only_a_fact_replaces_the_common_cause),
		cmocka_unit_test(a_warning_comes_last_unless_it_is_about_the_evidence),
		cmocka_unit_test(a_skipped_rule_withholds_the_common_cause),
		cmocka_unit_test(a_question_that_the_events_answer_is_left_out),
		cmocka_unit_test(a_node_that_received_a_message_was_not_cut_off),
		cmocka_unit_test(a_stopped_timer_is_counted_from_the_last_restart),
		cmocka_unit_test(causes_are_listed_with_their_sentences),
		cmocka_unit_test(a_later_parts_terms_are_left_out),
		cmocka_unit_test(padding_does_not_hide_a_sentence),
		cmocka_unit_test(a_cited_event_joins_full_evidence),
		cmocka_unit_test(the_evidence_is_a_whole_contradiction),
		cmocka_unit_test(many_operations_keep_their_replies),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

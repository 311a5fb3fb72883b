/* Rules of the kit (core/judge/kit.h) that judge what clients were told: each with a short story that breaks it, beside
 * stories that a right node may live through.
 *
 * A story is words with semicolons between the steps:
 *   ask N TYPE KEYS  a client asks N; its request is the next one, from 1. A number alone is its `value`
 *   hold N TYPE KEYS likewise, but the node is not ready, and gets it a little later
 *   ok K BODY        request K is answered
 *   err K CODE       or refused; what is neither has no answer
 *   late K BODY      it is answered when its client waits no more
 *   skip             a request is left out, as shrink does
 *   msg N M          N tells M something; 4 is the service lin-kv
 *   kill N / start N
 * A second passes with each step. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/lab/calls.h"
#include "judge/parts/state_reads.h"
#include "judge/play/kit.h"
#include "judge/rules/bank.h"
#include "judge/rules/counter.h"
#include "judge/rules/shares.h"
#include "judge/rules/versions.h"
#include "trace/canon.h"
#include "teller.h"

#include <cmocka.h>

static const struct call calls[] = {
	{ "add {value:int}", "add_ok {}", "", NULL }, { "read {}", "read_ok {values:[int]}", "", NULL },
	{ "next {}", "next_ok {id:any}", "", "20: there is none" }, { "keys {}", "keys_ok {keys:[text]}", "", NULL }, { 0 },
};
static const struct lab lab = { .id = "lab", .calls = calls };
static const struct part part = { .id = "part", .settle_ms = 1000 };
static const struct test test = { .id = "test", .part = &part };

static void alike(struct play *p)
{
	need_alike(p, &(struct replicas){ .add = "add", .value = "value", .read = "read", .list = "values" });
}

/* For a test that plays by itself, and has no part. */
static void alike_without_part(struct play *p)
{
	static const struct test bare = { .id = "test" };
	p->test = &bare;
	alike(p);
}

static void vectors(struct play *p)
{
	need_causes(p, &(struct causes){ .key = "time", .vector = true });
}

static struct counter_story no_story(struct play *p, enum counter_wrong wrong, const struct op *read,
	const struct op *add)
{
	(void)p, (void)wrong, (void)read, (void)add;
	return (struct counter_story){ .score = 0 };
}

static const char *no_hint(struct play *p, enum counter_wrong wrong, const struct op *read, const struct op *add)
{
	(void)p, (void)wrong, (void)read, (void)add;
	return "?";
}

static void counter(struct play *p)
{
	need_counter(p, &(struct counter){ .add = "add", .read = "read", .key = "sum", .story = no_story, .hint = no_hint });
}

static void distinct(struct play *p)
{
	need_distinct(p, &(struct distinct){ .request = "next", .key = "id" });
}

static void answers(struct play *p)
{
	need_answers(p, 100);
}

/* By the machine's clock, clients that wait for 300 ms only. */
static void hasty(struct play *p)
{
	static const struct test test_in_haste = { .id = "test", .part = &part, .day.answer_ms = 300 };
	p->test = &test_in_haste;
	p->ops = &fabric_proc;
	need_answers(p, 100);
}

static void keys(struct play *p)
{
	for (size_t i = 0; i < history_count(p->history); i++)
		need_keys(p, history_at(p->history, i));
}

static void causes(struct play *p)
{
	need_causes(p, &(struct causes){ .key = "time", .send = "send" });
}

/* Compares the first request with the last. */
static void same_state(struct play *p)
{
	need_same_state(p, history_at(p->history, 0), history_at(p->history, history_count(p->history) - 1));
}

#define AROUND_REJECTION(first, last) "ask 1 read; " first "; ask 1 add 7; err 2 12; ask 1 read; " last
#define CHANGED "input validation: a rejected request has no effect"
#define ALL_TALK "msg 1 2; msg 2 1; msg 3 1;"
#define TEN "\"from\":0,\"to\":1,\"amount\":10"
#define HUGE "9223372036854775807"
#define MOVED "[9990,10010,10000,10000,10000,10000]"

/* One machine finds a twice, and b on the pages 1 and 2. */
static void output(struct play *p)
{
	need_output(p, history_at(p->history, 0), &(struct output){ .key = "values", .what = "word",
		.right = play_json(p, SLICE("{\"a\":2,\"b\":[1,2]}")), .if_odd = "odd", .if_missing = "missing", .if_wrong = "wrong",
		.if_more = "more", .if_mixed = "mixed" });
}

static void spread(struct play *p)
{
	need_spread(p, 60, "pages read");
}

/* n1 and n2 belong, n3 does not. Clients gave a, b, c and d. Three answers are one look. */
static void shares(struct play *p)
{
	static const char *const keys[] = { "d", "c", "b", "a" };
	const struct op *op[6];
	for (size_t i = 0; i < 6; i++)
		op[i] = history_at(p->history, i % history_count(p->history));
	const struct shares *before = shares_read(p, op, "keys"), *after = shares_read(p, op + 3, "keys");
	need_shares(p, after, keys, ARRAY_LEN(keys), lane_bit(0) | lane_bit(1));
	need_balance(p, after, lane_bit(0) | lane_bit(1), 1.5);
	need_few_moves(p, before, after, 25);
}

/* One key. An add takes the place of what its client has read just before. */
static void versions(struct play *p)
{
	struct op *before = NULL;
	for (size_t i = 0; i < history_count(p->history); i++) {
		struct op *op = history_at(p->history, i);
		bool add = strcmp(op->f, "add") == 0;
		op->value = json_get_int(play_json(p, op->request), "value", 0);
		op->before = add ? before : NULL;
		before = add ? NULL : op;
	}
	need_versions(p, &(struct versions){ .put = "add", .value = "value", .get = "read", .list = "values" }, SEES_ALL);
}

#define LOOK "ask 1 keys; ask 2 keys; ask 3 keys; "
static const struct story {
	void (*judge)(struct play *);
	const char *rule; /* how the rule that breaks begins; NULL: none does */
	const char *steps;
} stories[] = {
	{ alike, NULL,
		"ask 1 add 7; ok 1 {}; msg 1 2; ask 2 read; ok 2 {\"values\":[7]}; ask 1 read; ok 3 {\"values\":[7.0]}" },
	{ alike, NULL, "ask 1 read; ok 1 {\"values\":null}; ask 1 add 7; ask 1 read; ok 3 {\"values\":[7]}" },
	{ alike, "no shared state: nodes communicate only through messages",
		"ask 1 add 7; ok 1 {}; ask 2 read; ok 2 {\"values\":[7]}" },
	{ alike, "no shared state: nodes communicate only through messages",
		"msg 1 2; ask 1 add 7; msg 2 1; ask 2 read; ok 2 {\"values\":[7]}" },
	{ alike, NULL, "ask 1 add 7; msg 1 3; msg 3 2; ask 2 read; ok 2 {\"values\":[7]}" },
	{ alike, "eventual consistency: every value reaches every node",
		"ask 1 add 7; ok 1 {}; msg 1 2; ask 2 read; ok 2 {\"values\":[]}" },
	{ alike, NULL, "skip; ask 1 add 7; ok 2 {}; ask 1 read; ok 3 {\"values\":[7]}; msg 1 2; msg 1 3" },
	/* The same number again, since the first request had no answer; at another node, too. */
	{ alike, NULL, "ask 1 add 7; ask 1 add 7; ok 2 {}; msg 1 2; ask 2 read; ok 3 {\"values\":[7]}" },
	{ alike, NULL, "ask 1 add 7; ask 3 add 7; ok 2 {}; msg 3 2; ask 2 read; ok 3 {\"values\":[7]}" },
	{ alike, "eventual consistency: every value reaches every node",
		"ask 1 add 7; ask 3 add 7; ok 2 {}; ask 2 read; ok 3 {\"values\":[]}" },
	{ alike_without_part, "eventual consistency: every value reaches every node",
		"ask 1 add 7; ok 1 {}; msg 1 2; ask 2 read; ok 2 {\"values\":[]}" },
	{ alike, "integrity: a read returns only values that clients sent",
		"ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"values\":[7,8]}" },
	{ alike, "no duplication: a read returns each value once",
		"ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"values\":[7,7]}" },
	{ alike, "monotonic reads: a value never disappears from a node",
		"ask 1 add 7; ask 1 read; ok 2 {\"values\":[7]}; ask 1 read; ok 3 {\"values\":[]}" },
	{ counter, NULL, "ask 1 add 7; ok 1 {}; ask 1 add 2; ask 1 read; ok 3 {\"sum\":7}; ask 1 read; ok 4 {\"sum\":9}" },
	{ counter, "linearizability: a read includes every acknowledged add",
		"ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"sum\":-9223372036854775808}" },
	{ counter, "exactly-once semantics: no add is applied twice",
		"ask 1 add 7; ask 1 read; ok 2 {\"sum\":9223372036854775807}" },
	{ bank_judge, NULL, ALL_TALK "ask 1 read; ask 1 transfer " TEN "; ok 2 {}; ok 1 {\"balances\":" MOVED "}" },
	{ bank_judge, "Initial state",
		ALL_TALK "ask 1 read; ok 1 {\"balances\":" MOVED "}; ask 1 transfer " TEN "; ok 2 {}" },
	{ bank_judge, "Reply format: a",
		ALL_TALK "ask 1 transfer " TEN "; ask 1 read; ok 2 {\"balances\":[1,2,3,4,5,6,7,8,9,10]}" },
	{ bank_judge, "Atomicity: a",
		ALL_TALK "ask 1 transfer " TEN "; ask 1 read; ok 2 {\"balances\":[" HUGE "," HUGE "," HUGE ",0,0,-" HUGE "]}" },
	{ alike, "integrity: a read returns only values that clients sent",
		"ask 1 add 7; ask 1 read; ok 2 {\"values\":[" HUGE ",-" HUGE "]}" },
	{ distinct, NULL, "ask 1 next; ok 1 {\"id\":1}; ask 2 next; ok 2 {\"id\":\"1\"}; ask 1 next; ok 3 {\"id\":[1]}" },
	{ distinct, "uniqueness: no id is issued twice", "ask 1 next; ok 1 {\"id\":1}; ask 2 next; ok 2 {\"id\":1.0}" },
	{ distinct, "uniqueness: no id is issued twice",
		"ask 1 next; ok 1 {\"id\":\"a\"}; kill 1; start 1; ask 1 next; ok 2 {\"id\":\"\\u0061\"}" },
	{ distinct, "reply format: the reply contains an id", "ask 1 next; ok 1 {\"id\":null}" },
	{ distinct, "reply format: the reply contains an id", "ask 1 next; ok 1 {}; ask 1 next; ok 2 {}" },
	{ answers, NULL, "ask 1 next; err 1 20; ask 1 what; err 2 10" },
	{ answers, "a node answers next", "ask 1 next; err 1 11" },
	{ answers, "a node answers next", "ask 1 next; ask 1 next; ok 2 {\"id\":1}" },
	{ answers, "a node answers next", "kill 1; start 1; ask 1 next; kill 2" },
	{ answers, "a node answers next", "ask 1 next; msg 3 1; msg 2 1" },
	{ answers, NULL, "ask 1 next; kill 1" }, { answers, NULL, "kill 1; ask 1 next; start 1" },
	{ hasty, NULL, "ask 1 next; ask 1 next; ok 2 {\"id\":1}" }, { hasty, "a node answers next", "ask 1 next; err 1 11" },
	{ keys, NULL, "ask 1 read; ok 1 {\"values\":[1, -2.0]}; ask 1 what; ok 2 {}" },
	{ keys, "read_ok has the required fields", "ask 1 read; ok 1 {}" },
	{ keys, "read_ok has the required fields", "ask 1 read; ok 1 {\"values\":[1,\"2\"]}" },
	{ causes, "protocol: events carry timestamps",
		"ask 1 next; ok 1 {\"time\":\"5\"}" }, { causes, NULL, "skip; ask 1 next" },
	{ vectors, NULL, "ask 1 next \"time\":{\"n2\":9}; ok 1 {\"time\":{\"n1\":1,\"n2\":9}}" },
	{ vectors, NULL, "hold 1 next \"time\":{\"n2\":9}; ok 1 {\"time\":{\"n1\":1,\"n2\":9}}" },
	{ vectors, "causality: a vector clock counts only events in its causal past",
		"ask 1 next; ok 1 {\"time\":{\"n1\":1,\"n2\":9}}" },
	{ causes, NULL, "skip; ask 1 next; ok 2 {\"time\":5}" },
	{ causes, "clock condition: if a happened before b, then a has the smaller timestamp",
		"ask 1 next; ok 1 {\"time\":5}; ask 1 next; ok 2 {\"time\":5}" },
	{ causes, NULL, "ask 1 next; ask 1 next; ok 2 {\"time\":5}; ok 1 {\"time\":4}" },
	{ causes, NULL, "ask 1 next; ask 1 next; ok 2 {\"time\":5}; late 1 {\"time\":4}" },
	{ output, NULL, "ask 1 read; ok 1 {\"type\":\"read_ok\",\"values\":{\"b\":[1,2.0],\"a\":2.0}}" },
	{ output, "Correct output: the", "ask 1 read; ok 1 {\"type\":\"read_ok\",\"values\":{\"a\":2}}" },
	{ output, "Correct output: the", "ask 1 read; ok 1 {\"type\":\"read_ok\",\"values\":{\"a\":3,\"b\":[1,2]}}" },
	{ output, "Correct output: the", "ask 1 read; ok 1 {\"type\":\"read_ok\",\"values\":{\"a\":2,\"b\":[2,1]}}" },
	{ output, "Correct output: the",
		"ask 1 read; ok 1 {\"type\":\"read_ok\",\"values\":{\"a\":2,\"b\":[1,2],\"\":1}}" },
	{ same_state, NULL, AROUND_REJECTION("ok 1 {\"values\":[1,2],\"hops\":1}", "ok 3 {\"values\":[2.0,1],\"hops\":2}") },
	{ same_state, NULL, AROUND_REJECTION("err 1 20", "err 3 20") },
	{ same_state, NULL, AROUND_REJECTION("err 1 11", "ok 3 {\"values\":[1]}") },
	{ same_state, CHANGED, AROUND_REJECTION("ok 1 {\"values\":[1]}", "ok 3 {\"values\":[1,7]}") },
	{ same_state, CHANGED, AROUND_REJECTION("ok 1 {\"values\":[1,2]}", "ok 3 {\"values\":[1]}") },
	{ same_state, CHANGED, AROUND_REJECTION("ok 1 {\"values\":[1,1,2]}", "ok 3 {\"values\":[1,2,2]}") },
	{ same_state, CHANGED, AROUND_REJECTION("err 1 20", "ok 3 {\"values\":[]}") },
	{ same_state, "a node answers read", AROUND_REJECTION("ok 1 {\"values\":[1]}", "msg 1 2") },
	{ spread, NULL, "msg 1 4; msg 2 4; msg 4 2; msg 4 1" },
	{ spread, "Parallelism: workers", "msg 1 4; msg 4 1; msg 2 4; msg 4 2" },
	{ spread, "Load balancing", "msg 1 4; msg 2 4; msg 4 1; msg 1 4; msg 4 1; msg 1 4" },
	{ versions, NULL, "ask 1 add 7; msg 1 2; ask 2 read; ok 2 {\"values\":[7]}; ask 1 read; ok 3 {\"values\":[]}" },
	{ versions, NULL, "ask 1 add 7; ask 2 add 8; ok 1 {}; ok 2 {}; msg 1 2; ask 2 read; ok 3 {\"values\":[8,7]}" },
	{ versions, NULL, "ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"values\":[7]}; ask 1 add 8; ask 1 read; "
		"ok 4 {\"values\":[7]}; ask 1 read; ok 5 {\"values\":[8]}" },
	{ versions, "quorum intersection: a read reflects every write acknowledged before it",
		"ask 1 add 7; ok 1 {}; msg 1 2; ask 2 read; ok 2 {\"values\":[]}" },
	{ versions, "no lost updates: a write replaces only the values that its client has read",
		"ask 1 add 7; ask 2 add 8; ok 1 {}; ok 2 {}; msg 1 2; ask 2 read; ok 3 {\"values\":[8]}" },
	{ versions, "Overwriting: a put replaces the values that its context covers",
		"ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"values\":[7]}; ask 1 add 8; "
		"ok 3 {}; ask 1 read; ok 4 {\"values\":[7,8]}" },
	{ versions, "integrity: a read returns only values that clients wrote",
		"ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"values\":[7,9]}" },
	{ versions, "no duplication: a read returns each value once",
		"ask 1 add 7; ok 1 {}; ask 1 read; ok 2 {\"values\":[7,7]}" },
	{ versions, "no shared state: nodes communicate only through messages",
		"ask 1 add 7; ok 1 {}; ask 2 read; ok 2 {\"values\":[7]}" },
	{ shares, NULL, LOOK "ok 1 {\"keys\":[\"a\",\"d\"]}; ok 2 {\"keys\":[\"c\",\"b\"]}; ok 3 {\"keys\":[]}" },
	{ shares, NULL, LOOK "ok 1 {\"keys\":[\"a\",\"d\",\"b\"]}; ok 2 {\"keys\":[\"c\"]}; ok 3 {\"keys\":[]}" },
	{ shares, "load balance: keys are spread evenly across the nodes",
		LOOK "ok 1 {\"keys\":[\"a\",\"d\",\"b\",\"c\"]}; ok 2 {\"keys\":[]}" },
	{ shares, "single ownership: each key is stored on exactly one node",
		LOOK "ok 1 {\"keys\":[\"a\",\"d\"]}; ok 2 {\"keys\":[\"c\"]}" },
	{ shares, "single ownership: each key is stored on exactly one node",
		LOOK "ok 1 {\"keys\":[\"a\",\"d\",\"b\"]}; ok 2 {\"keys\":[\"c\",\"b\"]}" },
	{ shares, "membership: only members store keys",
		LOOK "ok 1 {\"keys\":[\"a\",\"d\"]}; ok 2 {\"keys\":[\"c\"]}; ok 3 {\"keys\":[\"b\"]}" },
	{ shares, "integrity: a node stores only keys that clients wrote",
		LOOK "ok 1 {\"keys\":[\"a\",\"d\",\"e\"]}; ok 2 {\"keys\":[\"c\",\"b\"]}" },
	{ shares, NULL, LOOK LOOK "ok 1 {\"keys\":[\"a\",\"d\",\"b\"]}; ok 2 {\"keys\":[\"c\"]}; "
		"ok 4 {\"keys\":[\"a\",\"d\"]}; ok 5 {\"keys\":[\"c\",\"b\"]}" },
	{ shares, "minimal rebalancing: a membership change moves few keys",
		LOOK LOOK "ok 1 {\"keys\":[\"a\",\"b\"]}; ok 2 {\"keys\":[\"c\",\"d\"]}; "
		"ok 4 {\"keys\":[\"a\",\"d\"]}; ok 5 {\"keys\":[\"c\",\"b\"]}" },
};

static uint64_t happen(struct teller *w, int kind, int src, int dst, const char *type, struct slice body)
{
	bool message = kind == EVENT_SEND || kind == EVENT_RECV;
	struct event e = { .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst, .t_ns = w->t_ns, .arg = -1,
		.msg = message ? w->messages : 0, .type = trace_type(w->play.trace, slice_of(type)), .text = body };
	return trace_append(w->play.trace, &e);
}

static void tell_ask(struct teller *w, const char *step)
{
	struct play *p = &w->play;
	int node, value = 0, at = 0;
	char type[20];
	assert_int_equal(sscanf(step, "%*s %d %19s %n", &node, type, &at), 2);
	bool alone = sscanf(step + at, "%d", &value) == 1;
	struct op *op = history_add(p->history);
	*op = (struct op){ .client = (int)history_count(p->history), .node = node - 1, .shrinkable = true, .status = OP_MAYBE,
		.code = -1, .call_ns = w->t_ns, .return_ns = INT64_MAX };
	op->value = value;
	op->request = slice_of(alone ? play_text(p, "{\"type\":\"%s\",\"value\":%d}", type, value) :
		play_text(p, "{\"type\":\"%s\"%s%s}", type, step[at] ? "," : "", step + at));
	bool held = *step == 'h';
	w->messages += held;
	op->call_seq = happen(w, held ? EVENT_SEND : EVENT_CALL, lane_client(&p->lanes, op->client), op->node, type,
		op->request);
	if (held)
		happen(w, EVENT_RECV, lane_client(&p->lanes, op->client), op->node, type, SLICE_NONE);
	op->f = trace_type_name(p->trace, trace_at(p->trace, op->call_seq)->type).s;
}

static void tell_answer(struct teller *w, int number, struct slice body, int code)
{
	struct play *p = &w->play;
	struct op *op = history_at(p->history, (size_t)number - 1);
	op->answer = body;
	op->status = code ? OP_FAILED : OP_OK;
	op->code = (int16_t)code;
	op->return_ns = w->t_ns;
	op->return_seq = happen(w, EVENT_REPLY, op->node, lane_client(&p->lanes, op->client), "answer", body);
}

static void tell(struct teller *w, const char *step)
{
	int a, b, at = 0;
	w->t_ns += NS_PER_S;
	if (strncmp(step, "ask", 3) == 0 || strncmp(step, "hold", 4) == 0) {
		tell_ask(w, step);
	} else if (strcmp(step, "skip") == 0) {
		history_add(w->play.history)->status = OP_SKIPPED;
	} else if (sscanf(step, "ok %d %n", &a, &at) == 1) {
		tell_answer(w, a, slice_of(play_text(&w->play, "%s", step + at)), 0);
	} else if (sscanf(step, "late %d %n", &a, &at) == 1) {
		const struct op *op = history_at(w->play.history, (size_t)a - 1);
		happen(w, EVENT_REPLY, op->node, lane_client(&w->play.lanes, op->client), "answer",
			slice_of(play_text(&w->play, "%s", step + at)));
	} else if (sscanf(step, "err %d %d", &a, &b) == 2) {
		tell_answer(w, a, slice_of(play_text(&w->play, "{\"type\":\"error\",\"code\":%d}", b)), b);
	} else if (sscanf(step, "msg %d %d", &a, &b) == 2) {
		w->messages++;
		happen(w, EVENT_SEND, a - 1, b - 1, "news", SLICE("{\"type\":\"news\"}"));
		happen(w, EVENT_RECV, a - 1, b - 1, "news", SLICE_NONE);
	} else {
		int kind = sscanf(step, "kill %d", &a) == 1 ? EVENT_KILL : EVENT_READY;
		assert_true(kind == EVENT_KILL || sscanf(step, "start %d", &a) == 1);
		happen(w, kind, a - 1, a - 1, "", SLICE_NONE);
	}
}

/* True when the rule broke. */
static bool breaks(struct teller *w, const struct story *s)
{
	char steps[400], *rest = steps;
	snprintf(steps, sizeof steps, "%s", s->steps);
	for (char *step; (step = strsep(&rest, ";"));)
		tell(w, step + strspn(step, " "));
	if (setjmp(w->play.stop))
		return true;
	s->judge(&w->play);
	return false;
}

static void judge(const struct story *s)
{
	struct teller *w = teller_new(3);
	w->play.lab = &lab;
	w->play.test = &test;
	bool broken = breaks(w, s);
	const struct result *r = &w->result;
	if (broken != (s->rule != NULL) || (broken && strncmp(r->rule, s->rule, strlen(s->rule)) != 0))
		fail_msg("%s\n  expected: %s\n  broken: %s, %s", s->steps, s->rule ? s->rule : "no rule", r->rule,
			r->seen ? r->seen : "");
	if (broken)
		assert_true(r->expected && r->seen && r->hint && r->evidence[0]);
	for (size_t i = 1; i < EVIDENCE_MAX && r->evidence[i]; i++)
		assert_true(r->evidence[i - 1] < r->evidence[i]);
	teller_free(w);
}

static void stories_are_judged(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(stories); i++)
		judge(&stories[i]);
}

/* The key and the type decide, and not how the misfit is worded, even if a value looks like that wording. */
static void misfits_are_alike_by_key_and_type(void **)
{
	static const struct { const char *body, *other; bool is_alike; } cases[] = {
		{ "{\"a\":[\"x\"],\"b\":[]}", "{\"a\":[1,null],\"b\":[]}", true },
		{ "{\"a\":[\"it is not 1\"],\"b\":[]}", "{\"a\":[\"x\"],\"b\":[]}", true },
		{ "{\"a\":[\"x\"],\"b\":[]}", "{\"a\":[],\"b\":[\"x\"]}", false },
		{ "{\"a\":[\"x\"],\"b\":[]}", "{\"a\":7,\"b\":[]}", false },
		{ "{\"b\":[]}", "{\"b\":[]}", false },
		{ "{\"a\":[],\"b\":[]}", "{\"a\":[],\"b\":[]}", false },
	};
	struct play *p = xcalloc(1, sizeof *p);
	arena_init(&p->arena);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_int_equal(call_misfits_alike(p, "read_ok {a:[int] b:[int]}", slice_of(cases[i].body),
			slice_of(cases[i].other)), cases[i].is_alike);
	play_forget_json(p);
	arena_done(&p->arena);
	free(p);
}

/* Odd messages have no msg_id, so a node may do what they ask without an answer: none may be a right request. */
static void no_odd_message_is_right(void **state)
{
	static const struct call put[] = { { "put {key:text value:any mark?:text}", "put_ok {}", "", NULL }, { 0 } };
	static const struct lab odd = { .id = "lab", .calls = put };
	struct play *p = xcalloc(1, sizeof *p);
	struct slice body;
	size_t n = 0;
	(void)state;
	arena_init(&p->arena);
	p->lab = &odd;
	for (size_t i = 0; (body = call_garbage(p, i)).s; i++) {
		bool asks = slice_is(json_member(body, "type"), "\"put\"");
		if (asks && !call_misfit(p, put->ask, body))
			fail_msg("%s", body.s);
		n += asks;
	}
	assert_true(n >= 4);
	play_forget_json(p);
	arena_done(&p->arena);
	free(p);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stories_are_judged), cmocka_unit_test(misfits_are_alike_by_key_and_type),
		cmocka_unit_test(no_odd_message_is_right),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

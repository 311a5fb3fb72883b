/* ledger.c - puts what the nodes answered beside one another, number by number. */
#include "ledger.h"

#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/live_setup.h"
#include "judge/lab/need_field.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/lab/wording.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/scene.h"
#include "judge/play/voices.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "trace/op_facts.h"
#include "validation.h"

enum { AMOUNT_MAX = 1000 };

#define PAPER "Castro and Liskov (1999), "

static const struct wording
	two_requests = { "Agreement: correct replicas execute the same request at each sequence number", PAPER "section 4.2",
		"only one request is executed at sequence number {0}",
		"at sequence number {0}, {a} executed {x} ({@a}), but {b} executed {y} ({@b})",
		"trace sequence number {0} on both replicas. In which view did each get its request there, and with which "
		"votes? Did each have 2f + 1 matching votes?{z}", .kind = FINDING_SAFETY,
		.property = "agreement", .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM('a', "executed {x}") } },
	two_numbers = { "Exactly-once semantics: a request is executed once", PAPER "section 4.1",
		"{x} is executed at only one sequence number",
		"{a} executed it at sequence number {0} ({@a}), and {b} executed it at {1} ({@b})",
		"a primary can order a request twice. Does your replica remember and skip requests that it has already "
		"executed?", .property = "exactly-once semantics", .subject = SUBJECT("request", "{x}", 'c'),
		.kind = FINDING_SAFETY,
		.claims = { CLAIM('a', "executed it as {0}"), CLAIM_WRONG('b', "executed it as {1}") } },
	two_orders = { "Agreement: correct replicas execute the same request at each sequence number", PAPER "section 4.2",
		"{x} has the same sequence number at every replica",
		"{a} replied with sequence number {0} ({@a}), and {b} with {1} ({@b})",
		"find the first number at which the replies of {a} and {b} differ.{y} Did one execute without a quorum or out "
		"of order, skip a number, or fail to skip a request that it had already executed?", .kind = FINDING_SAFETY,
		.property = "agreement", .subject = SUBJECT("request", "{x}", 'c'),
		.claims = { CLAIM('a', "executed it as {0}"), CLAIM_WRONG('b', "executed it as {1}") } },
	two_sums = { "Correct replies: the sum reflects all earlier requests", PAPER "section 4.1",
		"the sum is {1} at sequence number {0} ({x})", "{a} replied with the sum {2} at {@a}",
		"did {a} skip a request, execute one twice, or execute requests out of order?", .kind = FINDING_SAFETY,
		.property = "correct replies", .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "returned the sum {2}") } },
	stale = { "Linearizability: a request sees all requests completed before it", PAPER "section 3",
		"a sequence number above {0}, since request {0} had completed at {@a}",
		"{x} was sent later, but got sequence number {1} at {@b}: {y}",
		"do these replicas reply from local state that may be stale? Reads must go through all three phases too",
		.kind = FINDING_SAFETY, .property = "linearizability", .subject = SUBJECT("request", "{x}", 'c'),
		.claims = { CLAIM('a', "completed number {0}"), CLAIM_WRONG('b', "gave it number {1}") } };

/* One node's answer to one request. */
struct entry {
	int64_t number, sum;
	const struct op *op;
	uint64_t seq;
};

struct ledger {
	struct entry *entry; /* of nodes that do not lie, by number, adds first; then as they came */
	size_t n, cap;
	const struct op **asked[CLIENTS_MAX]; /* each client's requests, by their msg_id */
	size_t ids;
};

const struct call ledger_calls[] = {
	{ "add {amount:int}", "add_ok {number:int sum:int}",
		"adds to the sum, and returns the request's sequence number and the new sum", NULL, CALL_WRITES, .to = "all" },
	{ "read {}", "read_ok {number:int sum:int}", "returns the request's sequence number and the current sum", NULL,
		CALL_READS, .to = "all" },
	{ 0 },
};

static const struct op *read_sum(struct play *p)
{
	const struct op *read = play_send(p, ALL_NODES, "{\"type\":\"read\"}");
	play_wait(p, read);
	need_answer(p, read);
	return read;
}

static struct finding_claim claim_sum(struct play *p, const struct op *read, bool is_wrong)
{
	return (struct finding_claim){ .seq = read->return_seq, .node = LANE_NONE, .is_wrong = is_wrong,
		.says = play_text(p, "returned the sum %lld", (long long)field_int_or(read->answer, "sum", 0)) };
}

static void need_same_sum(struct play *p, const struct op *before, const struct op *after, const char *rule,
	const char *expected, const char *hint)
{
	if (!fields_same(before->answer, after->answer, "sum"))
		FAIL_OPS(p, OPS(before, after), .rule = rule, .expected = expected, .seen = say_answer(p, after), .hint = hint,
			.kind = FINDING_SAFETY, .property = "input validation", .subject = SUBJECT("request", "add", 0),
			.claims = { claim_sum(p, before, false), claim_sum(p, after, true) });
}

void ledger_need_validation(struct play *p)
{
	static const char *const bad_amounts[] = { "{\"type\":\"add\",\"amount\":\"five\"}",
		"{\"type\":\"add\",\"amount\":1.5}", "{\"type\":\"add\",\"amount\":true}", "{\"type\":\"add\"}", NULL };
	const struct op *first = read_sum(p);
	need_rejected(p, ALL_NODES, bad_amounts);
	const struct op *before = read_sum(p);
	need_same_sum(p, first, before, "input validation: a rejected request has no effect",
		"the same sum before and after four adds that got error 12",
		"does the handler return after it has replied with the error?");
	for (int i = 0; i < play_nodes(p); i++) {
		play_throw(p, i, SLICE("{\"type\":\"add\",\"amount\":7}"));
		play_throw(p, i, SLICE("{\"type\":\"read\"}"));
	}
	const struct op *after = read_sum(p);
	need_same_sum(p, before, after, "input validation: a request without a msg_id is ignored",
		"the same sum before and after an add without a msg_id",
		"does your replica check for a msg_id before it keeps a request?");
}

void ledger_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	static const int64_t awkward[] = { 0, 5, 5, -5, -1, INT64_C(3000000000), -INT64_C(5000000000) };
	(void)op, (void)arg;
	int64_t amount = rng_between(rng, 1, AMOUNT_MAX);
	if (swarm_option(p, "awkward amounts"))
		amount = awkward[amount % (int64_t)ARRAY_LEN(awkward)];
	if (rng_below(rng, 4) == 0)
		buf_str(body, "{\"type\":\"read\"}");
	else
		buf_printf(body, "{\"type\":\"add\",\"amount\":%lld}", (long long)amount);
}

void ledger_next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct load_access *access = arg;
	(void)p, (void)op;
	if (access->is_read)
		buf_str(body, "{\"type\":\"read\"}");
	else
		buf_printf(body, "{\"type\":\"add\",\"amount\":%lld}", (long long)rng_between(rng, 1, AMOUNT_MAX));
}

void ledger_live_request(struct play *p, struct op *op)
{
	const int64_t far = INT64_C(1) << 40;
	int64_t amount = field_int_or(op->request, "amount", far);
	if (op_is(op, "add") && (amount >= far || amount <= -far))
		live_exclude(p, op, "an amount is so large that a correct node may round the sum");
}

/* --- reading --- */

static bool is_add(const struct op *op) { return strcmp(op->f, "add") == 0; }

static int64_t number_of(const struct op *op) { return field_int_or(op->answer, "number", -1); }
static int64_t amount_of(const struct op *op) { return field_int_or(op->request, "amount", 0); }

static int by_number(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;
	if (x->number != y->number)
		return x->number < y->number ? -1 : 1;
	if (is_add(x->op) != is_add(y->op))
		return is_add(x->op) ? -1 : 1;
	return x->seq < y->seq ? -1 : x->seq > y->seq;
}

static void note_requests(struct play *p, struct ledger *l)
{
	const struct history *h = play_history(p);
	l->ids = 2;
	for (size_t i = 0; i < history_count(h); i++)
		l->ids += op_counts(history_at(h, i));
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		int64_t id = op_counts(op) ? voices_request_id(p, op) : -1;
		if (id < 0 || (size_t)id >= l->ids)
			continue;
		if (!l->asked[op->client])
			l->asked[op->client] = arena_zero(play_arena(p), l->ids * sizeof(struct op *));
		l->asked[op->client][id] = op;
	}
}

static void take_answer(struct play *p, struct ledger *l, const struct event *e)
{
	int client = e->dst - lane_client(play_lanes(p), 0);
	const struct event *request = trace_request(play_trace(p), e);
	uint64_t id = request ? (uint64_t)trace_request_id(play_trace(p), request) : UINT64_MAX;
	const struct op *op = id < l->ids && l->asked[client] ? l->asked[client][id] : NULL;
	if (!op || event_is(p, e, "error") || (play_traitors(p) & lane_bit(e->src)))
		return;
	int64_t number, sum;
	if (!have_int_field(p, e, "number", &number, "the comparison of all replies") ||
		!have_int_field(p, e, "sum", &sum, "the comparison of all replies") || number < 0)
		return;
	l->entry = arena_room(play_arena(p), l->entry, l->n, &l->cap, sizeof *l->entry);
	l->entry[l->n++] = (struct entry){ number, sum, op, e->seq };
}

static struct ledger *ledger_read(struct play *p)
{
	struct ledger *l = arena_zero(play_arena(p), sizeof *l);
	note_requests(p, l);
	for (uint64_t s = 1; s <= trace_count(play_trace(p)); s++)
		if (trace_at(play_trace(p), s)->kind == EVENT_REPLY)
			take_answer(p, l, trace_at(play_trace(p), s));
	if (l->n)
		qsort(l->entry, l->n, sizeof *l->entry, by_number);
	return l;
}

/* --- the rules --- */

static const char *say_request(struct play *p, const struct op *op)
{
	const char *client = lane_name(play_lanes(p), lane_client(play_lanes(p), op->client));
	return is_add(op) ? play_text(p, "%s's add %lld", client, (long long)amount_of(op)) :
		play_text(p, "%s's read", client);
}

static bool divides(const struct entry *a, const struct entry *b)
{
	return a->number == b->number && is_add(a->op) && is_add(b->op) && a->op != b->op;
}

/* The question, if a replica had announced a new view before either reply; or else "". */
static const char *if_view_changed(struct play *p, const struct entry *a, const struct entry *b, const char *question)
{
	const struct event *e = event_after(p, 0, EVENT_SEND, "new_view");
	return e && (e->seq < a->seq || e->seq < b->seq) ? question : "";
}

static _Noreturn void fail_divided(struct play *p, const struct entry *a, const struct entry *b,
	struct ledger_cause cause)
{
	const char *one = say_request(p, a->op), *other = say_request(p, b->op);
	if (strcmp(one, other) == 0)
		other = play_text(p, "%s add %lld", b->op->call_seq > a->op->call_seq ? "a later" : "an earlier",
			(long long)amount_of(b->op));
	struct finding_claim second = CLAIM(b->seq, play_text(p, "executed %s", other));
	second.is_wrong = !cause.claim.says;
	FAIL_AS(p, &two_requests, .at = { a->seq, b->seq, a->op->call_seq, b->op->call_seq }, .n = { a->number },
		.text = { one, other,
			if_view_changed(p, a, b, " If the view changed, was the latest prepared request carried over?") },
		.lesson_rule = cause.lesson_rule, .claims = { second, cause.claim });
}

static void need_one_request(struct play *p, const struct ledger *l, ledger_cause_finder find_cause)
{
	for (size_t i = 1; i < l->n; i++) {
		const struct entry *a = &l->entry[i - 1], *b = &l->entry[i];
		if (divides(a, b))
			fail_divided(p, a, b, find_cause ? find_cause(p, a->number) : (struct ledger_cause){ 0 });
	}
}

static int by_request(const void *a, const void *b)
{
	const struct entry *x = a, *y = b;
	return x->op != y->op ? (x->op->call_seq < y->op->call_seq ? -1 : 1) : by_number(a, b);
}

/* One replica has answered this request with two sequence numbers. */
static bool is_repeated(struct play *p, const struct ledger *l, const struct op *op)
{
	const struct entry *last[NODES_MAX] = { 0 };
	for (const struct entry *e = l->entry; e < l->entry + l->n; e++) {
		int node = trace_at(play_trace(p), e->seq)->src;
		if (e->op != op)
			continue;
		if (last[node] && last[node]->number != e->number)
			return true;
		last[node] = e;
	}
	return false;
}

static void need_one_number(struct play *p, const struct ledger *l)
{
	struct entry *all = arena_alloc(play_arena(p), (l->n + 1) * sizeof *all);
	if (l->n)
		memcpy(all, l->entry, l->n * sizeof *all);
	qsort(all, l->n, sizeof *all, by_request);
	for (size_t i = 1; i < l->n; i++)
		if (all[i].op == all[i - 1].op && is_add(all[i].op) && all[i].number != all[i - 1].number)
			FAIL_AS(p, is_repeated(p, l, all[i].op) ? &two_numbers : &two_orders,
				.at = { all[i - 1].seq, all[i].seq, all[i].op->call_seq }, .n = { all[i - 1].number, all[i].number },
				.text = { say_request(p, all[i].op), if_view_changed(p, &all[i - 1], &all[i],
					" If the view changed, was that request carried over, using only verified certificates?") });
}

/* An add that no node answered may have been executed somewhere, and nobody knows at which number. */
static bool is_complete(struct play *p, const struct ledger *l)
{
	const struct history *h = play_history(p);
	size_t adds = 0, numbered = 0;
	for (size_t i = 0; i < history_count(h); i++)
		adds += op_counts(history_at(h, i)) && is_add(history_at(h, i));
	for (size_t i = 0; i < l->n; i++)
		numbered += is_add(l->entry[i].op) && (i == 0 || l->entry[i].op != l->entry[i - 1].op);
	return adds == numbered;
}

/* Unless the ledger is complete, an unknown add may have any number without an answer, and the sum starts afresh. */
static bool follows_gap(const struct ledger *l, size_t i)
{
	int64_t previous = i ? l->entry[i - 1].number : 0;
	return l->entry[i].number - previous > is_add(l->entry[i].op);
}

static void need_sums(struct play *p, const struct ledger *l)
{
	bool has_gaps = !is_complete(p, l);
	int64_t sum = 0;
	const struct entry *before = NULL; /* the last add */
	for (size_t i = 0; i < l->n; i++) {
		const struct entry *e = &l->entry[i];
		if (is_add(e->op) && (!before || before->op != e->op)) {
			sum = (int64_t)((uint64_t)sum + (uint64_t)amount_of(e->op));
			before = e;
		}
		if (has_gaps && follows_gap(l, i))
			sum = e->sum;
		if (e->sum != sum)
			FAIL_AS(p, &two_sums, .at = { e->seq, before && before->seq != e->seq ? before->seq : 0,
				before ? before->op->call_seq : 0 },
				.n = { e->number, sum, e->sum }, .text = { !before ? "no add has a lower number" : play_text(p,
					"the latest addition was %s, at sequence number %lld",
					say_request(p, before->op), (long long)before->number) },
				.claims = { CLAIM(before && before->seq != e->seq ? before->seq : 0,
					play_text(p, "returned the sum %lld", (long long)(before ? before->sum : 0))) });
	}
}

static int by_call(const void *a, const void *b)
{
	const struct op *x = *(const struct op *const *)a, *y = *(const struct op *const *)b;
	return x->call_seq < y->call_seq ? -1 : x->call_seq > y->call_seq;
}

/* A user may ask a single replica, whose reply alone proves nothing. */
static bool has_quorum(struct play *p, const struct op *op)
{
	return op->status == OP_OK && (op->alike || !play_is_live(p));
}

/* A read may have the number of the add before it: it changes nothing. */
static void need_fresh(struct play *p)
{
	const struct history *h = play_history(p);
	size_t n = 0, ended = 0;
	const struct op **calls = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *calls), **ends;
	for (size_t i = 0; i < history_count(h); i++)
		if (op_counts(history_at(h, i)) && has_quorum(p, history_at(h, i)))
			calls[n++] = history_at(h, i);
	ends = arena_alloc(play_arena(p), (n + 1) * sizeof *ends);
	memcpy(ends, calls, n * sizeof *ends);
	qsort(calls, n, sizeof *calls, by_call);
	qsort(ends, n, sizeof *ends, compare_op_returns);
	const struct op *newest = NULL; /* of those that had ended */
	for (size_t i = 0; i < n; i++) {
		for (; ends[ended]->return_seq < calls[i]->call_seq; ended++)
			if (is_add(ends[ended]) && (!newest || number_of(ends[ended]) > number_of(newest)))
				newest = ends[ended];
		int64_t number = number_of(calls[i]), least = newest ? number_of(newest) : 0;
		if (!newest && number < 0)
			FAIL_OPS(p, OPS(calls[i]), .rule = "Reply format: a sequence number is not negative", .kind = FINDING_OTHER,
				.expected = "the request's sequence number in \"number\"", .seen = say_answer(p, calls[i]),
				.property = "correct replies");
		if (newest && (number < least || (number == least && is_add(calls[i]))))
			FAIL_AS(p, &stale, .at = { newest->return_seq, calls[i]->return_seq, calls[i]->call_seq, newest->call_seq },
				.n = { least, number }, .text = { say_request(p, calls[i]), say_voices(p, calls[i]) });
	}
}

struct repliers {
	const struct op *op;
	uint64_t read;
	lane_set missing;
};

static bool have_all_replied(struct play *p, void *arg)
{
	struct repliers *r = arg;
	while (r->read < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++r->read);
		if (voices_answers(p, e, r->op))
			r->missing &= ~lane_bit(e->src);
	}
	return !r->missing;
}

void ledger_need_all_replies(struct play *p, int64_t limit_ms, const char *hint)
{
	size_t n = history_count(play_history(p));
	const struct op *op = n ? history_at(play_history(p), n - 1) : NULL;
	if (!op || op->status != OP_OK || !day_is_whole(p))
		return;
	struct repliers r = { op, op->call_seq, scene_all(p) & ~play_traitors(p) };
	if (have_all_replied(p, &r) || play_until(p, have_all_replied, &r, limit_ms) ||
		!play_supports(p, EXACT_TIME, "a reply from every correct replica"))
		return;
	struct finding f = { .kind = FINDING_LIVENESS, .rule = "Liveness: every correct replica executes each request",
		.source = SOURCE_GUIDE ", Contract", .nodes = r.missing, .hint = hint,
		.expected = play_text(p, "a reply to the last request, %s, from every correct replica",
			play_quote(p, op->request)),
		.seen = play_text(p, "none from %s, %lld s after it had succeeded", say_nodes(p, r.missing),
			(long long)(limit_ms / 1000)),
		.evidence = { op->call_seq, op->return_seq }, .property = "catching up",
		.subject = SUBJECT("request", say_request(p, op), op->call_seq),
		.claims = { CLAIM(op->return_seq, "executed it") } };
	for (lane_set rest = r.missing; rest; rest &= rest - 1)
		finding_add_claim(&f, (struct finding_claim)CLAIM_NEVER(lane_first(rest), "never replied to it"));
	play_fail(p, &f);
}

/* --- the judge --- */

static void tell_divided(struct play *p, const struct ledger *l)
{
	int64_t divided = 0, last = -1;
	for (size_t i = 1; i < l->n; i++)
		if (divides(&l->entry[i - 1], &l->entry[i]) && l->entry[i].number != last) {
			last = l->entry[i].number;
			divided++;
		}
	play_measure(p, "sequence numbers with conflicts", (double)divided, "", "not graded");
	play_note(p, "%d of %d replicas are Byzantine, more than PBFT tolerates, so disagreement does not fail this test",
		lane_set_count(play_traitors(p)), play_nodes(p));
}

void ledger_judge(struct play *p) { ledger_judge_with_causes(p, NULL); }

void ledger_judge_with_causes(struct play *p, ledger_cause_finder find_cause)
{
	const struct ledger *l = ledger_read(p);
	if (!play_is_live(p) && lane_set_count(play_traitors(p)) > (play_nodes(p) - 1) / 3) {
		tell_divided(p, l);
		return;
	}
	need_one_request(p, l, find_cause);
	need_one_number(p, l);
	need_sums(p, l);
	need_fresh(p);
}

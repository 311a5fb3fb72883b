/* order.c - one order explains every answer: a lab's requests and answers, told to the checker, and its report. */
#include "carried.h"
#include "claims.h"
#include "field.h"
#include "hard_history.h"
#include "kit.h"
#include "live_check.h"
#include "live_registers.h"
#include "order_cause.h"
#include "suspects.h"

enum { CORE_SHOWN = 6, ANSWERED = 50 /* percent */ };

/* The node was down when it was asked: nothing can have happened. */
static bool has_arrived(struct play *p, const struct op *op)
{
	if (trace_at(play_trace(p), op->call_seq)->kind != EVENT_SEND)
		return true;
	const struct event *end = message_end(p, op->call_seq);
	return !end || end->kind != EVENT_DROP;
}

static bool order_op(struct play *p, const struct object *o, const struct op *op, size_t index, struct lin_op *out)
{
	bool refused = op->status == OP_FAILED && o->refusal && op->code == o->refusal;
	if (!op_counts(op) || (op->status == OP_FAILED && !refused) || !has_arrived(p, op))
		return false;
	bool known = op->status == OP_OK || refused;
	*out = (struct lin_op){ .call = op->call_seq, .ret = known ? op->return_seq : LIN_MAYBE, .client = op->client,
		.result = !refused, .index = index };
	return o->take(p, op, out);
}

/* The requests that got a definite error, as if they might have taken effect. */
static struct lin_history rejected_ops(struct play *p, const struct object *o)
{
	const struct history *h = play_history(p);
	struct lin_history all = { arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *all.op), 0 };
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		if (!op_counts(op) || op->status != OP_FAILED || (o->refusal && op->code == o->refusal) || !has_arrived(p, op))
			continue;
		all.op[all.n] = (struct lin_op){ .call = op->call_seq, .ret = LIN_MAYBE, .client = op->client, .result = 1,
			.index = i };
		all.n += o->take(p, op, &all.op[all.n]);
	}
	return all;
}

/* --- words --- */

static const char *say_op(struct play *p, const struct object *o, const struct lin_op *one)
{
	const struct op *op = history_at(play_history(p), one->index);
	struct lin_op shown = *one;
	struct buf b = BUF_EMPTY;
	if (op->status == OP_OK) /* perhaps only after the answer that fits no more */
		shown.ret = op->return_seq;
	if (o->key)
		buf_printf(&b, "%s: ", json_get_string(play_json(p, op->request), o->key, "?"));
	(o->key ? o->model->part : o->model)->show_op(&b, &shown);
	if (op->code == ERROR_NO_KEY)
		buf_str(&b, " (error 20)");
	const char *answered = lin_is_maybe(&shown) ? "" : play_text(p, ", completed at %s", say_time(p, op->return_ns));
	const char *text = play_text(p, "%s, invoked at %s%s", buf_cstr(&b), say_time(p, op->call_ns), answered);
	buf_done(&b);
	return text;
}

/* "ran read -> 5". An operation without a reply is claimed at its request. */
static struct finding_claim claim_of(struct play *p, const struct object *o, const struct lin_op *one, bool is_wrong)
{
	const struct op *op = history_at(play_history(p), one->index);
	struct lin_op shown = *one;
	struct buf b = BUF_EMPTY;
	if (op->status == OP_OK)
		shown.ret = op->return_seq;
	(o->key ? o->model->part : o->model)->show_op(&b, &shown);
	struct finding_claim claim = { .seq = op->return_seq ? op->return_seq : op->call_seq, .is_wrong = is_wrong,
		.says = play_text(p, "%s %s", lin_is_maybe(&shown) ? "received" : "served", buf_cstr(&b)) };
	buf_done(&b);
	return claim;
}

/* The key of the operation whose reply fits no order, or else that operation. */
static struct finding_subject subject_of(struct play *p, const struct object *o, const struct lin_op *last)
{
	const struct op *op = history_at(play_history(p), last->index);
	struct slice key = field_value(op->request, o->key ? o->key : "key");
	if (key.s)
		return (struct finding_subject)SUBJECT(o->key ? o->key : "key", subject_name(p, key), 0);
	return (struct finding_subject)SUBJECT("request", op->f, op->call_seq);
}

static const char *hint_for(struct play *p, const struct object *o, const struct op *const *ops, size_t n)
{
	const char *hint = o->diagnose ? o->diagnose(p, ops, n) : NULL;
	return hint ? hint : o->hint;
}

static _Noreturn void fail_broken(struct play *p, const struct object *o, const struct lin_op *one,
	const struct lin_op *last)
{
	const struct op *op = history_at(play_history(p), one->index), *then = history_at(play_history(p), last->index);
	uint64_t kill = 0;
	const char *crash = say_crash(p, op->call_seq, then->return_seq, &kill);
	FAIL_OPS(p, OPS(op, then), .rule = "linearizability: an acknowledged operation takes effect",
		.expected = "every reply reflects the operations that completed before it",
		.seen = play_text(p, "%s%s; then %s. The replies are consistent only if the first of these operations never took "
			"effect", say_op(p, o, one), crash, say_op(p, o, last)),
		.hint = suspect_informed_crash(p, op->call_seq, then->return_seq) ?
			"what became of the first operation at the node that answered the second? Was the first operation durable "
			"when it was acknowledged, or did a node undo it during recovery? If a node recovered it as still pending, "
			"did the second operation wait for it?" :
			"the second reply ignores the first operation. Which node sent that reply, and was its state up to date?",
		.evidence = { kill },
		.property = "linearizability", .subject = subject_of(p, o, last),
		.claims = { claim_of(p, o, one, false), CLAIM(kill, "crashed"), claim_of(p, o, last, true) });
}

/* The first message in which the node passed on the value of a request before it replied; 0: none. */
static uint64_t passed_on(struct play *p, const struct op *op)
{
	enum { SMALLEST_TRACEABLE = 100 }; /* smaller numbers occur in messages for other reasons */
	int64_t value = field_int_or(op->request, "value", 0);
	const struct event *e = value < SMALLEST_TRACEABLE ? NULL :
		next_carrying(p, EVENT_SEND, value, op->call_seq, op->return_seq, lane_bit(op->node), ANY_LANE);
	return e ? e->seq : 0;
}

static _Noreturn void fail_refused(struct play *p, const struct object *o, const struct lin_op *one,
	const struct lin_op *last)
{
	const struct op *op = history_at(play_history(p), one->index), *then = history_at(play_history(p), last->index);
	struct lin_op answered = *one;
	answered.ret = op->return_seq;
	answered.result = 0;
	uint64_t sent = passed_on(p, op);
	struct finding_subject subject = subject_of(p, o, last);
	if (strcmp(subject.kind, "request") == 0)
		subject = (struct finding_subject)SUBJECT("request", op->f, op->call_seq);
	FAIL_OPS(p, OPS(op, then), .rule = "definite failure: a rejected operation has no effect",
		.expected = play_text(p, "no effect, because error %d guarantees that the operation was not and will not be applied",
			(int)op->code),
		.seen = play_text(p, "%s, with error %d; then %s. The replies are consistent only if the rejected operation took "
			"effect", say_op(p, o, &answered), (int)op->code, say_op(p, o, last)),
		.hint = play_text(p, "which nodes had already received this request when it was rejected, and did one of them "
			"apply it later?%s", !sent ? "" : play_text(p, " Its value was already sent (%s), so the outcome was "
			"unknown, which needs an indefinite error", hint_cite(p, sent))),
		.property = "definite failure", .subject = subject,
		.claims = { CLAIM(sent, "sent its value on"), CLAIM_WRONG(op->return_seq, play_text(p, "rejected %s", op->f)),
			claim_of(p, o, last, false) });
}

static _Noreturn void fail_half(struct play *p, const struct object *o, const struct lin_op *half,
	const struct lin_op *first, const struct lin_op *last)
{
	const struct history *h = play_history(p);
	uint64_t kill = 0;
	const char *crash = say_crash(p, half->call, last->ret, &kill);
	const struct op *ops[] = { history_at(h, half->index), history_at(h, first->index), history_at(h, last->index) };
	play_fail_ops(p, ops, ARRAY_LEN(ops), (struct finding){
		.rule = "linearizability: once an operation is visible, it stays visible",
		.expected = play_text(p, "once a reply reflects the operation (%s), all later replies do", say_op(p, o, half)),
		.seen = play_text(p, "one reply reflects it (%s), but a later one does not (%s)%s", say_op(p, o, first),
			say_op(p, o, last), crash),
		.hint = hint_for(p, o, ops, ARRAY_LEN(ops)), .evidence = { kill },
		.property = "linearizability", .subject = subject_of(p, o, last),
		.claims = { claim_of(p, o, half, false), claim_of(p, o, first, false), claim_of(p, o, last, true) } });
}

/* If the core is too long to show, its first operations stay, and the one whose reply came last. */
static size_t choose_shown(const struct lin_history *story, const struct lin_report *r, size_t shown[CORE_SHOWN])
{
	size_t n = 0, last = 0;
	for (size_t i = 0; i < r->core_n; i++) {
		const struct lin_op *op = &story->op[r->core[i]], *latest = &story->op[r->core[last]];
		if (!lin_is_maybe(op) && (lin_is_maybe(latest) || op->ret > latest->ret))
			last = i;
		if (n < CORE_SHOWN)
			shown[n++] = i;
	}
	if (last >= CORE_SHOWN)
		shown[CORE_SHOWN - 1] = last;
	return n;
}

static void cite_update(struct play *p, const struct lin_op *update, struct finding *f)
{
	const struct op *op = update ? history_at(play_history(p), update->index) : NULL;
	if (op)
		finding_add_evidence(f, op->status == OP_OK ? op->return_seq : op->call_seq);
}

static _Noreturn void fail_core(struct play *p, const struct object *o, const struct lin_history *story,
	struct lin_report r, const struct lin_op *last, bool only_reads, struct order_context context)
{
	const struct op *ops[CORE_SHOWN];
	size_t shown[CORE_SHOWN], n = choose_shown(story, &r, shown);
	struct buf b = BUF_EMPTY;
	for (size_t i = 0; i < n; i++) {
		const struct lin_op *one = &story->op[r.core[shown[i]]];
		ops[i] = history_at(play_history(p), one->index);
		buf_printf(&b, "%s(%zu) %s", !i ? "" : shown[i] > i ? "; ...; " : "; ", shown[i] + 1, say_op(p, o, one));
	}
	const char *these = r.core_n == 1 ? "this reply" :
		play_text(p, "these %zu %s", r.core_n, only_reads ? "replies" : "operations");
	const char *seen = play_text(p, "no sequential order%s explains %s: %s%s", only_reads ? " of the updates" : "", these,
		buf_cstr(&b), n && shown[n - 1] + 1 < r.core_n ? "; ..." : "");
	buf_done(&b);
	struct finding f = { .rule = "linearizability: the system behaves like a single copy",
		.source = "Herlihy and Wing: Linearizability (1990)",
		.expected = "each operation appears to take effect at one instant between its request and its reply",
		.seen = seen, .hint = hint_for(p, o, ops, n), .property = "linearizability", .subject = subject_of(p, o, last) };
	size_t wrong = 0;
	for (size_t i = 0; i < n; i++)
		wrong = ops[i]->return_seq > ops[wrong]->return_seq ? i : wrong;
	for (size_t i = 0; i < n; i++)
		finding_add_claim(&f, claim_of(p, o, &story->op[r.core[shown[i]]], i == wrong));
	cite_update(p, context.source, &f);
	cite_update(p, only_reads ? context.newer : NULL, &f);
	(play_fail_ops)(p, ops, n, f);
}
#define fail_core(p, ...) fail_core(CHECK_HERE(p), __VA_ARGS__)

static _Noreturn void fail_order(struct play *p, const struct object *o, struct order_search *s,
	const struct lin_history *story, const struct lin_history *all)
{
	struct lin_history rejected = rejected_ops(p, o);
	struct order_cause c = order_find_cause(s, story, &rejected);
	if (c.kind == ORDER_LOST)
		fail_broken(p, o, &c.update, &c.last);
	if (c.kind == ORDER_VANISHED)
		fail_half(p, o, &c.update, &c.first, &c.last);
	if (c.kind == ORDER_REJECTED)
		fail_refused(p, o, &c.update, &c.last);
	bool only_reads = order_find_core(s, story, CORE_SHOWN, &c.report);
	struct lin_history earlier = *all; /* a verdict cites nothing after its failure */
	while (earlier.n && earlier.op[earlier.n - 1].call > c.last.ret)
		earlier.n--;
	fail_core(p, o, story, c.report, &c.last, only_reads, order_find_context(o->model, &earlier, &c.last));
}

/* The searches for a cause would give up on such a history too, so a failure shows only the contradiction. */
static void need_hard_order(struct play *p, const struct object *o, const struct lin_history *all)
{
	struct lin_report r = hard_history_decide(p, o->model, o->order, all);
	if (r.verdict == LIN_FAIL)
		fail_core(p, o, all, r, &all->op[r.core[r.core_n - 1]], false, (struct order_context){ 0 });
}

/* With few answers nobody can tell what has happened. */
static void need_most_answers(struct play *p, const struct lin_history *all)
{
	size_t open = 0;
	for (size_t i = 0; i < all->n; i++)
		open += lin_is_maybe(&all->op[i]);
	if (2 * open > all->n)
		need_answers(p, ANSWERED);
}

void need_order(struct play *p, const struct object *o)
{
	const struct history *h = play_history(p);
	struct lin_history all = { arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *all.op), 0 };
	for (size_t i = 0; i < history_count(h); i++)
		all.n += order_op(p, o, history_at(h, i), i, &all.op[all.n]);
	play_measure(p, "requests checked", (double)all.n, "", NULL);
	if (play_is_live(p) && o->order == LIN_REAL_TIME && lin_has_registers(o->model)) {
		all = live_registers_find_violation(p, o->model, all);
		if (!all.n)
			return;
	}
	if (o->rules)
		o->rules(p, all.op, all.n);
	if (!o->allows_timeouts && !play_test(p)->storms) /* a storm may well leave most requests unanswered */
		need_most_answers(p, &all);
	if (o->order == LIN_REAL_TIME && hard_history_passes_quickly(play_arena(p), o->model, &all))
		return;
	struct order_search search = { play_arena(p), o->model, o->order, ORDER_UNLIMITED };
	struct lin_history story = all;
	int verdict = order_find_violation(&search, &story);
	if (verdict == LIN_FAIL)
		fail_order(p, o, &search, &story, &all);
	if (verdict == LIN_UNKNOWN)
		need_hard_order(p, o, &all);
}

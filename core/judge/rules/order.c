/* order.c - one order explains every answer: a lab's requests and answers, told to the checker, and its report. */
#include "judge/check/order_cause.h"
#include "judge/check/register_scan.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/late_replies.h"
#include "judge/play/diagnosis/op_claims.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "judge/play/live/live_registers.h"
#include "trace/field.h"
#include "carried.h"
#include "hard_history.h"

enum { CORE_SHOWN = 6, ANSWERED = 50 /* percent */ };
enum { SMALLEST_TRACEABLE = 100 }; /* smaller numbers occur in messages for other reasons */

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

/* The successful reply to an update, if it came after its client had given up; or NULL. */
static const struct event *late_success(struct play *p, const struct lin_op *one)
{
	const struct event *reply = late_reply_to(p, history_at(play_history(p), one->index));
	bool has_result = one->f != LIN_WRITE && one->f != LIN_CAS && one->f != LIN_APPEND;
	return reply && !has_result && !event_is(p, reply, "error") ? reply : NULL;
}

/* A verdict uses every reply in the trace, even one that came after the answer that fits no more. */
static struct lin_op with_outcome(struct play *p, const struct lin_op *one)
{
	const struct op *op = history_at(play_history(p), one->index);
	const struct event *late = late_success(p, one);
	struct lin_op shown = *one;
	if (op->status == OP_OK || late)
		shown.ret = late ? late->seq : op->return_seq;
	return shown;
}

static const char *say_op(struct play *p, const struct object *o, const struct lin_op *one)
{
	const struct op *op = history_at(play_history(p), one->index);
	const struct event *late = late_success(p, one);
	struct lin_op shown = with_outcome(p, one);
	struct buf b = BUF_EMPTY;
	if (o->key)
		buf_printf(&b, "%s: ", json_get_string(play_json(p, op->request), o->key, "?"));
	(o->key ? o->model->part : o->model)->show_op(&b, &shown);
	if (op->code == ERROR_NO_KEY)
		buf_str(&b, " (error 20)");
	const char *answered = lin_is_maybe(&shown) ? "" : play_text(p, ", completed at %s%s",
		say_time(p, late ? late->t_ns : op->return_ns), late ? " (after its client had given up)" : "");
	const char *text = play_text(p, "%s, invoked at %s%s", buf_cstr(&b), say_time(p, op->call_ns), answered);
	buf_done(&b);
	return text;
}

/* "ran read -> 5". An operation without a reply is claimed at its request. */
static struct finding_claim claim_of(struct play *p, const struct object *o, const struct lin_op *one, bool is_wrong)
{
	const struct op *op = history_at(play_history(p), one->index);
	struct lin_op shown = with_outcome(p, one);
	struct buf b = BUF_EMPTY;
	(o->key ? o->model->part : o->model)->show_op(&b, &shown);
	struct finding_claim claim = { .seq = serving_event(p, op), .is_wrong = is_wrong,
		.says = play_text(p, "%s %s", lin_is_maybe(&shown) || late_success(p, one) ? "received" : "served", buf_cstr(&b)) };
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

/* `after_update` follows the description of the cause's update. */
static const char *tell(struct play *p, const struct object *o, const struct order_cause *c, const char *after_update)
{
	const struct lin_op *ops[ORDER_STORY_MAX];
	const char *texts[ORDER_STORY_MAX];
	size_t n = order_story(c, ops);
	for (size_t i = 0; i < n; i++)
		texts[i] = play_text(p, "%s%s", say_op(p, o, ops[i]), ops[i] == &c->update ? after_update : "");
	return play_text(p, "%s%s", c->kind == ORDER_STALE ? "stale read: " : "",
		order_tell(play_arena(p), c->kind, texts, n));
}

/* If one node served both, the first message that brought it the stale read's value after the update; otherwise 0. */
static uint64_t return_of_old_value(struct play *p, const struct op *update, const struct op *read)
{
	int64_t value = field_int_or(read->answer, "value", 0);
	int server = trace_at(play_trace(p), serving_event(p, read))->src;
	if (value < SMALLEST_TRACEABLE || server != trace_at(play_trace(p), serving_event(p, update))->src)
		return 0;
	const struct event *e = next_carrying(p, EVENT_RECV, value, update->return_seq, read->call_seq, ANY_LANE,
		lane_bit(server));
	return e ? e->seq : 0;
}

static _Noreturn void fail_broken(struct play *p, const struct object *o, const struct order_cause *c)
{
	const struct lin_op *one = &c->update, *last = &c->last;
	const struct op *op = history_at(play_history(p), one->index), *then = history_at(play_history(p), last->index);
	uint64_t kill = 0;
	const char *crash = say_crash(p, op->call_seq, then->return_seq, &kill);
	struct finding_claim old = CLAIM(0, "");
	if (c->kind == ORDER_STALE && !c->is_initial)
		old = claim_of(p, o, &c->first, false);
	uint64_t returned = old.seq && !kill ? return_of_old_value(p, op, then) : 0;
	FAIL_OPS(p, OPS(op, then), .rule = "linearizability: an acknowledged operation takes effect",
		.kind = FINDING_SAFETY, .expected = "every reply reflects the operations that completed before it",
		.seen = tell(p, o, c, crash),
		.hint = suspect_informed_crash(p, op->call_seq, then->return_seq) ?
			"what became of the missed update at the node that sent the last reply? Was that update durable when it "
			"was acknowledged, or did a node undo it during recovery? If a node recovered it as still pending, did the "
			"last operation wait for it?" :
			returned ? hint_diagnosis(p, returned, 0, "the node that served both got the old value in between. Can an "
				"old message overwrite a newer value?") :
			"the last reply ignores the update before it. Which node sent that reply, and was its state up to date?",
		.evidence = { kill ? kill : old.seq, kill ? old.seq : 0 },
		.property = "linearizability", .subject = subject_of(p, o, last),
		.claims = { old, claim_of(p, o, one, false), CLAIM(kill, "crashed"),
			CLAIM(returned, "got the old value"), claim_of(p, o, last, true) });
}

/* The first message in which the node passed on the value of a request before it replied; 0: none. */
static uint64_t passed_on(struct play *p, const struct op *op)
{
	int64_t value = field_int_or(op->request, "value", 0);
	const struct event *e = value < SMALLEST_TRACEABLE ? NULL :
		next_carrying(p, EVENT_SEND, value, op->call_seq, op->return_seq, lane_bit(op->node), ANY_LANE);
	return e ? e->seq : 0;
}

static _Noreturn void fail_refused(struct play *p, const struct object *o, struct order_cause c)
{
	const struct lin_op *last = &c.last;
	const struct op *op = history_at(play_history(p), c.update.index), *then = history_at(play_history(p), last->index);
	c.update.ret = op->return_seq;
	c.update.result = 0;
	uint64_t sent = passed_on(p, op);
	struct finding_subject subject = subject_of(p, o, last);
	if (strcmp(subject.kind, "request") == 0)
		subject = (struct finding_subject)SUBJECT("request", op->f, op->call_seq);
	FAIL_OPS(p, OPS(op, then), .rule = "definite failure: a rejected operation has no effect", .kind = FINDING_SAFETY,
		.expected = play_text(p, "no effect, because error %d guarantees that the operation was not and will not be applied",
			(int)op->code),
		.seen = tell(p, o, &c, play_text(p, ", with error %d", (int)op->code)),
		.hint = play_text(p, "which nodes had already received this request when it was rejected, and did one of them "
			"apply it later?%s", !sent ? "" : play_text(p, " Its value was already sent (%s), so the outcome was "
			"unknown, which needs an indefinite error", hint_cite(p, sent))),
		.property = "definite failure", .subject = subject,
		.claims = { CLAIM(sent, "sent its value on"), CLAIM_WRONG(op->return_seq, play_text(p, "rejected %s", op->f)),
			claim_of(p, o, last, false) });
}

static _Noreturn void fail_half(struct play *p, const struct object *o, const struct order_cause *c)
{
	const struct lin_op *half = &c->update, *first = &c->first, *last = &c->last;
	const struct history *h = play_history(p);
	uint64_t kill = 0;
	const char *crash = say_crash(p, half->call, last->ret, &kill);
	const struct op *ops[] = { history_at(h, half->index), history_at(h, first->index), history_at(h, last->index) };
	play_fail_ops(p, ops, ARRAY_LEN(ops), (struct finding){
		.rule = "linearizability: once an operation is visible, it stays visible", .kind = FINDING_SAFETY,
		.expected = "once a reply reflects an operation, all later replies do",
		.seen = play_text(p, "%s%s", tell(p, o, c, ""), crash),
		.hint = hint_for(p, o, ops, ARRAY_LEN(ops)), .evidence = { kill },
		.property = "linearizability", .subject = subject_of(p, o, last),
		.claims = { claim_of(p, o, half, false), claim_of(p, o, first, false), claim_of(p, o, last, true) } });
}

static void cite_update(struct play *p, const struct lin_op *update, struct finding *f)
{
	const struct op *op = update ? history_at(play_history(p), update->index) : NULL;
	if (op)
		finding_add_evidence(f, op->status == OP_OK ? op->return_seq : op->call_seq);
}

/* The operations that a verdict shows, and what it says about them. */
struct account {
	const struct lin_op *op[CORE_SHOWN], *last;
	size_t n;
	const char *seen;
	struct order_context context;
};

/* The story has the last update that the read has missed. The first one, which made its value stale, is cited too. */
static struct account account_of_stale(struct play *p, const struct object *o, const struct lin_history *h,
	const struct order_cause *c)
{
	struct account a = { .last = &c->last, .seen = tell(p, o, c, "") };
	a.n = order_story(c, a.op);
	for (const struct lin_op *op = h->op; op < h->op + h->n && !a.context.newer; op++)
		if (op->key == c->last.key && (c->is_initial || op->call > c->first.ret) && op->ret < c->last.call &&
			!o->model->pure(op))
			a.context.newer = op;
	return a;
}

/* The first operations of a long core are mostly harmless, so it keeps those that lead up to the last reply. */
static struct account account_of_core(struct play *p, const struct object *o, const struct lin_history *h,
	const struct lin_report *r, const struct lin_op *last, bool only_reads)
{
	struct account a = { .last = last };
	struct buf b = BUF_EMPTY;
	size_t first = r->core_n > CORE_SHOWN ? r->core_n - CORE_SHOWN : 0;
	for (size_t i = 0; i < first; i++)
		first = h->op[r->core[i]].index == last->index ? i : first;
	for (size_t i = first; i < r->core_n && a.n < CORE_SHOWN; i++) {
		a.op[a.n++] = &h->op[r->core[i]];
		buf_printf(&b, "%s(%zu) %s", i > first ? "; " : "", i + 1, say_op(p, o, &h->op[r->core[i]]));
	}
	const char *these = r->core_n == 1 ? "this reply" :
		play_text(p, "these %zu %s", r->core_n, only_reads ? "replies" : "operations");
	a.seen = play_text(p, "no sequential order%s explains %s: %s%s%s", only_reads ? " of the updates" : "", these,
		first ? "...; " : "", buf_cstr(&b), first + a.n < r->core_n ? "; ..." : "");
	buf_done(&b);
	return a;
}

static _Noreturn void fail_core(struct play *p, const struct object *o, struct account a)
{
	const struct op *ops[CORE_SHOWN];
	size_t wrong = 0;
	for (size_t i = 0; i < a.n; i++) {
		ops[i] = history_at(play_history(p), a.op[i]->index);
		wrong = ops[i]->return_seq > ops[wrong]->return_seq ? i : wrong;
	}
	struct finding f = { .rule = "linearizability: the system behaves like a single copy", .kind = FINDING_SAFETY,
		.source = "Herlihy and Wing: Linearizability (1990)",
		.expected = "each operation appears to take effect at one instant between its request and its reply",
		.seen = a.seen, .hint = hint_for(p, o, ops, a.n), .property = "linearizability",
		.subject = subject_of(p, o, a.last) };
	for (size_t i = 0; i < a.n; i++)
		finding_add_claim(&f, claim_of(p, o, a.op[i], i == wrong));
	cite_update(p, a.context.source, &f);
	cite_update(p, a.context.newer, &f);
	(play_fail_ops)(p, ops, a.n, f);
}
#define fail_core(p, ...) fail_core(CHECK_HERE(p), __VA_ARGS__)

static struct order_context context_of(const struct object *o, struct lin_history all, const struct lin_op *last)
{
	while (all.n && all.op[all.n - 1].call > last->ret) /* a verdict cites nothing after its failure */
		all.n--;
	return order_find_context(o->model, &all, last);
}

static struct account account_of_search(struct play *p, const struct object *o, struct order_search *s,
	const struct lin_history *story, const struct lin_history *all, struct order_cause *c)
{
	bool only_reads = order_find_core(s, story, CORE_SHOWN, &c->report);
	struct account a = account_of_core(p, o, story, &c->report, &c->last, only_reads);
	a.context = context_of(o, *all, &c->last);
	if (!only_reads && c->report.core_n <= CORE_SHOWN) /* the whole contradiction is shown */
		a.context.newer = NULL;
	return a;
}

static _Noreturn void fail_order(struct play *p, const struct object *o, struct order_search *s,
	const struct lin_history *story, const struct lin_history *all)
{
	struct lin_history rejected = rejected_ops(p, o);
	struct order_cause c = order_find_cause(s, story, &rejected);
	if (c.is_lost)
		fail_broken(p, o, &c);
	if (c.kind == ORDER_VANISHED)
		fail_half(p, o, &c);
	if (c.kind == ORDER_REJECTED)
		fail_refused(p, o, c);
	bool is_stale = c.kind == ORDER_STALE;
	fail_core(p, o, is_stale ? account_of_stale(p, o, story, &c) : account_of_search(p, o, s, story, all, &c));
}

/* The searches for a cause would give up on such a history too, but a stale read needs none. */
static void need_hard_order(struct play *p, const struct object *o, const struct lin_history *all)
{
	struct lin_report r = hard_history_decide(p, o->model, o->order, all);
	if (r.verdict != LIN_FAIL)
		return;
	struct order_cause c = { .last = all->op[r.core[r.core_n - 1]] };
	for (size_t i = 0; i < r.core_n && o->order == LIN_REAL_TIME && c.kind != ORDER_STALE; i++) {
		struct order_cause found = order_find_stale(o->model, all, &all->op[r.core[i]]);
		c = found.kind == ORDER_STALE ? found : c;
	}
	struct account core = account_of_core(p, o, all, &r, &c.last, false);
	core.context = context_of(o, *all, &c.last);
	fail_core(p, o, c.kind == ORDER_STALE ? account_of_stale(p, o, all, &c) : core);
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

/* history_cause.c - adds to the reports of `dlab check` the operation that accounts for a failure. */
#include "ops_file.h"
#include "order_cause.h"
#include "register_scan.h"

enum { CAUSE_BUDGET = 200000 }; /* a hard or long history keeps its plain witness */

static const char rejected_says[] = "a rejected operation has no effect, yet the second sees its value:";
static const char later_says[] = "the second operation sees a value that the first only writes later:";
static const char other_key_says[] = "the second operation sees a value that the first writes to another key:";

/* The failing reply stays last. */
static void cite_first(struct arena *a, struct consistency_report *r, size_t index)
{
	for (size_t i = 0; i < r->n; i++)
		if (r->op[i] == index)
			return;
	size_t *op = arena_alloc(a, (r->n + 1) * sizeof *op); /* another level may share the old list */
	op[0] = index;
	memcpy(op + 1, r->op, r->n * sizeof *op);
	r->op = op;
	r->cap = ++r->n;
}

static bool is_written(const struct ops_file *f, const struct lin_op *reply, int64_t value)
{
	for (const struct lin_op *op = f->op; op < f->op + f->n && op->call < reply->ret; op++)
		if (op->f != LIN_READ && op->key == reply->key && op->value == value &&
			f->history.op[op->index].outcome != OUTCOME_FAIL)
			return true;
	return false;
}

static bool sees(const struct ops_file *f, const struct lin_op *reply, int64_t value)
{
	for (size_t i = 0; i < reply->list_n; i++)
		if (reply->list[i] == value)
			return true;
	return f->object->model && value == (reply->f == LIN_CAS ? reply->from : reply->result);
}

/* A value that only a failed update has written needs no search, and violates the weaker levels too. */
static void trace_value(struct arena *a, const struct ops_file *f, const struct lin_op *reply,
	struct consistency_report *r)
{
	for (size_t i = f->n; i-- > 0;) {
		const struct lin_op *op = &f->op[i];
		if (f->history.op[op->index].outcome != OUTCOME_FAIL || op->f == LIN_READ || op->key != reply->key ||
			op->call > reply->ret)
			continue;
		if (sees(f, reply, op->value) && !is_written(f, reply, op->value)) {
			*r = consistency_violation(a, r->anomaly, rejected_says, op, reply);
			return;
		}
	}
}

/* It precedes the plain witness, which remains the proof. */
static void tell(struct arena *a, const struct history_file *h, const struct order_cause *c,
	struct consistency_report *r)
{
	const struct lin_op *ops[ORDER_STORY_MAX];
	const char *texts[ORDER_STORY_MAX];
	size_t n = order_story(c, ops);
	bool is_witness = c->kind == ORDER_STALE && strcmp(r->anomaly, "stale-read") == 0 &&
		c->last.index == r->op[r->n - 1];
	if (is_witness)
		return;
	for (size_t i = n; i-- > 0;) {
		const struct recorded_op *op = &h->op[ops[i]->index];
		texts[i] = arena_printf(a, "the %s of line %u", history_file_show(h, op->f), op->call_line);
		cite_first(a, r, ops[i]->index);
	}
	r->cause = order_tell(a, c->kind, texts, n);
}

/* The history up to this event fails already. */
static uint64_t end_of_witness(const struct history_file *h, const struct consistency_report *r)
{
	uint64_t end = 0;
	for (size_t i = 0; i < r->n; i++)
		end = h->op[r->op[i]].ret > end ? h->op[r->op[i]].ret : end;
	return end;
}

static void search_cause(struct arena *a, const struct ops_file *f, int64_t key, struct consistency_report *r)
{
	struct order_search s = { a, f->object->model, LIN_REAL_TIME, CAUSE_BUDGET };
	struct lin_history counted = { arena_alloc(a, ORDER_LONG_HISTORY * sizeof *f->op), 0 };
	struct lin_history rejected = { arena_alloc(a, ORDER_LONG_HISTORY * sizeof *f->op), 0 };
	uint64_t end = end_of_witness(&f->history, r);
	for (const struct lin_op *op = f->op; op < f->op + f->n && op->call < end; op++) {
		struct lin_history *to = f->history.op[op->index].outcome == OUTCOME_FAIL ? &rejected : &counted;
		if (op->key != key)
			continue;
		if (to->n == ORDER_LONG_HISTORY)
			return;
		to->op[to->n++] = *op;
	}
	if (order_find_violation(&s, &counted) != LIN_FAIL)
		return;
	struct order_cause cause = order_find_cause(&s, &counted, &rejected);
	if (cause.kind != ORDER_UNEXPLAINED)
		tell(a, &f->history, &cause, r);
}

/* Adds the update that wrote the value that the reply shows, and the one that it should have shown. */
static void cite_context(struct arena *a, const struct ops_file *f, const struct lin_op *reply,
	struct consistency_report *r)
{
	struct order_context c = order_find_context(f->object->model, &(struct lin_history){ f->op, f->n }, reply);
	if (strcmp(r->anomaly, "unwritten-value") == 0) {
		if (c.source)
			*r = consistency_violation(a, r->anomaly, c.source->key == reply->key ? later_says : other_key_says,
				c.source, reply);
		return;
	}
	if (c.newer && f->object->model != &lin_counter) /* any add may be the one that a sum lacks */
		cite_first(a, r, c.newer->index);
	if (c.source && c.source->key == reply->key && c.source->call < reply->ret)
		cite_first(a, r, c.source->index);
}

static bool is_one_of(const char *anomaly, const char *a, const char *b)
{
	return strcmp(anomaly, a) == 0 || strcmp(anomaly, b) == 0;
}

/* `all` also has the failed operations. */
static void explain(struct arena *a, const struct ops_file *f, const struct ops_file *all, int level,
	struct consistency_report *r)
{
	const struct lin_op *reply = all->op;
	while (reply->index != r->op[r->n - 1])
		reply++;
	if (is_one_of(r->anomaly, "unwritten-value", "unexpected-element"))
		trace_value(a, all, reply, r);
	else if (f->object->model && level == CONSISTENCY_LINEARIZABLE)
		search_cause(a, all, reply->key, r);
	bool is_chain = is_one_of(r->anomaly, "stale-read", "causal-cycle"); /* it has its updates, in their order */
	if (f->object->model && !is_chain && !r->cause && r->says != rejected_says)
		cite_context(a, f, reply, r);
}

/* --- refusals (history_file.h). The other checkers know none, so they get a search of their own --- */

static struct lin_history with_refusals(struct arena *a, const struct ops_file *all)
{
	struct lin_history h = { arena_alloc(a, (all->n + 1) * sizeof *h.op), 0 };
	for (size_t i = 0; i < all->n; i++) {
		struct lin_op op = all->op[i];
		const struct recorded_op *source = &all->history.op[op.index];
		if (source->refusal && op.f == LIN_CAS) {
			bool reads_nil = source->refusal == REFUSAL_NO_KEY && all->initial == EDN_NIL;
			op.ret = source->ret;
			op.f = reads_nil ? LIN_READ : LIN_CAS;
			op.result = reads_nil ? LIN_NIL : 0;
		} else if (source->outcome == OUTCOME_FAIL) {
			continue;
		}
		h.op[h.n++] = op;
	}
	return h;
}

static bool has_refusals(const struct ops_file *f)
{
	for (size_t i = 0; i < f->history.n && f->object->model == &lin_map; i++)
		if (f->history.op[i].refusal)
			return true;
	return false;
}

static void judge_refusals(struct arena *a, const struct ops_file *f, struct consistency_report *r)
{
	struct ops_file all;
	if (r->verdict != LIN_PASS || !has_refusals(f) || !ops_include_failed(a, f, &all))
		return;
	struct lin_history h = with_refusals(a, &all);
	register_merge_unobserved(h.op, h.n);
	struct lin_report found = lin_check(a, &lin_map, h.op, h.n, &(struct lin_options){ .core_max = SIZE_MAX });
	if (found.verdict != LIN_FAIL)
		return;
	*r = consistency_violation(a, "no-valid-order", "no order of these operations explains their results:", NULL, NULL);
	for (size_t i = 0; i < found.core_n; i++)
		consistency_cite(a, r, h.op[found.core[i]].index);
}

void ops_judge(struct arena *a, const struct ops_file *f, int level, struct consistency_report *reports)
{
	struct ops_file all = { .op = NULL };
	f->object->judge(a, f, level, reports);
	for (int i = 0; f->object->levels[i].name && (f->object->model || f->object->levels == set_levels); i++) {
		if ((level != CONSISTENCY_ALL && level != i) || reports[i].verdict != LIN_FAIL || reports[i].n == 0)
			continue;
		if (!all.op && !ops_include_failed(a, f, &all))
			return;
		explain(a, f, &all, i, &reports[i]);
	}
	if (level <= CONSISTENCY_LINEARIZABLE)
		judge_refusals(a, f, &reports[CONSISTENCY_LINEARIZABLE]);
}

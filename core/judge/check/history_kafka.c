/* history_kafka.c - histories of Maelstrom's `kafka` workload:
 *
 *   :f :send    [[:send "7" 1]], completed as [[:send "7" [OFFSET 1]]]
 *   :f :poll    [[:poll]], completed as [[:poll {"7" [[OFFSET 1] ...]}]]
 *   :f :assign  ["7" "8"]
 *   :f :crash   the client restarts as a new process */
#include "base/array.h"
#include "check_kafka.h"
#include "ops_file.h"

enum { COMPLETE, CONSISTENT };

const struct consistency kafka_levels[] = {
	[COMPLETE] = { "complete", "the logs are consistent, and polls return every acknowledged message" },
	[CONSISTENT] = { "consistent", "each message has one offset; no poll skips, repeats or invents one" },
	{ 0 }
};

struct reader {
	const struct edn_table *values;
	struct kafka_entry *entry;
	size_t n, cap;
	bool bad_offset;
};

static bool is_named(const struct edn_table *t, int64_t value, const char *name)
{
	return slice_is(edn_text(t, value), name);
}

/* The items of the only step in [[:name ...]]; none if the value has another form. */
static struct edn_items only_step(const struct edn_table *t, int64_t value, const char *name)
{
	struct edn_items steps = edn_items(t, value), step = edn_items(t, steps.n == 1 ? *steps.at : EDN_NIL);
	return step.n && is_named(t, *step.at, name) ? step : (struct edn_items){ NULL, 0 };
}

bool kafka_history_fits(const struct history_file *h)
{
	for (size_t i = 0; i < h->n; i++)
		if (only_step(&h->values, h->op[i].input, "send").n || only_step(&h->values, h->op[i].input, "poll").n)
			return true;
	return false;
}

static void add(struct reader *r, int64_t key, int64_t offset, int64_t value)
{
	ARENA_APPEND(r->values->arena, r->entry, r->n, r->cap, (struct kafka_entry){ key, offset, value });
}

static struct kafka_entries take(struct reader *r)
{
	struct kafka_entries list = { r->entry, r->n };
	*r = (struct reader){ .values = r->values };
	return list;
}

static bool add_pair(struct reader *r, int64_t key, int64_t value)
{
	struct edn_items pair = edn_items(r->values, value);
	int64_t offset;
	if (edn_kind(r->values, value) != EDN_LIST || pair.n != 2)
		return false;
	r->bad_offset = !edn_int64(r->values, pair.at[0], &offset) || offset == KAFKA_NONE;
	add(r, key, offset, pair.at[1]);
	return !r->bad_offset;
}

static bool read_send(struct reader *r, const struct recorded_op *from, struct kafka_op *op)
{
	struct edn_items in = only_step(r->values, from->input, "send"), out = only_step(r->values, from->output, "send");
	if (in.n != 3)
		return false;
	add(r, in.at[1], KAFKA_NONE, in.at[2]);
	op->asked = take(r);
	if (from->outcome == OUTCOME_OK && (out.n != 3 || !add_pair(r, in.at[1], out.at[2])))
		return false;
	op->got = take(r);
	return from->outcome != OUTCOME_OK || (out.at[1] == in.at[1] && op->got.at->value == in.at[2]);
}

static bool read_poll(struct reader *r, const struct recorded_op *from, struct kafka_op *op)
{
	struct edn_items out = only_step(r->values, from->output, "poll");
	int64_t map = out.n > 1 ? out.at[1] : EDN_NIL;
	struct edn_items logs = edn_items(r->values, map);
	if ((from->outcome == OUTCOME_OK && !out.n) || (map != EDN_NIL && edn_kind(r->values, map) != EDN_MAP))
		return false;
	for (size_t i = 0; i < logs.n; i += 2) {
		struct edn_items pairs = edn_items(r->values, logs.at[i + 1]);
		if (logs.at[i + 1] != EDN_NIL && edn_kind(r->values, logs.at[i + 1]) != EDN_LIST)
			return false;
		for (size_t k = 0; k < pairs.n; k++)
			if (!add_pair(r, logs.at[i], pairs.at[k]))
				return false;
	}
	op->got = take(r);
	return true;
}

static const char *expectation(const struct reader *r, const char *form)
{
	return r->bad_offset ? "offsets that are integers of magnitude below 2^63" : form;
}

/* Returns what was expected, or NULL if the operation is well-formed. A crash is an assignment of no keys. */
static const char *read_op(const struct edn_table *t, const struct recorded_op *from, struct kafka_op *op)
{
	struct reader r = { .values = t };
	if (is_named(t, from->f, "send")) {
		op->f = KAFKA_SEND;
		return read_send(&r, from, op) ? NULL :
			expectation(&r, "[[:send key message]], completed with [offset message] for the same key and message");
	}
	if (is_named(t, from->f, "poll")) {
		op->f = KAFKA_POLL;
		return read_poll(&r, from, op) ? NULL : expectation(&r, "[[:poll {key [[offset message] ...]}]]");
	}
	struct edn_items keys = edn_items(t, from->input);
	for (size_t i = 0; i < keys.n; i++)
		add(&r, keys.at[i], KAFKA_NONE, KAFKA_NONE);
	op->f = KAFKA_ASSIGN;
	op->asked = take(&r);
	return NULL;
}

int kafka_history_prepare(struct arena *a, struct ops_file *f, struct err *e)
{
	static const char *const names[] = { "send", "poll", "assign", "crash" };
	const struct history_file *h = &f->history;
	f->log_ops = arena_alloc(a, h->n * sizeof *f->log_ops);
	for (size_t i = 0; i < h->n; i++) {
		const struct recorded_op *from = &h->op[i];
		size_t k = 0;
		while (k < ARRAY_LEN(names) && !is_named(&h->values, from->f, names[k]))
			k++;
		if (k == ARRAY_LEN(names))
			return history_file_error(h, from->call_line, "send, poll, assign or crash in \"f\"", from->f, e);
		f->log_ops[i] = (struct kafka_op){ .outcome = from->outcome, .process = from->client, .call = from->call,
			.ret = from->ret, .index = i };
		const char *expected = read_op(&h->values, from, &f->log_ops[i]);
		if (expected && from->outcome == OUTCOME_OK)
			return history_file_error(h, from->ret_line, expected, from->output, e);
		if (expected)
			return history_file_error(h, from->call_line, expected, from->input, e);
	}
	return 0;
}

static const char *show(const void *history, int64_t value)
{
	return history_file_show(history, value);
}

void kafka_history_judge(struct arena *a, const struct ops_file *f, int, struct consistency_report *reports)
{
	struct kafka_report r = kafka_check(a, f->log_ops, f->history.n, false);
	struct consistency_report *out = &reports[COMPLETE];
	bool unseen = r.anomaly == KAFKA_UNSEEN;
	reports[COMPLETE] = reports[CONSISTENT] = (struct consistency_report){ .verdict = LIN_PASS };
	if (r.anomaly == KAFKA_VALID)
		return;
	out->verdict = unseen ? LIN_UNKNOWN : LIN_FAIL;
	out->anomaly = kafka_anomaly_name(r.anomaly);
	out->says = arena_printf(a, "%s: %s:", unseen ? "undecided, the history may end too early" :
		kafka_anomaly_name(r.anomaly), kafka_explain(a, &r, show, &f->history));
	if (r.other && r.other != r.op)
		consistency_cite(a, out, r.other->index);
	consistency_cite(a, out, r.op->index);
	if (!unseen)
		reports[CONSISTENT] = *out;
}

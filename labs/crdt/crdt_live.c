/* crdt_live.c - the live check of each data type, for typed requests. */
#include "counter_workload.h"
#include "crdt.h"
#include "field.h"
#include "query.h"

static bool has_type(struct play *p, const char *name)
{
	const char *type = json_string_value(live_setting(p, "crdt"));
	return type && strcmp(type, name) == 0;
}

static bool is_gset(struct play *p) { return has_type(p, "g-set"); }
static bool is_counter(struct play *p) { return has_type(p, "g-counter") || has_type(p, "pn-counter"); }
static bool is_register(struct play *p) { return has_type(p, "lww-register"); }
static bool is_orset(struct play *p) { return has_type(p, "or-set"); }
static bool is_text(struct play *p) { return has_type(p, "rga"); }

/* Whether it is an update of this data type. Any other request but a read leaves the history. */
static bool is_update(struct play *p, struct op *op, bool fits)
{
	if (!fits && !op_is(op, "read"))
		live_exclude(p, op, play_text(p, "this %s does not fit the data type, and was not refused", op->f));
	return fits;
}

static void take_gset(struct play *p, struct op *op)
{
	is_update(p, op, op_is(op, "add") && field_value(op->request, "element").s);
}

static void take_counter(struct play *p, struct op *op)
{
	int64_t delta = 0;
	bool is_add = op_is(op, "add") && field_int(op->request, "delta", &delta) == FIELD_READ;
	if (is_update(p, op, is_add && (delta >= 0 || has_type(p, "pn-counter"))))
		counter_live_request(p, op);
}

static void take_register(struct play *p, struct op *op)
{
	op->value = field_int_or(op->request, "value", 0);
	is_update(p, op, op_is(op, "write"));
}

/* Numbers an element or a word, from 1. */
static int64_t count_in(struct play *p, const char *text)
{
	struct crdt_run *run = PLAY_STATE(p, struct crdt_run);
	int64_t number = live_index_of(p, text) + 1;
	run->updates = number > run->updates ? number : run->updates;
	return number;
}

static void take_orset(struct play *p, struct op *op)
{
	op->key = field_int_or(op->request, "element", 0);
	if (is_update(p, op, (op_is(op, "add") || op_is(op, "remove")) && field_value(op->request, "element").s))
		count_in(p, play_text(p, "%lld", (long long)op->key));
}

static void take_text(struct play *p, struct op *op)
{
	const char *word = json_text(play_json(p, op->request), "word");
	op->key = field_int_or(op->request, "index", -1);
	if (!is_update(p, op, (op_is(op, "insert") || op_is(op, "delete")) && op->key >= 0) || op_is(op, "delete"))
		return;
	if (live_is_unique(p, op, word))
		op->value = count_in(p, word);
	else
		live_exclude(p, op, play_text(p, "two requests have the word \"%s\", and the checker cannot tell their effects "
			"apart", word));
}

/* A read that repeats its node's previous read shows nothing new, and the checkers compare all pairs of reads. */
static void skip_repeated_read(struct play *p, struct op *read)
{
	struct crdt_run *run = PLAY_STATE(p, struct crdt_run);
	const struct op *last = run->last_ended[read->node];
	bool is_read = read->status == OP_OK && op_is(read, "read");
	if (is_read && last && last->status == OP_OK && op_is(last, "read") && last->call_seq > run->last_update &&
		fields_same(last->answer, read->answer, "value")) {
		read->status = OP_SKIPPED;
		return;
	}
	run->last_ended[read->node] = read;
	if (!op_is(read, "read"))
		run->last_update = trace_count(play_trace(p));
}

const struct live_check crdt_live_checks[] = {
	{ "integrity, monotonic reads, read-your-writes", .part = "gset", .applies = is_gset, .request = take_gset,
		.ended = skip_repeated_read, .each = each_set, .judge = gset_judge },
	{ "counter semantics, monotonic reads", .part = "counter", .applies = is_counter, .request = take_counter,
		.ended = skip_repeated_read, .judge = need_local_sums },
	{ "integrity, last writer wins", .part = "register", .applies = is_register, .request = take_register,
		.ended = skip_repeated_read, .judge = register_judge },
	{ "integrity, observed remove, add wins", .part = "orset", .applies = is_orset, .request = take_orset,
		.ended = skip_repeated_read, .each = each_set, .judge = orset_judge },
	{ "list semantics, total order, no lost updates", .part = "text", .applies = is_text, .request = take_text,
		.ended = skip_repeated_read, .judge = text_judge },
	{ 0 },
};

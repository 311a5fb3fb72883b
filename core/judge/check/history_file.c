/* history_file.c - pairs each invocation with its completion. */
#include "history_file.h"

#include <math.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "base/text.h"

struct reader {
	struct history_file *h;
	uint32_t events;       /* of clients */
	int64_t position;      /* of the current event among all, from 0 */
	double latest_time;
	struct hash_table clients;
	size_t *pending;       /* by client: 1 + the index of its open operation, or 0 */
	size_t pending_cap, op_cap, fault_cap;
};

const char *history_file_show(const struct history_file *h, int64_t value)
{
	struct buf raw = BUF_EMPTY, safe = BUF_EMPTY;
	edn_print(&raw, &h->values, value);
	text_add(&safe, buf_as_slice(&raw), 60, false);
	const char *shown = arena_copy(h->values.arena, buf_as_slice(&safe)).s;
	buf_done(&raw);
	buf_done(&safe);
	return shown;
}

int history_file_error(const struct history_file *h, uint32_t line, const char *expected, int64_t found, struct err *e)
{
	return err_set(e, "line %u: expected %s, found %s", line, expected, history_file_show(h, found));
}

bool history_file_is_txn(const struct history_file *h, int64_t value)
{
	struct edn_items list = edn_items(&h->values, value), first = edn_items(&h->values, list.n ? *list.at : EDN_NIL);
	struct slice f = edn_text(&h->values, first.n == 3 ? *first.at : EDN_NIL);
	return slice_is(f, "r") || slice_is(f, "w") || slice_is(f, "append");
}

/* --- pairing events --- */

static uint32_t client_of(struct reader *x, int64_t process)
{
	struct history_file *h = x->h;
	uint32_t client = pair_number(&x->clients, process, 0);
	if (client == h->clients)
		ARENA_APPEND(h->values.arena, x->pending, h->clients, x->pending_cap, 0);
	return client;
}

static int64_t index_of(const struct reader *x, const struct history_event *event)
{
	return edn_kind(&x->h->values, event->field[FIELD_INDEX]) == EDN_INT ? event->field[FIELD_INDEX] : x->position;
}

static int invoke(struct reader *x, const struct history_event *event, uint32_t client, uint32_t call, struct err *e)
{
	struct history_file *h = x->h;
	const int64_t *field = event->field;
	if (x->pending[client])
		return err_set(e, "line %u: process %s invokes an operation before completing the one on line %u", event->line,
			history_file_show(h, field[FIELD_PROCESS]), h->op[x->pending[client] - 1].call_line);
	if (h->n == HISTORY_OPS_MAX)
		return err_set(e, "line %u: exceeded the limit of %d operations", event->line, HISTORY_OPS_MAX);
	ARENA_APPEND(h->values.arena, h->op, h->n, x->op_cap, (struct recorded_op){ .process = field[FIELD_PROCESS],
		.f = history_plain_name(&h->values, field[FIELD_F]), .key = field[FIELD_KEY], .input = field[FIELD_VALUE],
		.output = EDN_NIL, .call = call, .call_line = event->line, .client = (int)client, .outcome = OUTCOME_INFO,
		.call_index = index_of(x, event), .call_time = field[FIELD_TIME], .ret_time = EDN_NIL, .error = EDN_NIL,
		.node = field[FIELD_NODE], .final = slice_is(edn_text(&h->values, field[FIELD_FINAL]), "true") });
	x->pending[client] = h->n;
	return 0;
}

static enum refusal refusal_named(struct slice name)
{
	if (slice_is(name, "no-key"))
		return REFUSAL_NO_KEY;
	return slice_is(name, "mismatch") ? REFUSAL_MISMATCH : REFUSAL_NONE;
}

static int complete(struct reader *x, const struct history_event *event, uint32_t client, enum outcome outcome,
	struct err *e)
{
	const int64_t *field = event->field;
	if (!x->pending[client] && outcome == OUTCOME_INFO)
		return 0; /* Jepsen also uses info for remarks */
	if (!x->pending[client])
		return err_set(e, "line %u: process %s completes an operation that it did not invoke", event->line,
			history_file_show(x->h, field[FIELD_PROCESS]));
	struct recorded_op *op = &x->h->op[x->pending[client] - 1];
	op->outcome = outcome;
	op->output = outcome == OUTCOME_OK ? field[FIELD_VALUE] : EDN_NIL;
	op->has_output = event->has_value;
	op->key = op->key == EDN_NIL ? field[FIELD_KEY] : op->key;
	op->node = field[FIELD_NODE] == EDN_NIL ? op->node : field[FIELD_NODE];
	op->error = field[FIELD_ERROR];
	op->refusal = outcome == OUTCOME_FAIL ? refusal_named(edn_text(&x->h->values, field[FIELD_REFUSED])) : REFUSAL_NONE;
	op->ret = x->events;
	op->ret_line = event->line;
	op->ret_index = index_of(x, event);
	op->ret_time = field[FIELD_TIME];
	x->h->failed += outcome == OUTCOME_FAIL;
	x->pending[client] = 0;
	return 0;
}

static void add_fault(struct reader *x, const struct history_event *event)
{
	struct history_file *h = x->h;
	ARENA_APPEND(h->values.arena, h->fault, h->faults, x->fault_cap,
		(struct recorded_fault){ .f = event->field[FIELD_F], .value = event->field[FIELD_VALUE], .after = x->events,
		.line = event->line });
}

/* Logs of several clients that were concatenated, not merged, look like a history without concurrency. */
static void watch_time(struct reader *x, const struct history_event *event)
{
	struct history_file *h = x->h;
	int64_t time = event->field[FIELD_TIME];
	enum edn_kind kind = edn_kind(&h->values, time);
	if (kind != EDN_INT && kind != EDN_LITERAL)
		return;
	char *rest = NULL;
	double now = kind == EDN_INT ? (double)time : strtod(edn_text(&h->values, time).s, &rest);
	if (rest && *rest == '/')
		now /= strtod(rest + 1, NULL);
	if (now < x->latest_time && !h->unsorted_line)
		h->unsorted_line = event->line;
	x->latest_time = now;
}

static struct slice name_in(struct history_file *h, const struct history_event *event, enum history_field field)
{
	return edn_text(&h->values, history_plain_name(&h->values, event->field[field]));
}

static int add_event(void *reader, const struct history_event *event, struct err *e)
{
	struct reader *x = reader;
	struct history_file *h = x->h;
	int type = history_event_type(name_in(h, event, FIELD_TYPE));
	bool txn = history_file_is_txn(h, event->field[FIELD_VALUE]);
	x->position++;
	if (slice_is(name_in(h, event, FIELD_PROCESS), "nemesis")) {
		add_fault(x, event);
		return 0;
	}
	if (event->field[FIELD_PROCESS] == EDN_NIL && !txn)
		return err_set(e, "line %u: an event needs the fields \"process\", \"type\", \"f\" and \"value\"", event->line);
	if (type == HISTORY_UNKNOWN_TYPE)
		return history_file_error(h, event->line, "the type invoke, ok, fail or info", event->field[FIELD_TYPE], e);
	uint32_t client = client_of(x, event->field[FIELD_PROCESS]);
	h->has_values |= event->has_value;
	watch_time(x, event);
	x->events++;
	if (type == HISTORY_INVOKE)
		return invoke(x, event, client, x->events, e);
	/* Elle accepts a transaction without an invocation. It may have started at any earlier time. */
	if (txn && !x->pending[client] && invoke(x, event, client, 0, e) != 0)
		return -1;
	return complete(x, event, client, (enum outcome)type, e);
}

int history_file_read(struct arena *a, struct slice text, struct history_file *h, struct err *e)
{
	struct reader x = { .h = h, .position = -1, .latest_time = -INFINITY, .clients = { .arena = a } };
	*h = (struct history_file){ .values = { .arena = a } };
	if (text.n == 0)
		return 0;
	if (memchr(text.s, 0, text.n < 16 ? text.n : 16))
		return err_set(e, "the file is UTF-16, compressed or binary: convert it to UTF-8 text");
	return history_events_read(h, text, add_event, &x, e);
}

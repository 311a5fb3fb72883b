#include "export_edn.h"

#include "trace/canon.h"
#include "trace/loops.h"
#include "trace/proto.h"

/* --- values --- */

static void add_field(struct buf *b, const char *before, struct slice object, const char *name)
{
	buf_str(b, before);
	edn_add_json(b, object.s && name ? json_member(object, name) : SLICE_NONE);
}

static void add_argument(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	add_field(b, "", x.request, form->fields[0]);
}

static void add_result(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	add_field(b, "", x.reply, form->result);
}

static void add_echo(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	if (x.reply.s)
		edn_add_object(b, x.reply, NULL);
	else
		add_argument(b, form, x);
}

/* [key value], or [key [from to]] */
static void add_keyed(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	add_field(b, "[", x.request, "key");
	if (form->result) {
		add_field(b, " ", x.reply, form->result);
	} else if (form->fields[2]) {
		add_field(b, " [", x.request, form->fields[1]);
		add_field(b, " ", x.request, form->fields[2]);
		buf_char(b, ']');
	} else {
		add_field(b, " ", x.request, form->fields[1]);
	}
	buf_char(b, ']');
}

static bool is_array(struct slice json)
{
	return json.n && *json.s == '[';
}

/* Appends ["r",1,null] as [:r 1 nil]. The `txn` lab's request to abort is not a step. */
static void add_step(struct buf *b, struct slice step, const char **separator)
{
	struct slice name = SLICE_NONE, item;
	size_t pos = 0;
	bool named = is_array(step) && json_item_next(step, &pos, &name) && *name.s == '"';
	if (slice_is(name, "\"abort\""))
		return;
	buf_str(b, *separator);
	*separator = " ";
	if (!named) {
		edn_add_json(b, step);
		return;
	}
	buf_char(b, '[');
	edn_add_keyword(b, (struct slice){ name.s + 1, name.n - 2 });
	while (json_item_next(step, &pos, &item)) {
		buf_char(b, ' ');
		edn_add_json(b, item);
	}
	buf_char(b, ']');
}

static void add_txn(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	struct slice steps = json_member(x.reply.s ? x.reply : x.request, form->result), step;
	const char *separator = "";
	if (!is_array(steps)) {
		edn_add_json(b, steps);
		return;
	}
	buf_char(b, '[');
	for (size_t pos = 0; json_item_next(steps, &pos, &step);)
		add_step(b, step, &separator);
	buf_char(b, ']');
}

static void add_send(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	add_field(b, "[[:send ", x.request, "key");
	if (x.reply.s)
		add_field(b, " [", x.reply, form->result);
	add_field(b, " ", x.request, "msg");
	buf_str(b, x.reply.s ? "]]]" : "]]");
}

static void add_poll(struct buf *b, const struct edn_form *form, struct edn_exchange x)
{
	buf_str(b, "[[:poll");
	if (x.reply.s)
		add_field(b, " ", x.reply, form->result);
	buf_str(b, "]]");
}

static void add_body(struct buf *b, const struct edn_form *, struct edn_exchange x)
{
	static const char *const envelope[] = { "type", "msg_id", "in_reply_to", NULL };
	edn_add_object(b, x.reply.s ? x.reply : x.request, envelope);
}

/* --- workloads --- */

static const struct edn_workload workloads[] = {
	{ .names = { "txn-list-append", "txn-rw-register" }, .forms = {
		{ "txn", NULL, { "txn" }, "txn", add_txn, NULL } } },
	{ .names = { "kafka" }, .has_consumers = true, .forms = {
		{ "send", NULL, { "key", "msg" }, "offset", add_send, NULL },
		{ "poll", NULL, { "offsets" }, "msgs", add_poll, NULL },
		{ "list_committed_offsets", "assign", { "keys" }, NULL, add_argument, NULL } } },
	{ .names = { "lin-kv" }, .has_sessions = true, .forms = {
		{ "write", NULL, { "key", "value" }, NULL, add_keyed, NULL },
		{ "read", NULL, { "key" }, "value", add_keyed, "{}" },
		{ "cas", NULL, { "key", "from", "to" }, NULL, add_keyed, NULL } } },
	{ .names = { "broadcast" }, .forms = {
		{ "broadcast", NULL, { "message" }, NULL, add_argument, NULL },
		{ "read", NULL, { NULL }, "messages", add_result, "{\"messages\":[]}" } } },
	{ .names = { "g-set" }, .foreign = "remove", .forms = {
		{ "add", NULL, { "element" }, NULL, add_argument, NULL },
		{ "read", NULL, { NULL }, "value", add_result, "{\"value\":[]}" } } },
	{ .names = { "g-counter", "pn-counter" }, .forms = {
		{ "add", NULL, { "delta" }, NULL, add_argument, NULL },
		{ "read", NULL, { NULL }, "value", add_result, "{\"value\":0}" } } },
	{ .names = { "unique-ids" }, .forms = { { "generate", NULL, { NULL }, "id", add_result, NULL } } },
	{ .names = { "echo" }, .forms = { { "echo", NULL, { "echo" }, NULL, add_echo, NULL } } },
};

/* Not Maelstrom's. Other labs have a `write` too, so is_register checks the whole history. */
static const struct edn_workload one_register = { .forms = {
	{ "write", NULL, { "value" }, NULL, add_argument, NULL },
	{ "read", NULL, { NULL }, "value", add_result, "{}" } } };

static const struct edn_workload general = { .forms = { { .add_value = add_body } } };

struct slice edn_body(struct slice text)
{
	return text.n && *text.s == '{' && json_valid(text, NULL) ? text : SLICE_NONE;
}

static bool fits(const struct edn_form *form, const struct op *op)
{
	if (!op->call_seq || (form->type && strcmp(form->type, op->f) != 0) || !edn_body(op->request).s)
		return false;
	for (const char *const *field = form->fields; *field; field++)
		if (!json_member(op->request, *field).s)
			return false;
	return true;
}

const struct edn_form *edn_form_of(const struct edn_workload *w, const struct op *op)
{
	for (const struct edn_form *form = w->forms; form->add_value; form++)
		if (fits(form, op))
			return form;
	return NULL;
}

static bool has_requests_of(const struct edn_workload *w, const struct history *h)
{
	bool found = false;
	FOR_HISTORY_OPS(op, h) {
		if (w->foreign && strcmp(op->f, w->foreign) == 0)
			return false;
		found = found || fits(&w->forms[0], op);
	}
	return found;
}

static bool is_register(const struct history *h)
{
	FOR_HISTORY_OPS(op, h) {
		const struct edn_form *form = edn_form_of(&one_register, op);
		struct slice reply = edn_body(op->answer);
		if (op->status == OP_OK && (!form || (form->result && !(reply.s && json_member(reply, form->result).s))))
			return false;
	}
	return has_requests_of(&one_register, h);
}

static bool has_name(const struct edn_workload *w, struct slice name)
{
	return slice_is(name, w->names[0]) || (w->names[1] && slice_is(name, w->names[1]));
}

const struct edn_workload *edn_workload_of(struct slice name, const struct history *h)
{
	for (const struct edn_workload *w = workloads; w < workloads + ARRAY_LEN(workloads); w++)
		if (name.n ? has_name(w, name) : has_requests_of(w, h))
			return w;
	return is_register(h) ? &one_register : &general;
}

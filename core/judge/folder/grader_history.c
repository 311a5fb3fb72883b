#include "grader_program.h"

#include "judge/lab/calls.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "trace/canon.h"

/* --- replies --- */

static struct slice member(struct play *p, const struct op *op, const struct call_key *key)
{
	return json_member(op->answer, arena_copy(play_arena(p), key->name).s);
}

static const char *reply_format(const struct play *p, const struct op *op)
{
	const struct call *call = op->status == OP_OK ? call_asked(play_lab(p), slice_of(op->f)) : NULL;
	return call ? call->answer : NULL;
}

static bool is_plain_int(struct slice value)
{
	int64_t number;
	return slice_int(value, &number);
}

void grader_history_validate(struct play *p, const struct op *op)
{
	struct call_key key;
	for (const char *at = reply_format(p, op); at && call_key_next(&at, &key);) {
		struct slice value = member(p, op, &key);
		if (value.s && !is_plain_int(value) && !play_keep_json(p, json_read(value, &(struct err){ "" })))
			FAIL_OPS(p, OPS(op), .rule = "reply format: a reply contains ordinary JSON values", .kind = FINDING_OTHER,
				.expected = "valid Unicode, and numbers that fit into 64 bits", .seen = say_answer(p, op),
				.hint = play_text(p, "check the code that builds the field \"%.*s\"", SLICE_ARG(key.name)),
				.property = "reply format");
	}
}

/* The value fits the type. */
static void print_value(struct buf *b, struct slice type, const json_t *value)
{
	struct slice inner = { type.s + 1, type.n - 2 };
	const char *comma = "", *name;
	json_t *item;
	size_t i;
	int64_t number;
	if (type.s[0] == 'i' && json_whole(value, &number)) {
		buf_int(b, number);
	} else if (type.s[0] == '[') {
		buf_char(b, '[');
		json_array_foreach(value, i, item) {
			buf_str(b, i ? "," : "");
			print_value(b, inner, item);
		}
		buf_char(b, ']');
	} else if (type.s[0] == '{') {
		buf_char(b, '{');
		json_object_foreach((json_t *)(uintptr_t)value, name, item) {
			buf_str(b, comma);
			buf_json_string(b, slice_of(name));
			buf_char(b, ':');
			print_value(b, inner, item);
			comma = ",";
		}
		buf_char(b, '}');
	} else {
		json_print(b, value);
	}
}

static void print_reply(struct buf *b, struct play *p, const struct op *op)
{
	const char *format = reply_format(p, op);
	struct call_key key;
	if (!format) {
		buf_str(b, "{}");
		return;
	}
	buf_str(b, "{\"type\":");
	buf_json_string(b, call_name(format));
	while (call_key_next(&format, &key)) {
		struct slice value = member(p, op, &key);
		if (!value.s || (slice_is(value, "null") && !call_fits(key.type, json_null())))
			continue;
		buf_char(b, ',');
		buf_json_string(b, key.name);
		buf_char(b, ':');
		int64_t number;
		if (slice_int(value, &number))
			buf_int(b, number);
		else
			print_value(b, key.type, play_json(p, value));
	}
	buf_char(b, '}');
}

/* --- operations and faults --- */

static void print_number(struct buf *b, const char *before, bool known, int64_t number)
{
	buf_str(b, before);
	if (known)
		buf_int(b, number);
	else
		buf_str(b, "null");
}

void grader_history_print_op(struct buf *b, struct play *p, size_t id)
{
	const struct op *op = history_at(play_history(p), id);
	bool known = op->status == OP_OK || op->status == OP_FAILED;
	print_number(b, "{\"id\":", true, (int64_t)id);
	print_number(b, ",\"client\":", true, op->client);
	buf_str(b, ",\"node\":\"");
	buf_str(b, play_node_name(p, op->node));
	buf_str(b, "\",\"request\":");
	buf_slice(b, op->request);
	buf_str(b, ",\"status\":\"");
	buf_str(b, op->status == OP_OK ? "ok" : known ? "failed" : "unknown");
	buf_str(b, "\",\"reply\":");
	print_reply(b, p, op);
	print_number(b, ",\"error\":", op->status != OP_OK && op->answer.n, op->code);
	print_number(b, ",\"start\":", true, (int64_t)op->call_seq);
	print_number(b, ",\"end\":", known, (int64_t)op->return_seq);
	print_number(b, ",\"start_us\":", true, op->call_ns / NS_PER_US);
	print_number(b, ",\"end_us\":", known, op->return_ns / NS_PER_US);
	buf_str(b, op->final ? ",\"final\":true}" : ",\"final\":false}");
}

static void print_faults(struct buf *b, struct play *p)
{
	static const char *const names[EVENT_KIND_COUNT] = {
		[EVENT_KILL] = "crash", [EVENT_READY] = "restart", [EVENT_PAUSE] = "pause", [EVENT_RESUME] = "resume",
	};
	const struct trace *t = play_trace(p);
	const char *comma = "";
	lane_set crashed = 0;
	for (uint64_t seq = 1, n = trace_count(t); seq <= n; seq++) {
		const struct event *e = trace_at(t, seq);
		if (!names[e->kind] || (e->kind == EVENT_READY && !(crashed & lane_bit(e->src))))
			continue;
		crashed |= e->kind == EVENT_KILL ? lane_bit(e->src) : 0;
		buf_printf(b, "%s{\"kind\":\"%s\",\"node\":\"%s\",\"at\":%llu,\"at_us\":%lld}", comma, names[e->kind],
			play_node_name(p, e->src), (unsigned long long)seq, (long long)(e->t_ns / NS_PER_US));
		comma = ",";
	}
}

void grader_history_print(struct buf *b, struct play *p)
{
	const struct history *h = play_history(p);
	const char *comma = "";
	buf_str(b, "\"history\":[");
	for (size_t i = 0; i < history_count(h); i++)
		if (op_counts(history_at(h, i))) {
			buf_str(b, comma);
			grader_history_print_op(b, p, i);
			comma = ",";
		}
	buf_str(b, "],\"faults\":[");
	print_faults(b, p);
	buf_char(b, ']');
}

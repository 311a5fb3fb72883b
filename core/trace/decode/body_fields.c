#include "framing.h"

#include <strings.h>

enum { PROTOBUF_DEPTH_MAX = 6, PROTOBUF_FIELD_MAX = (1 << 29) - 1, NESTED_FIELD_MAX = 2047 };
enum protobuf_type { PROTOBUF_VARINT = 0, PROTOBUF_FIXED64 = 1, PROTOBUF_BYTES = 2, PROTOBUF_FIXED32 = 5 };

/* --- text --- */

static struct slice after_any(struct slice s, const char *skipped)
{
	return payload_skip(s, payload_span(s, skipped));
}

/* A line break and its indentation become one space. */
static void print_on_one_line(struct buf *b, struct slice text)
{
	text = after_any(payload_start(text, DECODED_TEXT_SIZE), BODY_SPACES);
	while (text.n) {
		buf_slice(b, payload_take_line(&text));
		text = after_any(text, BODY_SPACES);
		if (text.n)
			buf_char(b, ' ');
	}
}

void body_print_size(struct buf *b, size_t bytes)
{
	buf_printf(b, "(%zu byte%s)", bytes, bytes == 1 ? "" : "s");
}

void body_print_string(struct buf *b, struct unit string)
{
	struct slice start = payload_start(string.start, DECODED_TEXT_SIZE);
	if (string.size && !payload_is_text(start)) {
		body_print_size(b, string.size);
		return;
	}
	buf_json_string(b, start);
	if (start.n < string.size)
		buf_str(b, "...");
}

/* A body may have one object on each line. */
static void print_json_and_rest(struct buf *b, struct slice text)
{
	size_t extent = body_json_extent(text);
	struct slice rest = extent ? after_any(payload_skip(text, extent), BODY_SPACES) : SLICE("");
	body_print_json(b, text, SLICE_NONE);
	if (payload_is_text(payload_start(rest, DECODED_TEXT_SIZE))) {
		buf_char(b, ' ');
		print_on_one_line(b, rest);
	}
}

void body_print(struct buf *b, struct unit body)
{
	if (!body.size)
		return;
	if (!payload_is_text(payload_start(body.start, DECODED_TEXT_SIZE))) {
		body_print_size(b, body.size);
	} else if (body_is_json_object(body.start)) {
		print_json_and_rest(b, after_any(body.start, BODY_SPACES));
	} else {
		print_on_one_line(b, body.start);
		buf_str(b, body.start.n < body.size ? "..." : "");
	}
}

/* --- JSON --- */

bool body_is_json_object(struct slice s)
{
	s = after_any(s, BODY_SPACES);
	return payload_begins(s, "{") && payload_begins(after_any(payload_skip(s, 1), BODY_SPACES), "\"");
}

size_t body_json_scan(struct json_scan *scan, struct slice s)
{
	for (size_t i = 0; i < s.n; i++) {
		char c = s.s[i];
		bool closes = !scan->is_escaped && (scan->in_string ? c == '"' : c == '}' || c == ']');
		if (scan->is_escaped || (scan->in_string && c == '\\'))
			scan->is_escaped = !scan->is_escaped;
		else if (c == '"')
			scan->in_string = !scan->in_string;
		else if (scan->in_string)
			continue;
		else if (c == '{' || c == '[')
			scan->depth++;
		else if (scan->depth == 0 && (closes || c == ',' || (uint8_t)c <= ' '))
			return i;
		else if (closes)
			scan->depth--;
		if (closes && scan->depth == 0)
			return i + 1;
	}
	return 0;
}

size_t body_json_extent(struct slice s)
{
	return body_json_scan(&(struct json_scan){ 0 }, s);
}

/* If the value is truncated, it is SLICE_NONE and its start stays in `rest`. */
static bool take_json_member(struct slice *rest, struct slice *key, struct slice *value)
{
	*rest = after_any(*rest, "{," BODY_SPACES);
	size_t n = payload_begins(*rest, "\"") ? body_json_extent(*rest) : 0;
	if (n == 0)
		return false;
	*key = (struct slice){ rest->s + 1, n - 2 };
	*rest = after_any(payload_skip(*rest, n), ":" BODY_SPACES);
	n = body_json_extent(*rest);
	*value = n ? (struct slice){ rest->s, n } : SLICE_NONE;
	*rest = payload_skip(*rest, n);
	return true;
}

struct slice body_json_member(struct slice object, const char *wanted)
{
	struct slice key, value;
	while (take_json_member(&object, &key, &value) && value.s)
		if (key.n == strlen(wanted) && strncasecmp(key.s, wanted, key.n) == 0)
			return value;
	return SLICE_NONE;
}

void body_print_json(struct buf *b, struct slice object, struct slice omitted)
{
	struct slice key, value;
	const char *space = "";
	while (b->n < DECODED_TEXT_SIZE && take_json_member(&object, &key, &value)) {
		if (value.s && value.s == omitted.s)
			continue;
		buf_printf(b, "%s%.*s=", space, SLICE_ARG(key));
		space = " ";
		print_on_one_line(b, value.s ? value : object);
		if (!value.s)
			break;
	}
	if (!payload_begins(object, "}"))
		buf_str(b, "...");
}

/* --- Protobuf's wire format --- */

struct protobuf_field {
	uint64_t number, value;
	enum protobuf_type type;
	struct unit bytes; /* of every type but VARINT */
};

static void unit_advance(struct unit *u, size_t n)
{
	u->start = payload_skip(u->start, n);
	u->size -= n;
}

static bool take_varint(struct unit *u, uint64_t *value)
{
	*value = 0;
	for (int shift = 0; shift < 64 && u->start.n; shift += 7) {
		uint8_t byte = (uint8_t)u->start.s[0];
		unit_advance(u, 1);
		*value |= (uint64_t)(byte & 0x7f) << shift;
		if (byte < 0x80)
			return true;
	}
	return false;
}

static bool take_protobuf_field(struct unit *u, struct protobuf_field *f)
{
	uint64_t tag, size;
	if (!take_varint(u, &tag) || tag >> 3 == 0 || tag >> 3 > PROTOBUF_FIELD_MAX)
		return false;
	*f = (struct protobuf_field){ .number = tag >> 3, .type = (enum protobuf_type)(tag & 7) };
	if (f->type == PROTOBUF_VARINT)
		return take_varint(u, &f->value);
	if (f->type == PROTOBUF_FIXED64 || f->type == PROTOBUF_FIXED32)
		size = f->type == PROTOBUF_FIXED64 ? sizeof(uint64_t) : sizeof(uint32_t);
	else if (f->type != PROTOBUF_BYTES || !take_varint(u, &size))
		return false;
	if (size > (f->type == PROTOBUF_BYTES ? u->size : u->start.n))
		return false;
	f->bytes = (struct unit){ { u->start.s, size < u->start.n ? size : u->start.n }, size };
	unit_advance(u, size);
	return true;
}

static bool is_protobuf(struct unit u, uint64_t number_max)
{
	bool is_truncated = u.start.n < u.size;
	for (struct protobuf_field f; u.start.n;) {
		if (!take_protobuf_field(&u, &f))
			return is_truncated && u.start.n < sizeof(uint64_t);
		if (f.number > number_max)
			return false;
	}
	return true;
}

/* The format does not tell a nested message from a string. A line feed is also the tag of a string in field 1. */
static bool is_nested_message(struct unit u)
{
	bool is_string = payload_is_text(payload_start(u.start, DECODED_TEXT_SIZE)) && !payload_begins(u.start, "\n");
	return u.start.n && !is_string && is_protobuf(u, NESTED_FIELD_MAX);
}

static void print_protobuf_fields(struct buf *b, struct unit u, int depth)
{
	struct protobuf_field f;
	for (const char *space = ""; b->n < DECODED_TEXT_SIZE && take_protobuf_field(&u, &f); space = " ") {
		buf_printf(b, "%s%llu=", space, (unsigned long long)f.number);
		if (f.type == PROTOBUF_VARINT) {
			buf_printf(b, "%lld", (long long)f.value);
		} else if (f.type != PROTOBUF_BYTES) { /* an integer or a floating-point number */
			buf_printf(b, "0x%llx", (unsigned long long)little_endian_at(f.bytes.start.s, f.bytes.size));
		} else if (depth < PROTOBUF_DEPTH_MAX && is_nested_message(f.bytes)) {
			buf_char(b, '{');
			print_protobuf_fields(b, f.bytes, depth + 1);
			buf_char(b, '}');
		} else {
			body_print_string(b, f.bytes);
		}
	}
	if (u.size)
		buf_str(b, " ...");
}

void body_print_protobuf(struct buf *b, struct unit message)
{
	if (message.start.n && is_protobuf(message, PROTOBUF_FIELD_MAX))
		print_protobuf_fields(b, message, 0);
	else
		body_print(b, message);
}

/* framing_json.c - JSON objects that follow one another, usually one to a line, or that each follow their length. */
#include <stdio.h>

#include "body_fields.h"
#include "shorten.h"

enum { PREFIXED_SIZE_MAX = 1 << 24 };

/* JSON-RPC's replies have only the id of their call. */
struct json_call {
	uint64_t id_hash;
	char method[CALL_NAME_SIZE];
};

struct length_format {
	size_t bytes;
	uint64_t (*read)(const char *, size_t);
};

struct json_stream {
	struct json_call call[OPEN_CALLS];
	const struct length_format *length; /* static; NULL before the first message */
};

/* --- a message --- */

/* With its quotes. */
static struct slice find_json_name(struct slice object)
{
	static const char *const keys[] = {
		"method", "rpc", "type", "msg_type", "message_type", "msgType", "messageType", "kind", "action", "op", "cmd",
	};
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		struct slice value = body_json_member(object, keys[i]);
		if (value.n > 2 && value.s[0] == '"')
			return value;
	}
	return SLICE_NONE;
}

/* Remembers a call's name, or sets that of a reply. */
static void match_json_rpc(struct reading *r, struct slice object, char name[DECODED_NAME_SIZE])
{
	struct slice id = body_json_member(object, "id");
	if (!id.s)
		return;
	bool is_call = *name;
	uint64_t id_hash = hash_bytes((uint64_t)(is_call ? r->side : !r->side), id.s, id.n);
	struct json_call *call = &((struct json_stream *)r->state)->call[id_hash % OPEN_CALLS];
	if (is_call && body_json_member(object, "method").s) {
		call->id_hash = id_hash;
		shorten_copy(call->method, sizeof call->method, slice_of(name));
	} else if (!is_call && call->id_hash == id_hash) {
		snprintf(name, DECODED_NAME_SIZE, "%s reply", call->method);
		call->id_hash = 0;
	}
}

static void report_json(struct reading *r, struct slice object)
{
	char name[DECODED_NAME_SIZE] = "";
	struct buf fields = BUF_EMPTY;
	struct slice quoted = find_json_name(object);
	if (quoted.s)
		shorten_copy(name, sizeof name, (struct slice){ quoted.s + 1, quoted.n - 2 });
	match_json_rpc(r, object, name);
	body_print_json(&fields, object, quoted);
	decoded_add(r->out, *name ? name : "JSON", name, buf_as_slice(&fields));
	buf_done(&fields);
}

static void json_stream_lose(struct reading *r)
{
	struct json_stream *s = r->state;
	memset(s->call, 0, sizeof s->call);
}

/* `extent` is 0 for an incomplete object, whose last character may be incomplete too. */
static bool object_is_text(struct slice s, size_t extent)
{
	size_t checked = s.n <= DECODED_TEXT_SIZE ? s.n - 1 : DECODED_TEXT_SIZE;
	return payload_is_text(payload_start(s, extent ? extent : checked));
}

/* --- one after another --- */

/* An object that is followed by a comma or a bracket is only a part of a message. */
static bool json_stream_recognizes(const struct reading *r, struct slice s)
{
	(void)r;
	if (!payload_begins(s, "{") || !body_is_json_object(s))
		return false;
	size_t n = body_json_extent(s);
	return object_is_text(s, n) && !payload_span(payload_skip(s, n), ",]}");
}

static int64_t json_stream_measure(const struct reading *r, struct slice s)
{
	if (payload_span(s, BODY_SPACES))
		return (int64_t)payload_span(s, BODY_SPACES);
	if (s.s[0] == '{' && 1 + payload_span(payload_skip(s, 1), BODY_SPACES) == s.n)
		return UNIT_INCOMPLETE;
	if (!json_stream_recognizes(r, s))
		return UNIT_INVALID;
	size_t n = body_json_extent(s);
	bool is_unbalanced_line = !n && memchr(s.s, '\n', s.n) == s.s + s.n - 1;
	if (is_unbalanced_line)
		return UNIT_INVALID;
	return (int64_t)(!n && r->is_truncated ? s.n : n);
}

static void json_stream_take(struct reading *r, struct unit u)
{
	if (u.start.s[0] != '{')
		return;
	report_json(r, u.start);
	r->ends_mid_unit = !body_json_extent(u.start);
}

const struct framing framing_json = {
	.state_size = sizeof(struct json_stream),
	.recognizes = json_stream_recognizes,
	.measure = json_stream_measure,
	.take = json_stream_take,
	.lose = json_stream_lose,
};

/* --- after a length --- */

static bool length_fits(const struct length_format *format, struct slice s)
{
	struct slice body = payload_skip(s, format->bytes);
	if (!payload_begins(body, "{") || !body_is_json_object(body))
		return false;
	uint64_t length = format->read(s.s, format->bytes);
	size_t n = body_json_extent(body);
	if (!object_is_text(body, n))
		return false;
	if (n == 0)
		return length > body.n && length < PREFIXED_SIZE_MAX && !payload_is_text((struct slice){ s.s, format->bytes });
	size_t end = n + payload_span(payload_skip(body, n), BODY_SPACES);
	size_t still_to_come = end == body.n ? strlen("\r\n") : 0;
	return length >= n && length <= end + still_to_come;
}

static const struct length_format *length_format_of(struct slice s)
{
	static const struct length_format formats[] = {
		{ 4, big_endian_at }, { 4, little_endian_at }, { 8, big_endian_at }, { 8, little_endian_at },
		{ 2, big_endian_at }, { 2, little_endian_at },
	};
	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		if (length_fits(&formats[i], s))
			return &formats[i];
	return NULL;
}

static bool length_json_recognizes(const struct reading *r, struct slice s)
{
	const struct json_stream *stream = r->state;
	return stream && stream->length ? length_fits(stream->length, s) : length_format_of(s) != NULL;
}

static int64_t length_json_measure(const struct reading *r, struct slice s)
{
	struct json_stream *stream = r->state;
	if (!stream->length) {
		const struct length_format *format = length_format_of(s);
		if (!format)
			return UNIT_INVALID;
		if (!r->is_truncated && !body_json_extent(payload_skip(s, format->bytes)))
			return UNIT_INCOMPLETE; /* only the object's end shows the byte order */
		stream->length = format;
	}
	if (s.n < stream->length->bytes)
		return UNIT_INCOMPLETE;
	uint64_t length = stream->length->read(s.s, stream->length->bytes);
	return length < PREFIXED_SIZE_MAX ? (int64_t)(stream->length->bytes + length) : UNIT_INVALID;
}

static void length_json_take(struct reading *r, struct unit u)
{
	size_t prefix = ((struct json_stream *)r->state)->length->bytes;
	struct unit body = { payload_skip(u.start, prefix), u.size - prefix };
	if (body_is_json_object(body.start)) {
		report_json(r, body.start);
		return;
	}
	struct buf text = BUF_EMPTY;
	body_print(&text, body);
	decoded_add(r->out, "data", "", buf_as_slice(&text));
	buf_done(&text);
}

const struct framing framing_length_json = {
	.state_size = sizeof(struct json_stream),
	.recognizes = length_json_recognizes,
	.measure = length_json_measure,
	.take = length_json_take,
	.lose = json_stream_lose,
};

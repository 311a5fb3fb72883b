/* framing_json.c - JSON objects that follow one another, usually one to a line, or that each follow their length. */
#include "framing.h"

enum { PREFIXED_SIZE_MAX = 1 << 24 };

struct length_format {
	size_t bytes;
	uint64_t (*read)(const char *, size_t);
};

/* One that is too long for a unit. */
struct long_object {
	struct assembly bytes;
	struct json_scan scan;
};

struct json_stream {
	struct json_calls calls;
	const struct length_format *length; /* static; NULL before the first message */
	struct long_object long_object[2];
};

static void report_json(struct reading *r, struct slice object)
{
	json_message_report(r, &((struct json_stream *)r->state)->calls, object);
}

static struct long_object *long_object_of(const struct reading *r)
{
	return &((struct json_stream *)r->state)->long_object[r->side];
}

static void long_object_clear(struct long_object *o)
{
	assembly_clear(&o->bytes);
	o->scan = (struct json_scan){ 0 };
}

static void json_stream_lose(struct reading *r)
{
	struct long_object *o = long_object_of(r);
	struct buf label = BUF_EMPTY;
	if (o->bytes.size) {
		json_message_print(&label, assembly_unit(&o->bytes).start);
		decoded_add_part(r->out, buf_as_slice(&label));
	}
	buf_done(&label);
	long_object_clear(o);
	((struct json_stream *)r->state)->calls = (struct json_calls){ 0 };
}

static void json_stream_done(void *state)
{
	struct json_stream *s = state;
	long_object_clear(&s->long_object[0]);
	long_object_clear(&s->long_object[1]);
}

/* `extent` is 0 for an incomplete object, whose last character may be incomplete too. */
static bool object_is_text(struct slice s, size_t extent)
{
	size_t checked = s.n <= DECODED_TEXT_SIZE ? s.n - 1 : DECODED_TEXT_SIZE;
	return payload_is_text(payload_start(s, extent ? extent : checked));
}

/* --- one after another --- */

/* An object that is followed by a comma or a bracket is only a part of a message. */
static bool json_stream_recognizes(const struct reading *, struct slice s)
{
	if (!payload_begins(s, "{") || !body_is_json_object(s))
		return false;
	size_t n = body_json_extent(s);
	return object_is_text(s, n) && !payload_span(payload_skip(s, n), ",]}");
}

static int64_t measure_piece(struct json_scan scan, struct slice s)
{
	s.n = s.n < UNIT_KEPT_MAX ? s.n : UNIT_KEPT_MAX;
	size_t n = body_json_scan(&scan, s);
	return (int64_t)(n ? n : s.n);
}

static int64_t json_stream_measure(struct reading *r, struct slice s)
{
	if (long_object_of(r)->bytes.size)
		return measure_piece(long_object_of(r)->scan, s);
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
	return n || r->is_truncated ? measure_piece((struct json_scan){ 0 }, s) : UNIT_INCOMPLETE;
}

/* If the capture lacks the rest of the packet, the object most likely ends there. */
static void json_stream_take(struct reading *r, struct unit u)
{
	struct long_object *o = long_object_of(r);
	if (!o->bytes.size && u.start.s[0] != '{')
		return;
	bool ends = body_json_scan(&o->scan, u.start);
	if (!o->bytes.size && (ends || (r->missing && u.size < UNIT_KEPT_MAX))) {
		report_json(r, u.start);
		r->ends_mid_unit = !ends;
		return;
	}
	assembly_add(&o->bytes, u);
	if (ends) {
		report_json(r, assembly_unit(&o->bytes).start);
		long_object_clear(o);
	}
}

static void json_stream_print_unfinished(struct buf *b, const struct reading *r, struct slice held)
{
	struct slice start = long_object_of(r)->bytes.size ? assembly_unit(&long_object_of(r)->bytes).start : held;
	if (body_is_json_object(start) && object_is_text(start, 0))
		json_message_print(b, payload_start(start, start.n - 1));
}

const struct framing framing_json = {
	.state_size = sizeof(struct json_stream),
	.recognizes = json_stream_recognizes,
	.measure = json_stream_measure,
	.take = json_stream_take,
	.print_unfinished = json_stream_print_unfinished,
	.lose = json_stream_lose,
	.done = json_stream_done,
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

static int64_t length_json_measure(struct reading *r, struct slice s)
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

static void length_json_print_unfinished(struct buf *b, const struct reading *r, struct slice held)
{
	const struct length_format *known = ((struct json_stream *)r->state)->length;
	const struct length_format *format = known ? known : length_format_of(held);
	if (format)
		json_stream_print_unfinished(b, r, payload_skip(held, format->bytes));
}

const struct framing framing_length_json = {
	.state_size = sizeof(struct json_stream),
	.recognizes = length_json_recognizes,
	.measure = length_json_measure,
	.take = length_json_take,
	.print_unfinished = length_json_print_unfinished,
	.lose = json_stream_lose,
};

/* framing_http2.c - unencrypted HTTP/2 (RFC 9113), and gRPC on top of it. Each gRPC message is reported with the method
 * of its stream. Settings, pings, window updates and a successful status are not messages. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/shorten.h"
#include "framing.h"

#define H2_PREFACE "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

enum h2_type {
	H2_DATA, H2_HEADERS, H2_PRIORITY, H2_RST_STREAM, H2_SETTINGS, H2_PUSH_PROMISE, H2_PING, H2_GOAWAY, H2_WINDOW_UPDATE,
	H2_CONTINUATION
};
enum { H2_END_STREAM = 1, H2_END_HEADERS = 4, H2_PADDED = 8, H2_HAS_PRIORITY = 0x20 };
enum { H2_HEADER_BYTES = 9, H2_PRIORITY_BYTES = 5, H2_SETTING_BYTES = 6, GRPC_PREFIX_BYTES = 5, H2_WORD_SIZE = 12 };
enum { H2_NO_ERROR = 0, H2_CANCEL = 8, H2_ERROR_BYTES = 4, H2_HEADERS_KEPT_MAX = 128 << 10 };
enum { H2_STREAMS_MAX = 1024 }; /* every heartbeat that is sent into a partition stays open until the heal */

struct h2_frame {
	size_t length;
	uint8_t type, flags;
	uint32_t stream;
};

/* What one side sends on a stream. */
struct h2_direction {
	bool has_spoken;
	bool has_gap;           /* the capture may have missed some of its frames */
	bool lacks_boundary;    /* the next DATA frame may begin inside a gRPC message */
	struct assembly prefix; /* of the gRPC message that is being read */
	struct http_body body;  /* that message, or the body of another request or response */
};

struct h2_stream {
	uint32_t id;
	uint64_t last_use;         /* 0: the call has finished */
	int client_side;           /* -1: unknown */
	bool is_grpc;
	char method[H2_WORD_SIZE], status[H2_WORD_SIZE], path[2 * CALL_NAME_SIZE];
	struct h2_direction from[2]; /* by side */
};

/* What a block of headers has said so far. It may span several frames. */
struct h2_headers {
	struct h2_stream *stream; /* valid while a frame is read */
	int side;
	bool ends_stream;
	int64_t grpc_status;
	char grpc_message[DECODED_TEXT_SIZE / 2];
};

struct http2 {
	struct hpack hpack[2];
	struct h2_headers block[2];
	bool expects_continuation[2];
	struct h2_stream *stream; /* owned */
	size_t streams;
	uint64_t frames;
};

/* --- frames --- */

static struct h2_frame h2_frame_at(const char *header)
{
	return (struct h2_frame){ .length = big_endian_at(header, 3), .type = (uint8_t)header[3],
		.flags = (uint8_t)header[4], .stream = (uint32_t)big_endian_at(header + 5, 4) };
}

static bool h2_is_plausible(struct h2_frame f)
{
	if (f.type == H2_SETTINGS || f.type == H2_PING || f.type == H2_GOAWAY)
		return f.stream == 0;
	return f.type == H2_WINDOW_UPDATE || (f.type < H2_CONTINUATION && f.stream % 2 == 1);
}

/* A connection begins with the client's preface or the server's settings. To be sure of any other place, or of settings
 * that come before the preface, a packet must be whole frames. */
static bool http2_recognizes(const struct reading *r, struct slice s)
{
	if (payload_begins(s, H2_PREFACE))
		return true;
	if (s.n < H2_HEADER_BYTES)
		return false;
	struct h2_frame f = h2_frame_at(s.s);
	bool is_settings = f.type == H2_SETTINGS && !f.flags && f.length % H2_SETTING_BYTES == 0;
	if (!r->state && !is_settings)
		return false;
	if (r->state && is_settings && h2_is_plausible(f))
		return true;
	for (; s.n >= H2_HEADER_BYTES; s = payload_skip(s, H2_HEADER_BYTES + f.length)) {
		f = h2_frame_at(s.s);
		if (!h2_is_plausible(f) || H2_HEADER_BYTES + f.length > s.n)
			return false;
	}
	return s.n == 0;
}

static int64_t http2_measure(struct reading *r, struct slice s)
{
	if (s.n < H2_HEADER_BYTES)
		return UNIT_INCOMPLETE;
	if (payload_begins(s, "PRI * "))
		return (int64_t)strlen(H2_PREFACE);
	struct h2_frame f = h2_frame_at(s.s);
	if (f.type == H2_HEADERS || f.type == H2_CONTINUATION) /* later headers depend on every byte */
		r->kept_max = H2_HEADERS_KEPT_MAX;
	return f.type >= H2_CONTINUATION || h2_is_plausible(f) ? (int64_t)(H2_HEADER_BYTES + f.length) : UNIT_INVALID;
}

/* Without padding and priority. */
static struct unit h2_content(struct h2_frame f, struct slice frame)
{
	struct slice s = payload_skip(frame, H2_HEADER_BYTES);
	bool is_padded = f.type != H2_CONTINUATION && (f.flags & H2_PADDED) && s.n;
	size_t after = is_padded ? (uint8_t)s.s[0] : 0;
	size_t before = is_padded;
	if (f.type == H2_HEADERS && (f.flags & H2_HAS_PRIORITY))
		before += H2_PRIORITY_BYTES;
	size_t size = f.length > before + after ? f.length - before - after : 0;
	s = payload_skip(s, before);
	return (struct unit){ { s.s, s.n < size ? s.n : size }, size };
}

/* Returns the first of the new slots. */
static struct h2_stream *h2_add_slots(struct http2 *h)
{
	h->stream = xrealloc(h->stream, (h->streams + OPEN_CALLS) * sizeof *h->stream);
	struct h2_stream *first = memset(h->stream + h->streams, 0, OPEN_CALLS * sizeof *first);
	h->streams += OPEN_CALLS;
	return first;
}

static void h2_drop_message(struct h2_direction *d)
{
	assembly_clear(&d->prefix);
	http_body_clear(&d->body);
}

static void h2_drop_messages(struct h2_stream *s)
{
	h2_drop_message(&s->from[0]);
	h2_drop_message(&s->from[1]);
}

static bool h2_is_mid_message(const struct h2_direction *d)
{
	return d->prefix.size || d->body.bytes.size;
}

static struct h2_stream *h2_stream_of(struct http2 *h, uint32_t id)
{
	struct h2_stream *s = h->streams ? h->stream : h2_add_slots(h);
	for (size_t i = 1; i < h->streams && s->id != id; i++)
		if (h->stream[i].id == id || h->stream[i].last_use < s->last_use)
			s = &h->stream[i];
	if (s->id != id && s->last_use && h->streams < H2_STREAMS_MAX)
		s = h2_add_slots(h);
	if (s->id != id) {
		const struct h2_direction unknown = { .lacks_boundary = true };
		h2_drop_messages(s);
		*s = (struct h2_stream){ .id = id, .client_side = -1, .from = { unknown, unknown } };
	}
	s->last_use = ++h->frames;
	return s;
}

/* --- messages --- */

/* `outcome` replaces the word "reply"; or it is NULL. */
static void h2_print_title(struct buf *b, const struct h2_stream *s, int side, const char *outcome)
{
	const char *slash = strrchr(s->path, '/');
	bool is_reply = s->client_side == !side;
	if (!slash)
		buf_str(b, "HTTP/2");
	else if (s->is_grpc)
		buf_str(b, slash + 1);
	else if (is_reply && s->status[0])
		buf_printf(b, "%s for %s", s->status, s->path);
	else
		buf_printf(b, "%s %s", s->method, s->path);
	if (outcome)
		buf_printf(b, " %s", outcome);
	else if (is_reply && (!slash || s->is_grpc || !s->status[0]))
		buf_str(b, " reply");
}

static void h2_report(struct reading *r, struct h2_stream *s, const char *outcome, struct slice fields)
{
	struct buf title = BUF_EMPTY;
	h2_print_title(&title, s, r->side, outcome);
	decoded_add(r->out, buf_cstr(&title), buf_cstr(&title), fields);
	s->from[r->side].has_spoken = true;
	buf_done(&title);
}

static void h2_report_body(struct reading *r, struct h2_stream *s, struct unit body,
	void (*print)(struct buf *, struct unit))
{
	struct buf fields = BUF_EMPTY;
	print(&fields, body);
	h2_report(r, s, NULL, buf_as_slice(&fields));
	buf_done(&fields);
}

/* A gRPC message follows a flag for compression and a four-byte length. */
static bool is_one_grpc_message(struct unit data)
{
	return data.start.n >= GRPC_PREFIX_BYTES && (uint8_t)data.start.s[0] <= 1 &&
		GRPC_PREFIX_BYTES + big_endian_at(data.start.s + 1, 4) == data.size;
}

/* Splits off up to n bytes. */
static struct unit unit_take(struct unit *u, size_t n)
{
	n = n < u->size ? n : u->size;
	struct unit taken = { { u->start.s, n < u->start.n ? n : u->start.n }, n };
	*u = (struct unit){ payload_skip(u->start, n), u->size - n };
	return taken;
}

static void h2_take_grpc_data(struct reading *r, struct h2_stream *s, struct unit data)
{
	struct h2_direction *d = &s->from[r->side];
	for (d->lacks_boundary = false; data.size;) {
		assembly_add(&d->prefix, unit_take(&data, GRPC_PREFIX_BYTES - d->prefix.size));
		if (d->prefix.start.n < d->prefix.size) {
			d->lacks_boundary = d->has_gap = true;
			h2_drop_message(d);
		}
		if (d->prefix.size < GRPC_PREFIX_BYTES)
			return;
		size_t size = big_endian_at(d->prefix.start.s + 1, 4);
		struct unit piece = unit_take(&data, size - d->body.bytes.size);
		assembly_add(&d->body.bytes, piece);
		if (d->body.bytes.size < size)
			return;
		struct unit message = piece.size == size ? piece : assembly_unit(&d->body.bytes);
		bool is_compressed = d->prefix.start.s[0];
		h2_report_body(r, s, is_compressed ? (struct unit){ SLICE(""), size } : message, body_print_protobuf);
		h2_drop_message(d);
	}
}

/* A proxy answers with an HTTP error and a page, where gRPC always has the status 200. */
static bool h2_is_http_error(const struct h2_stream *s, int side)
{
	return s->is_grpc && s->client_side == !side && s->status[0] && strcmp(s->status, "200") != 0;
}

static void h2_take_data(struct reading *r, struct h2_stream *s, struct unit data)
{
	struct h2_direction *d = &s->from[r->side];
	if (!data.size || h2_is_http_error(s, r->side))
		return;
	if ((s->is_grpc && !d->lacks_boundary) || (!d->body.bytes.size && is_one_grpc_message(data)))
		h2_take_grpc_data(r, s, data);
	else if (s->is_grpc || !s->path[0])
		h2_report_body(r, s, data, body_print);
	else
		http_body_add(&d->body, data, r->out);
}

/* It is percent-encoded UTF-8. An invalid escape stays as it is, and so does a text that would be unprintable. */
static void h2_note_grpc_message(struct h2_headers *h, struct slice value)
{
	struct buf text = BUF_EMPTY;
	for (size_t i = 0; i < value.n; i++) {
		const char *at = value.s + i;
		bool is_escape = *at == '%' && i + 2 < value.n && isxdigit((uint8_t)at[1]) && isxdigit((uint8_t)at[2]);
		buf_char(&text, (char)(is_escape ? strtol((char[]){ at[1], at[2], 0 }, NULL, 16) : *at));
		i += is_escape ? 2 : 0;
	}
	shorten_copy(h->grpc_message, sizeof h->grpc_message,
		payload_is_text(buf_as_slice(&text)) ? buf_as_slice(&text) : value);
	buf_done(&text);
}

static void h2_note_header(void *ctx, struct slice name, struct slice value)
{
	struct h2_headers *h = ctx;
	struct h2_stream *s = h->stream;
	if (!payload_is_text(value))
		return;
	if (slice_is(name, ":path")) {
		shorten_copy(s->path, sizeof s->path, value);
	} else if (slice_is(name, ":method")) {
		shorten_copy(s->method, sizeof s->method, value);
		s->client_side = h->side;
	} else if (slice_is(name, ":status")) {
		shorten_copy(s->status, sizeof s->status, value);
		s->client_side = !h->side;
	} else if (slice_is(name, "content-type")) {
		s->is_grpc |= payload_begins(value, "application/grpc");
	} else if (slice_is(name, "grpc-status")) {
		slice_int(value, &h->grpc_status);
	} else if (slice_is(name, "grpc-message")) {
		h2_note_grpc_message(h, value);
	}
}

/* Returns whether the headers are complete, and end the stream. */
static bool h2_take_headers(struct reading *r, struct h2_stream *s, struct h2_frame f, struct unit block)
{
	struct http2 *h = r->state;
	struct hpack *hpack = &h->hpack[r->side];
	struct h2_headers *found = &h->block[r->side];
	if (f.type == H2_HEADERS)
		*found = (struct h2_headers){ .side = r->side, .ends_stream = f.flags & H2_END_STREAM };
	found->stream = s;
	bool is_whole = block.start.n == block.size, is_last = f.flags & H2_END_HEADERS;
	if (f.type == H2_HEADERS || h->expects_continuation[r->side])
		hpack_read(hpack, block.start, is_whole && is_last, h2_note_header, found);
	if (!is_whole)
		hpack_forget(hpack);
	h->expects_continuation[r->side] = !is_last && hpack->inflater;
	s->from[r->side].lacks_boundary = false;
	s->from[r->side].body.is_deferred = s->client_side == r->side;
	struct buf text = BUF_EMPTY;
	if (is_last && found->grpc_status) {
		buf_printf(&text, "status=%lld ", (long long)found->grpc_status);
		buf_json_string(&text, slice_of(found->grpc_message));
		h2_report(r, s, "error", buf_as_slice(&text));
	} else if (is_last && h2_is_http_error(s, r->side) && !s->from[r->side].has_spoken) {
		buf_printf(&text, "HTTP %s", s->status);
		h2_report(r, s, "error", buf_as_slice(&text));
	} else {
		h2_print_title(&text, s, r->side, NULL);
		decoded_set_part(r->out, buf_cstr(&text));
	}
	buf_done(&text);
	return is_last && found->ends_stream;
}

static void h2_break_off(struct reading *r, struct h2_stream *s, int side)
{
	struct buf title = BUF_EMPTY;
	if (h2_is_mid_message(&s->from[side])) {
		h2_print_title(&title, s, side, NULL);
		decoded_add(r->out, "incomplete", "incomplete:", buf_as_slice(&title));
		s->from[side].has_spoken = true;
	}
	h2_drop_message(&s->from[side]);
	buf_done(&title);
}

static void h2_take_reset(struct reading *r, struct h2_stream *s, struct slice content)
{
	static const char *const errors[] = { /* RFC 9113, section 7 */
		"NO_ERROR", "PROTOCOL_ERROR", "INTERNAL_ERROR", "FLOW_CONTROL_ERROR", "SETTINGS_TIMEOUT", "STREAM_CLOSED",
		"FRAME_SIZE_ERROR", "REFUSED_STREAM", "CANCEL", "COMPRESSION_ERROR", "CONNECT_ERROR", "ENHANCE_YOUR_CALM",
		"INADEQUATE_SECURITY", "HTTP_1_1_REQUIRED",
	};
	uint64_t code = content.n >= H2_ERROR_BYTES ? big_endian_at(content.s, H2_ERROR_BYTES) : H2_CANCEL;
	bool is_unanswered = s->client_side >= 0 && !s->from[!s->client_side].has_spoken;
	if (code != H2_NO_ERROR && code != H2_CANCEL && is_unanswered)
		h2_report(r, s, "error", slice_of(code < ARRAY_LEN(errors) ? errors[code] : "RST_STREAM"));
	else if (is_unanswered)
		h2_report(r, s, "cancelled", SLICE(""));
	h2_break_off(r, s, r->side);
	if (s->client_side == r->side) /* a reply may still cross a client's reset */
		return;
	h2_break_off(r, s, !r->side);
	s->last_use = 0;
}

/* The server will not process the calls after the last stream that its GOAWAY names (RFC 9113, section 6.8). */
static void h2_take_goaway(struct reading *r, struct slice content)
{
	struct http2 *h = r->state;
	uint64_t last = content.n >= 4 ? big_endian_at(content.s, 4) & INT32_MAX : INT32_MAX;
	for (size_t i = 0; i < h->streams; i++)
		if (h->stream[i].id > last && h->stream[i].last_use && h->stream[i].client_side == !r->side) {
			h2_report(r, &h->stream[i], "error", SLICE("GOAWAY"));
			h->stream[i].last_use = 0;
		}
}

static void h2_end_direction(struct reading *r, struct h2_stream *s)
{
	struct h2_direction *d = &s->from[r->side];
	struct buf title = BUF_EMPTY;
	if (d->prefix.size) {
		h2_break_off(r, s, r->side);
	} else if (d->body.bytes.size) {
		h2_print_title(&title, s, r->side, NULL);
		http_body_report(&d->body, buf_cstr(&title), buf_cstr(&title), r->out);
	} else if (!d->has_spoken) {
		h2_report(r, s, NULL, s->is_grpc && !d->has_gap ? SLICE("(empty stream)") : SLICE(""));
	}
	d->has_spoken = true;
	if (s->client_side == !r->side)
		s->last_use = 0; /* a finished call makes room before a quiet stream does */
	buf_done(&title);
}

static void h2_take_stream_frame(struct reading *r, struct h2_frame f, struct slice bytes)
{
	struct h2_stream *s = h2_stream_of(r->state, f.stream);
	if (f.type == H2_RST_STREAM) {
		h2_take_reset(r, s, payload_skip(bytes, H2_HEADER_BYTES));
		return;
	}
	bool ends_stream = f.flags & H2_END_STREAM;
	if (f.type == H2_DATA)
		h2_take_data(r, s, h2_content(f, bytes));
	else
		ends_stream = h2_take_headers(r, s, f, h2_content(f, bytes));
	if (ends_stream)
		h2_end_direction(r, s);
}

static void http2_take(struct reading *r, struct unit u)
{
	struct h2_frame f = h2_frame_at(u.start.s); /* the preface reads as a frame of an unknown type */
	if (f.type == H2_DATA || f.type == H2_HEADERS || f.type == H2_CONTINUATION || f.type == H2_RST_STREAM)
		h2_take_stream_frame(r, f, u.start);
	else if (f.type == H2_GOAWAY)
		h2_take_goaway(r, payload_skip(u.start, H2_HEADER_BYTES));
	else if (f.type == H2_PUSH_PROMISE)
		hpack_forget(&((struct http2 *)r->state)->hpack[r->side]);
	if (!r->out->text[0])
		decoded_set_context(r->out, "HTTP/2 control frame");
}

static void http2_print_unfinished(struct buf *b, const struct reading *r, struct slice held)
{
	const struct http2 *h = r->state;
	struct h2_frame next = held.n >= H2_HEADER_BYTES ? h2_frame_at(held.s) : (struct h2_frame){ 0 };
	for (const struct h2_stream *s = h->stream; h->streams && s < h->stream + h->streams; s++) {
		bool is_next = next.stream && next.stream == s->id && next.type == H2_DATA;
		if (b->n < DECODED_TEXT_SIZE && (is_next || h2_is_mid_message(&s->from[r->side]))) {
			buf_str(b, b->n ? ", " : "");
			h2_print_title(b, s, r->side, NULL);
		}
	}
}

static void http2_end_packet(struct reading *r)
{
	struct http2 *h = r->state;
	struct buf title = BUF_EMPTY;
	for (size_t i = 0; i < h->streams; i++, title.n = 0) {
		struct h2_direction *d = &h->stream[i].from[r->side];
		if (!d->body.has_grown)
			continue;
		h2_print_title(&title, &h->stream[i], r->side, NULL);
		http_body_end_packet(&d->body, buf_cstr(&title), r->out);
	}
	buf_done(&title);
}

static void http2_lose(struct reading *r)
{
	struct http2 *h = r->state;
	struct buf title = BUF_EMPTY;
	hpack_forget(&h->hpack[r->side]);
	h->expects_continuation[r->side] = false;
	for (size_t i = 0; i < h->streams; i++, title.n = 0) {
		struct h2_direction *d = &h->stream[i].from[r->side];
		if (d->body.bytes.size) {
			h2_print_title(&title, &h->stream[i], r->side, NULL);
			http_body_lose(&d->body, buf_cstr(&title), r->out);
		}
		d->lacks_boundary = d->has_gap = true;
		h2_drop_message(d);
	}
	buf_done(&title);
}

static void http2_done(void *state)
{
	struct http2 *h = state;
	hpack_forget(&h->hpack[0]);
	hpack_forget(&h->hpack[1]);
	for (size_t i = 0; i < h->streams; i++)
		h2_drop_messages(&h->stream[i]);
	free(h->stream);
}

const struct framing framing_http2 = {
	.state_size = sizeof(struct http2),
	.recognizes = http2_recognizes,
	.measure = http2_measure,
	.take = http2_take,
	.print_unfinished = http2_print_unfinished,
	.end_packet = http2_end_packet,
	.lose = http2_lose,
	.done = http2_done,
};

/* framing_websocket.c - the messages of a WebSocket (RFC 6455, section 5), which may be masked, fragmented and
 * compressed (RFC 7692). Pings, pongs and a normal close are not messages. Only an HTTP upgrade begins this framing. */
#include "base/shorten.h"
#include "framing.h"

enum ws_opcode { WS_CONTINUATION, WS_TEXT, WS_BINARY, WS_CLOSE = 8, WS_PING, WS_PONG };
enum { WS_FINAL = 0x80, WS_COMPRESSED = 0x40, WS_RESERVED = 0x30, WS_OPCODE = 0x0f, WS_MASKED = 0x80 };
enum { WS_LENGTH_16 = 126, WS_LENGTH_64 = 127, WS_MASK_BYTES = 4, WS_CODE_BYTES = 2 };
enum { WS_NORMAL_CLOSURE = 1000, WS_GOING_AWAY = 1001, WS_COMPRESSED_KEPT_MAX = 4 << 20 };

struct ws_frame {
	uint8_t flags, opcode;
	bool is_masked;
	size_t header; /* its size; 0: it is incomplete */
	uint64_t length;
};

struct ws_side {
	bool is_mid_message;
	bool is_compressed;
	bool is_unreadable;      /* its beginning is missing, or it cannot be decompressed */
	size_t wire_bytes;
	struct assembly message;
	struct inflater inflater;
};

struct websocket {
	struct ws_side side[2];
	struct json_calls calls;
};

static struct ws_side *ws_side_of(const struct reading *r)
{
	return &((struct websocket *)r->state)->side[r->side];
}

/* --- frames --- */

static struct ws_frame ws_frame_at(struct slice s)
{
	if (s.n < 2)
		return (struct ws_frame){ 0 };
	struct ws_frame f = { .flags = (uint8_t)s.s[0], .opcode = s.s[0] & WS_OPCODE, .is_masked = s.s[1] & WS_MASKED,
		.length = s.s[1] & WS_LENGTH_64 };
	size_t length_bytes = f.length == WS_LENGTH_16 ? sizeof(uint16_t) : 0;
	if (f.length == WS_LENGTH_64)
		length_bytes = sizeof(uint64_t);
	f.header = 2 + length_bytes + (f.is_masked ? WS_MASK_BYTES : 0);
	if (s.n < f.header)
		return (struct ws_frame){ 0 };
	if (length_bytes)
		f.length = big_endian_at(s.s + 2, length_bytes);
	return f;
}

static bool ws_is_valid(struct ws_frame f)
{
	bool is_control = f.opcode >= WS_CLOSE && f.opcode <= WS_PONG && (f.flags & WS_FINAL) && f.length < WS_LENGTH_16;
	return !(f.flags & WS_RESERVED) && f.length < UNIT_SIZE_MAX && (f.opcode <= WS_BINARY || is_control);
}

/* After a gap, a packet must be whole frames that each end a message. */
static bool websocket_recognizes(const struct reading *, struct slice s)
{
	do {
		struct ws_frame f = ws_frame_at(s);
		if (!f.header || !ws_is_valid(f) || !(f.flags & WS_FINAL) || f.header + f.length > s.n)
			return false;
		s = payload_skip(s, f.header + f.length);
	} while (s.n);
	return true;
}

static int64_t websocket_measure(struct reading *r, struct slice s)
{
	struct ws_frame f = ws_frame_at(s);
	if (!f.header)
		return UNIT_INCOMPLETE;
	if ((f.flags & WS_COMPRESSED) || ws_side_of(r)->is_compressed) /* later messages may depend on every byte */
		r->kept_max = WS_COMPRESSED_KEPT_MAX;
	return ws_is_valid(f) ? (int64_t)(f.header + f.length) : UNIT_INVALID;
}

/* Returns up to `most` bytes of the frame's payload, which are stored in the buffer. */
static struct unit ws_unmask(struct buf *b, struct ws_frame f, struct slice frame, size_t most)
{
	struct slice payload = payload_skip(frame, f.header);
	buf_add(b, payload.s, payload.n < most ? payload.n : most);
	for (size_t i = 0; f.is_masked && i < b->n; i++)
		b->s[i] ^= frame.s[f.header - WS_MASK_BYTES + i % WS_MASK_BYTES];
	return (struct unit){ b->n ? buf_as_slice(b) : SLICE(""), f.length };
}

/* --- messages --- */

static void ws_clear_message(struct ws_side *side)
{
	assembly_clear(&side->message);
	*side = (struct ws_side){ .inflater = side->inflater };
}

static bool is_text_message(struct unit message)
{
	return payload_is_text(payload_start(message.start, DECODED_TEXT_SIZE));
}

static void ws_report(struct reading *r)
{
	const struct ws_side *side = ws_side_of(r);
	struct unit message = assembly_unit(&side->message);
	struct buf label = BUF_EMPTY;
	char name[DECODED_NAME_SIZE];
	if (side->is_unreadable || !is_text_message(message)) {
		buf_printf(&label, "%zu byte%s", side->wire_bytes, side->wire_bytes == 1 ? "" : "s");
		decoded_add(r->out, "binary data", "", buf_as_slice(&label));
	} else if (body_is_json_object(message.start)) {
		json_message_report(r, &((struct websocket *)r->state)->calls, message.start);
	} else {
		body_print(&label, message);
		shorten_copy(name, sizeof name, payload_type_of(slice_of(buf_cstr(&label))));
		decoded_add(r->out, name, "", buf_as_slice(&label));
	}
	buf_done(&label);
}

static void ws_add_payload(struct ws_side *side, struct unit payload)
{
	if (!side->is_compressed)
		assembly_add(&side->message, payload);
	else if (!side->is_unreadable)
		side->is_unreadable = !inflater_read(&side->inflater, payload.start, &side->message);
	if (side->is_compressed && payload.start.n < payload.size) {
		side->is_unreadable = true;
		inflater_forget(&side->inflater);
	}
}

static void ws_take_data(struct reading *r, struct ws_frame f, struct unit payload)
{
	struct ws_side *side = ws_side_of(r);
	if (f.opcode != WS_CONTINUATION) {
		ws_clear_message(side);
		side->is_compressed = f.flags & WS_COMPRESSED;
	}
	side->is_unreadable |= f.opcode == WS_CONTINUATION && !side->is_mid_message;
	side->is_mid_message = true;
	side->wire_bytes += payload.size;
	ws_add_payload(side, payload);
	if (!(f.flags & WS_FINAL))
		return;
	if (side->is_compressed && side->inflater.stream) /* the sender has removed this empty block */
		ws_add_payload(side, (struct unit){ SLICE("\0\0\xff\xff"), 4 });
	ws_report(r);
	ws_clear_message(side);
}

static void ws_take_close(struct reading *r, struct slice payload)
{
	uint64_t code = payload.n >= WS_CODE_BYTES ? big_endian_at(payload.s, WS_CODE_BYTES) : WS_NORMAL_CLOSURE;
	struct slice reason = payload_skip(payload, WS_CODE_BYTES);
	struct buf fields = BUF_EMPTY;
	buf_printf(&fields, "code=%d%s", (int)code, reason.n ? " " : "");
	if (reason.n)
		body_print_string(&fields, (struct unit){ reason, reason.n });
	if (code != WS_NORMAL_CLOSURE && code != WS_GOING_AWAY)
		decoded_add(r->out, "WebSocket error", "WebSocket error", buf_as_slice(&fields));
	decoded_set_context(r->out, "WebSocket close");
	buf_done(&fields);
}

static void websocket_take(struct reading *r, struct unit u)
{
	struct ws_frame f = ws_frame_at(u.start);
	struct buf unmasked = BUF_EMPTY;
	struct unit payload = ws_unmask(&unmasked, f, u.start, u.start.n);
	if (f.opcode == WS_CLOSE)
		ws_take_close(r, payload.start);
	else if (f.opcode > WS_CLOSE)
		decoded_set_context(r->out, f.opcode == WS_PING ? "WebSocket ping" : "WebSocket pong");
	else
		ws_take_data(r, f, payload);
	buf_done(&unmasked);
}

static void websocket_print_unfinished(struct buf *b, const struct reading *r, struct slice held)
{
	const struct ws_side *side = ws_side_of(r);
	struct ws_frame next = ws_frame_at(held);
	struct buf unmasked = BUF_EMPTY;
	struct unit start = assembly_unit(&side->message);
	if (!side->is_mid_message && next.opcode == WS_TEXT && !(next.flags & WS_COMPRESSED))
		start = ws_unmask(&unmasked, next, held, ASSEMBLY_KEPT_MAX);
	if (is_text_message(start) && body_is_json_object(start.start))
		json_message_print(b, start.start);
	else if (is_text_message(start))
		body_print(b, start);
	else if (side->is_mid_message || held.n)
		buf_str(b, "WebSocket message");
	buf_done(&unmasked);
}

static void websocket_lose(struct reading *r)
{
	struct buf label = BUF_EMPTY;
	websocket_print_unfinished(&label, r, SLICE(""));
	if (label.n)
		decoded_add_part(r->out, buf_as_slice(&label));
	buf_done(&label);
	ws_clear_message(ws_side_of(r));
	inflater_forget(&ws_side_of(r)->inflater);
	((struct websocket *)r->state)->calls = (struct json_calls){ 0 };
}

static void websocket_done(void *state)
{
	struct websocket *w = state;
	for (int i = 0; i < 2; i++) {
		ws_clear_message(&w->side[i]);
		inflater_forget(&w->side[i].inflater);
	}
}

const struct framing framing_websocket = {
	.state_size = sizeof(struct websocket),
	.recognizes = websocket_recognizes,
	.measure = websocket_measure,
	.take = websocket_take,
	.print_unfinished = websocket_print_unfinished,
	.lose = websocket_lose,
	.done = websocket_done,
};

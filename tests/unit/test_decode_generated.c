/* test_decode_generated.c - generated conversations must be decoded as they were written, however they are split.
 *
 * A generator encodes random messages, and notes the label of each and the byte that completes it. Each packet must
 * then report exactly the messages that end in it, and mark whatever else it shows as a part. A conversation that is
 * closed in the middle of a message must say so. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/arena.h"
#include "base/shorten.h"
#include "trace/decode/framing.h"

enum { CONVERSATIONS = 150, SOAK_CONVERSATIONS = 7500, CALLS = 6, MESSAGES_MAX = 128, TURNS_MAX = 32, PIECES_MAX = 4 };
enum { CLIENT, SERVER, SHORT_TEXT = 3000, LONG_TEXT = 3 * UNIT_KEPT_MAX };

struct expected_message {
	size_t end; /* in `wire` */
	const char *name, *text;
	size_t streams_from; /* the packets from here to its end may also show its pieces; 0: none may */
};

/* The bytes that one side sends before the other one continues. */
struct turn {
	int side;
	size_t end;
};

static struct {
	struct rng rng;
	struct arena arena;
	struct buf wire;
	struct expected_message message[MESSAGES_MAX];
	struct turn turn[TURNS_MAX];
	size_t messages, turns;
} script;

static const char *const methods[] = { "Vote", "AppendEntries", "Get", "InstallSnapshot" };

#define FORMAT(...) arena_printf(&script.arena, __VA_ARGS__)
#define ONE_OF(array) (array)[below(ARRAY_LEN(array))]

static size_t below(size_t n)
{
	return rng_below(&script.rng, n);
}

/* Each number of binary digits is equally likely. */
static size_t any_size(size_t most)
{
	return 1 + below(1 + (most - 1) / ((size_t)1 << below(64 - (size_t)__builtin_clzll(most))));
}

/* Letters, some of which take several bytes. */
static const char *any_text(size_t most_bytes)
{
	static const char *const letters[] = { "a", "b", "c", "d", "e", "f", "X", "Y", "Z", "é", "€", "😀" };
	size_t size = any_size(most_bytes);
	char *text = arena_zero(&script.arena, size + sizeof "😀");
	for (char *end = text; end < text + size;)
		end = stpcpy(end, ONE_OF(letters));
	return text;
}

static void put_big_endian(struct buf *b, uint64_t value, size_t bytes)
{
	while (bytes-- > 0)
		buf_char(b, (char)(value >> 8 * bytes));
}

/* The last byte on the wire completes this message. */
static void expect(const char *name, const char *text)
{
	assert_true(script.messages < MESSAGES_MAX);
	script.message[script.messages++] = (struct expected_message){ script.wire.n, name, text, 0 };
}

static void expect_streamed(size_t from, const char *name, const char *text)
{
	expect(name, text);
	script.message[script.messages - 1].streams_from = from;
}

/* Splits off a random number of bytes, or all of them for the last piece. */
static struct slice take_piece(struct slice *rest, bool is_last)
{
	struct slice piece = { rest->s, is_last || !rest->n ? rest->n : any_size(rest->n) };
	*rest = payload_skip(*rest, piece.n);
	return piece;
}

static const char *http_label(const char *title, const char *text)
{
	return *title == '2' ? FORMAT("%s (%s)", text, title) : FORMAT("%s %s", title, text);
}

static void end_turn(int side)
{
	assert_true(script.turns < TURNS_MAX);
	script.turn[script.turns++] = (struct turn){ side, script.wire.n };
}

/* --- HTTP/1 --- */

static void put_chunks(const char *name, const char *title)
{
	buf_str(&script.wire, "Transfer-Encoding: chunked\r\n\r\n");
	const char *text = below(5) ? any_text(LONG_TEXT) : "";
	size_t from = script.wire.n;
	for (struct slice rest = slice_of(text); rest.n;) {
		struct slice data = take_piece(&rest, !below(PIECES_MAX));
		buf_printf(&script.wire, below(2) ? "%zx" : "%04zX", data.n);
		buf_printf(&script.wire, "%s\r\n%.*s\r\n", below(4) ? "" : ";note=1", SLICE_ARG(data));
	}
	buf_str(&script.wire, "0\r\n");
	expect_streamed(from, name, *text ? http_label(title, text) : title);
	buf_str(&script.wire, below(3) ? "\r\n" : "Checksum: 1\r\n\r\n");
}

static void put_http1_body(const char *name, const char *title)
{
	if (below(2)) {
		put_chunks(name, title);
		return;
	}
	const char *text = any_text(LONG_TEXT);
	bool is_json = strlen(text) < SHORT_TEXT && below(2);
	const char *body = is_json ? FORMAT("{\"key\": \"%s\", \"n\": [1]}", text) : text;
	buf_printf(&script.wire, "%s%zu\r\n\r\n%s", below(2) ? "Content-Length: " : "content-length:", strlen(body), body);
	expect(name, http_label(title, is_json ? FORMAT("key=\"%s\" n=[1]", text) : text));
}

static void put_http1_request(const char *method, const char *path)
{
	const char *title = FORMAT("%s %s%s", method, path, below(2) ? "" : "?wait=1");
	buf_printf(&script.wire, "%s HTTP/1.1\r\nHost: n2\r\nCookie: %s\r\n", title, any_text(SHORT_TEXT));
	if (*method == 'P') {
		put_http1_body(method, title);
		return;
	}
	buf_str(&script.wire, "\r\n");
	expect(method, title);
}

static void put_http1_response(const char *method, const char *path)
{
	static const char *const statuses[] = { "200 OK", "404 Not Found", "204 No Content", "304 Not Modified" };
	size_t kind = below(ARRAY_LEN(statuses));
	const char *title = FORMAT("%s for %s", statuses[kind], path);
	buf_printf(&script.wire, "%sHTTP/1.1 %s\r\n", below(5) ? "" : "HTTP/1.1 100 Continue\r\n\r\n", statuses[kind]);
	if (kind < 2 && strcmp(method, "HEAD") != 0) {
		put_http1_body(statuses[kind], title);
		return;
	}
	buf_str(&script.wire, below(2) ? "\r\n" : "Content-Length: 12\r\n\r\n"); /* no body follows, whatever it says */
	expect(statuses[kind], title);
}

/* Up to `depth` requests are sent before their responses. */
static void generate_calls(size_t depth)
{
	static const char *const verbs[] = { "GET", "HEAD", "POST", "PUT" };
	for (size_t first = 0; first < CALLS; first += depth) {
		const char *method[CALLS], *path[CALLS];
		for (size_t i = 0; i < depth; i++) {
			method[i] = ONE_OF(verbs);
			path[i] = FORMAT("/kv/%zu", below(1000));
			put_http1_request(method[i], path[i]);
		}
		end_turn(CLIENT);
		for (size_t i = 0; i < depth; i++)
			put_http1_response(method[i], path[i]);
		end_turn(SERVER);
	}
}

static void generate_http1(void)
{
	generate_calls(1);
}

static void generate_pipelined_http1(void)
{
	generate_calls(2 + below(CALLS - 1));
}

/* --- HTTP/2 and gRPC --- */

enum { DATA = 0, HEADERS = 1, RST_STREAM = 3, SETTINGS = 4, PING = 6, WINDOW_UPDATE = 8, CONTINUATION = 9 };
enum { END_STREAM = 1, END_HEADERS = 4, PADDED = 8, FRAME_MAX = 16384 };

static void put_frame(int type, int flags, size_t stream, struct slice content)
{
	size_t padding = type <= HEADERS && !below(4) ? 1 + below(20) : 0;
	put_big_endian(&script.wire, content.n + padding, 3);
	buf_char(&script.wire, (char)type);
	buf_char(&script.wire, (char)(flags | (padding ? PADDED : 0)));
	put_big_endian(&script.wire, stream, 4);
	if (padding)
		buf_char(&script.wire, (char)(padding - 1));
	buf_slice(&script.wire, content);
	for (size_t i = 1; i < padding; i++)
		buf_char(&script.wire, 0);
}

/* Takes names and values in turn, and a NULL. A large block continues in a second frame. */
static void put_headers(int flags, size_t stream, const char *const *words)
{
	struct buf block = BUF_EMPTY;
	for (; *words; words += 2)
		buf_printf(&block, "%c%c%s%c%s", below(2) ? 0x40 : 0x10, (int)strlen(words[0]), words[0],
			(int)strlen(words[1]), words[1]);
	size_t first = below(4) ? block.n : below(block.n);
	put_frame(HEADERS, flags | (first == block.n ? END_HEADERS : 0), stream, (struct slice){ block.s, first });
	if (first < block.n)
		put_frame(CONTINUATION, END_HEADERS, stream, payload_skip(buf_as_slice(&block), first));
	buf_done(&block);
}

static void put_control_frame(void)
{
	if (below(2))
		put_frame(PING, 0, 0, SLICE("12345678"));
	else
		put_frame(WINDOW_UPDATE, 0, 0, SLICE("\0\0\1\0"));
}

static void open_http2(void)
{
	buf_str(&script.wire, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
	for (int side = CLIENT; side <= SERVER; side++) {
		put_frame(SETTINGS, 0, 0, below(2) ? SLICE("") : SLICE("\0\5\0\0\x80\0"));
		put_control_frame();
		end_turn(side);
	}
}

static void put_varint(struct buf *b, uint64_t value)
{
	for (; value >= 0x80; value >>= 7)
		buf_char(b, (char)(value | 0x80));
	buf_char(b, (char)value);
}

/* Appends a message with its prefix, and returns its label. */
static const char *encode_grpc(struct buf *data, const char *title, size_t most_bytes)
{
	struct buf message = BUF_EMPTY;
	size_t term = any_size(1u << 30), nested = below(100);
	const char *text = any_text(most_bytes);
	buf_char(&message, 1 << 3);
	put_varint(&message, term);
	buf_printf(&message, "%c%c%c%c%c", 2 << 3 | 2, 2, 1 << 3, (int)nested, 3 << 3 | 2);
	put_varint(&message, strlen(text));
	buf_str(&message, text);
	put_big_endian(data, message.n, 5);
	buf_slice(data, buf_as_slice(&message));
	buf_done(&message);
	return FORMAT("%s 1=%zu 2={1=%zu} 3=\"%s\"", title, term, nested, text);
}

/* Messages may share a frame, or span several. A frame may even end inside a prefix. */
static void put_grpc_messages(size_t stream, const char *title)
{
	struct buf data = BUF_EMPTY;
	struct { const char *label; size_t end; } message[3];
	size_t n = 1 + below(ARRAY_LEN(message)), sent = 0;
	for (size_t i = 0; i < n; i++) {
		message[i].label = encode_grpc(&data, title, LONG_TEXT);
		message[i].end = data.n;
	}
	for (size_t at = 0; at < data.n;) {
		size_t size = below(2) ? FRAME_MAX : any_size(FRAME_MAX);
		size = size < data.n - at ? size : data.n - at;
		put_frame(DATA, 0, stream, (struct slice){ data.s + at, size });
		for (at += size; sent < n && message[sent].end <= at; sent++)
			expect(title, message[sent].label);
	}
	buf_done(&data);
}

/* The ways in which a call can end without a reply. */
static void put_grpc_failure(size_t stream, const char *method)
{
	const char *name = FORMAT("%s error", method);
	size_t kind = below(3);
	if (kind == 0) {
		put_frame(RST_STREAM, 0, stream, SLICE("\0\0\0\7"));
		expect(name, FORMAT("%s REFUSED_STREAM", name));
	} else if (kind == 1) {
		put_headers(0, stream, (const char *[]){ ":status", "503", "content-type", "text/html", NULL });
		expect(name, FORMAT("%s HTTP 503", name));
		put_frame(DATA, END_STREAM, stream, SLICE("<html>"));
	} else {
		put_headers(0, stream, (const char *[]){ ":status", "200", "content-type", "application/grpc", NULL });
		put_headers(END_STREAM, stream, (const char *[]){ "grpc-status", "0", NULL });
		expect(FORMAT("%s reply", method), FORMAT("%s reply (empty stream)", method));
	}
}

static void put_grpc_reply(size_t stream, const char *method)
{
	put_headers(0, stream, (const char *[]){ ":status", "200", "content-type", "application/grpc", NULL });
	if (below(4)) {
		put_grpc_messages(stream, FORMAT("%s reply", method));
		put_headers(END_STREAM, stream, (const char *[]){ "grpc-status", "0", NULL });
		return;
	}
	put_headers(END_STREAM, stream, (const char *[]){ "grpc-status", "14", "grpc-message", "n3%20%E2%86%92 5%z%4",
		NULL });
	expect(FORMAT("%s error", method), FORMAT("%s error status=14 \"n3 → 5%%z%%4\"", method));
}

/* All calls are open at once, and are answered in the opposite order. */
static void generate_grpc(void)
{
	const char *method[CALLS];
	open_http2();
	for (size_t call = 0; call < CALLS; call++) {
		method[call] = ONE_OF(methods);
		put_headers(0, 2 * call + 1, (const char *[]){ ":method", "POST", ":path", FORMAT("/Raft/%s", method[call]),
			"content-type", "application/grpc", NULL });
		put_grpc_messages(2 * call + 1, method[call]);
		put_frame(DATA, END_STREAM, 2 * call + 1, SLICE(""));
		put_control_frame();
	}
	end_turn(CLIENT);
	for (size_t call = CALLS; call-- > 0;)
		(below(4) ? put_grpc_reply : put_grpc_failure)(2 * call + 1, method[call]);
	end_turn(SERVER);
}

static void put_http2_message(size_t stream, const char *title, const char *const *headers)
{
	const char *body = below(2) ? any_text(LONG_TEXT) : NULL;
	put_headers(body ? 0 : END_STREAM, stream, headers);
	size_t from = script.wire.n;
	struct slice rest = slice_of(body);
	for (size_t left = body ? 1 + below(PIECES_MAX) : 0; left > 0; left--)
		put_frame(DATA, left == 1 ? END_STREAM : 0, stream, take_piece(&rest, left == 1));
	expect_streamed(from, title, body ? http_label(title, body) : title);
}

static void generate_http2(void)
{
	open_http2();
	for (size_t call = 0; call < CALLS; call++) {
		const char *path = FORMAT("/kv/%zu", below(1000));
		put_http2_message(2 * call + 1, FORMAT("PUT %s", path),
			(const char *[]){ ":method", "PUT", ":path", path, NULL });
		end_turn(CLIENT);
		put_http2_message(2 * call + 1, FORMAT("200 for %s", path), (const char *[]){ ":status", "200", NULL });
		end_turn(SERVER);
	}
}

/* --- gob and net/rpc --- */

enum { BOOL_ID = 1, INT_ID = 2, UINT_ID = 3, STRING_ID = 6, ANY_ID = 8, HEADER_ID = 65, ARGS_ID, LIST_ID, COMMAND_ID };

struct gob_field {
	const char *name;
	int type;
};

static void put_gob_uint(struct buf *b, uint64_t value)
{
	size_t bytes = (size_t)(71 - __builtin_clzll(value | 1)) / 8;
	if (value >= 0x80)
		buf_char(b, (char)-bytes);
	put_big_endian(b, value, bytes);
}

static void put_gob_int(struct buf *b, int64_t value)
{
	put_gob_uint(b, value < 0 ? ~(uint64_t)value << 1 | 1 : (uint64_t)value << 1);
}

static void put_gob_string(struct buf *b, const char *text)
{
	put_gob_uint(b, strlen(text));
	buf_str(b, text);
}

/* Ends the outermost struct, sends the message after its size, and frees it. */
static void send_gob(struct buf *message)
{
	buf_char(message, 0);
	put_gob_uint(&script.wire, message->n);
	buf_slice(&script.wire, buf_as_slice(message));
	buf_done(message);
}

static void put_gob_name_and_id(struct buf *b, const char *name, int id)
{
	buf_char(b, 1);
	put_gob_string(b, name);
	buf_char(b, 1);
	put_gob_int(b, id);
	buf_char(b, 0);
}

/* A struct of n fields or, if n is 0, a slice of integers. It ends the message that `b` begins, and frees that. */
static void define_gob_type(struct buf b, int id, const char *name, const struct gob_field *fields, size_t n)
{
	put_gob_int(&b, -id);
	buf_str(&b, n ? "\3\1" : "\2\1");
	put_gob_name_and_id(&b, name, id);
	buf_char(&b, 1);
	if (n)
		put_gob_uint(&b, n);
	else
		put_gob_int(&b, INT_ID);
	for (size_t i = 0; i < n; i++)
		put_gob_name_and_id(&b, fields[i].name, fields[i].type);
	buf_char(&b, 0);
	send_gob(&b);
}

/* An interface value. The first one defines its concrete type, which interrupts the message. */
static void put_gob_command(struct buf *b, bool is_first)
{
	put_gob_string(b, "main.Put");
	if (is_first) {
		define_gob_type(*b, COMMAND_ID, "Put", &(struct gob_field){ "Key", INT_ID }, 1);
		*b = BUF_EMPTY;
	}
	put_gob_int(b, COMMAND_ID);
	buf_slice(b, SLICE("\3\1\16\0"));
}

/* Returns the label of its fields. Gob leaves out a field that is false. */
static const char *put_gob_args(bool is_first)
{
	static const struct gob_field fields[] = {
		{ "Term", INT_ID }, { "Granted", BOOL_ID }, { "Log", LIST_ID }, { "Command", ANY_ID }, { "Value", STRING_ID },
	};
	if (is_first) {
		define_gob_type(BUF_EMPTY, ARGS_ID, "Args", fields, ARRAY_LEN(fields));
		define_gob_type(BUF_EMPTY, LIST_ID, "[]int", NULL, 0);
	}
	struct buf b = BUF_EMPTY;
	long long term = (long long)any_size((size_t)1 << 60) * (below(2) ? 1 : -1), entry = (long long)any_size(1000);
	bool is_granted = below(2);
	const char *value = any_text(SHORT_TEXT);
	put_gob_int(&b, ARGS_ID);
	buf_char(&b, 1);
	put_gob_int(&b, term);
	buf_str(&b, is_granted ? "\1\1\1\2" : "\2\2");
	put_gob_int(&b, entry);
	put_gob_int(&b, -entry);
	buf_char(&b, 1);
	put_gob_command(&b, is_first);
	buf_char(&b, 1);
	put_gob_string(&b, value);
	send_gob(&b);
	return FORMAT("Term=%lld Granted=%s Log=[%lld %lld] Command={Key=7} Value=\"%s\"", term,
		is_granted ? "true" : "false", entry, -entry, value);
}

static void generate_gob(void)
{
	for (int side = CLIENT; side <= SERVER; side++) {
		for (int i = 0; i < CALLS; i++)
			expect("Args", FORMAT("Args %s", put_gob_args(i == 0)));
		end_turn(side);
	}
}

static void put_rpc_message(int side, size_t call, const char *method)
{
	static const struct gob_field fields[] = {
		{ "ServiceMethod", STRING_ID }, { "Seq", UINT_ID }, { "Error", STRING_ID },
	};
	if (call == 0)
		define_gob_type(BUF_EMPTY, HEADER_ID, side == CLIENT ? "Request" : "Response", fields,
			side == CLIENT ? 2 : 3);
	struct buf header = BUF_EMPTY;
	bool is_error = side == SERVER && !below(4);
	put_gob_int(&header, HEADER_ID);
	buf_char(&header, 1);
	put_gob_string(&header, FORMAT("Raft.%s", method));
	buf_char(&header, 1);
	put_gob_uint(&header, any_size(100000));
	buf_str(&header, is_error ? "\1\4busy" : "");
	send_gob(&header);
	if (is_error)
		expect(FORMAT("%s error", method), FORMAT("%s error \"busy\"", method));
	const char *name = side == CLIENT ? method : FORMAT("%s reply", method), *args = put_gob_args(call == 0);
	if (!is_error)
		expect(name, FORMAT("%s %s", name, args));
	end_turn(side);
}

static void generate_net_rpc(void)
{
	if (below(2)) {
		buf_str(&script.wire, "CONNECT /_goRPC_ HTTP/1.0\n\n");
		end_turn(CLIENT);
		buf_str(&script.wire, "HTTP/1.0 200 Connected to Go RPC\n\n");
		end_turn(SERVER);
	}
	for (size_t call = 0; call < CALLS; call++) {
		const char *method = ONE_OF(methods);
		put_rpc_message(CLIENT, call, method);
		put_rpc_message(SERVER, call, method);
	}
}

/* --- JSON --- */

struct json_style {
	const char *space, *ending; /* before each member, and after the object */
	size_t length_bytes;        /* 0: no length precedes the object */
	bool is_little_endian;
	size_t most_text;
};

static void put_json(struct json_style style, const char *name, const char *first_member, size_t id)
{
	static const char *const tricky[] = { "", "}", "\\\"", "\\\\", "{\\\"a\\\":[" };
	/* Two bytes of a larger length may look like text, or read the same in both byte orders. */
	const char *text = any_text(style.length_bytes == 2 && id == 0 ? 100 : style.most_text);
	const char *data = FORMAT("{\"log\":[{\"v\":\"%s%s\"}]}", text, ONE_OF(tricky));
	const char *object = FORMAT("{%s%s%s\"id\":%zu,%s\"data\":%s%s}", style.space, first_member, style.space, id,
		style.space, data, style.space);
	size_t length = strlen(object) + strlen(style.ending);
	if (style.length_bytes && style.is_little_endian)
		length = __builtin_bswap64(length) >> (64 - 8 * style.length_bytes);
	put_big_endian(&script.wire, length, style.length_bytes);
	buf_printf(&script.wire, "%s%s", object, style.length_bytes ? style.ending : "");
	expect(name, FORMAT("%s id=%zu data=%s", name, id, data));
	buf_str(&script.wire, style.length_bytes ? "" : style.ending);
}

/* A JSON-RPC call and its reply, each followed by a message that names its own type. */
static void generate_json(struct json_style style)
{
	static const char *const spaces[] = { "", "", " ", "\n  " }, *const endings[] = { "", "\n", "\r\n" };
	style.space = ONE_OF(spaces);
	style.ending = ONE_OF(endings);
	for (size_t call = 0; call < CALLS; call++) {
		const char *method = ONE_OF(methods);
		put_json(style, method, FORMAT("\"method\":\"%s\",", method), call);
		put_json(style, "ping", "\"type\":\"ping\",", call);
		end_turn(CLIENT);
		put_json(style, FORMAT("%s reply", method), "", call);
		put_json(style, "pong", "\"type\":\"pong\",", call);
		end_turn(SERVER);
	}
}

static void generate_json_lines(void)
{
	generate_json((struct json_style){ .most_text = LONG_TEXT });
}

static void generate_json_after_lengths(void)
{
	generate_json((struct json_style){ .length_bytes = (size_t)2 << below(3), .is_little_endian = below(2),
		.most_text = SHORT_TEXT });
}

/* --- WebSocket --- */

enum { WS_TEXT = 1, WS_BINARY = 2, WS_PING = 9, WS_COMPRESSED = 0x40, WS_FINAL = 0x80, HUGE_TEXT = 70000 };

/* A client masks its frames. */
static void put_websocket_frame(int side, int first_byte, struct slice payload)
{
	size_t length_bytes = payload.n > UINT16_MAX ? 8 : payload.n >= 126 ? 2 : 0;
	uint64_t mask = side == CLIENT ? below(UINT32_MAX) : 0;
	buf_char(&script.wire, (char)first_byte);
	buf_char(&script.wire, (char)((side == CLIENT ? 0x80 : 0) | (length_bytes ? 126 + length_bytes / 8 : payload.n)));
	put_big_endian(&script.wire, payload.n, length_bytes);
	put_big_endian(&script.wire, mask, side == CLIENT ? 4 : 0);
	for (size_t i = 0; i < payload.n; i++)
		buf_char(&script.wire, (char)(payload.s[i] ^ (char)(mask >> 8 * (3 - i % 4))));
}

/* A ping may come between two fragments. */
static void put_fragments(int side, int first_byte, struct slice rest)
{
	for (size_t left = 1 + below(PIECES_MAX); left > 0; left--, first_byte = 0) {
		if (!below(4))
			put_websocket_frame(side, WS_FINAL | WS_PING, SLICE("are you there?"));
		put_websocket_frame(side, first_byte | (left == 1 ? WS_FINAL : 0), take_piece(&rest, left == 1));
	}
}

/* One stored block of DEFLATE, and the first byte of an empty one (RFC 7692, section 7.2.3.3). */
static void put_compressed(int side, const char *text)
{
	struct buf block = BUF_EMPTY;
	uint16_t size = (uint16_t)strlen(text);
	buf_char(&block, 0);
	put_big_endian(&block, __builtin_bswap16(size), 2);
	put_big_endian(&block, __builtin_bswap16((uint16_t)~size), 2);
	buf_add(&block, text, size + 1u);
	put_fragments(side, WS_TEXT | WS_COMPRESSED, buf_as_slice(&block));
	buf_done(&block);
}

static void put_websocket_message(int side)
{
	size_t kind = below(4);
	const char *text = any_text(kind == 0 ? SHORT_TEXT : HUGE_TEXT);
	if (kind == 3) {
		put_fragments(side, WS_BINARY, slice_of(FORMAT("\1%s", text)));
		expect("binary data", FORMAT("%zu bytes", 1 + strlen(text)));
	} else if (kind == 2) {
		put_fragments(side, WS_TEXT, slice_of(FORMAT("SAY %s", text)));
		expect("SAY", FORMAT("SAY %s", text));
	} else {
		const char *object = FORMAT("{\"type\":\"post\",\"text\":\"%s\"}", text);
		if (kind == 0)
			put_compressed(side, object);
		else
			put_fragments(side, WS_TEXT, slice_of(object));
		expect("post", FORMAT("post text=\"%s\"", text));
	}
}

/* The server's first message follows its response directly. */
static void generate_websocket(void)
{
	buf_str(&script.wire, "GET /chat HTTP/1.1\r\nUpgrade: websocket\r\n\r\n");
	expect("GET", "GET /chat");
	end_turn(CLIENT);
	buf_printf(&script.wire, "HTTP/1.1 101 Switching Protocols\r\n%s\r\n\r\n",
		below(2) ? "Upgrade: websocket" : "upgrade:WebSocket");
	expect("101 Switching Protocols", "101 Switching Protocols for /chat");
	for (int turn = 0; turn < CALLS; turn++) {
		int side = turn % 2 ? CLIENT : SERVER;
		put_websocket_message(side);
		put_websocket_message(side);
		end_turn(side);
	}
}

/* --- splitting --- */

/* What a packet must say, if the wire's bytes `from` to `to` are in it. */
static struct decoded expected_between(size_t from, size_t to)
{
	struct decoded d = { 0 };
	struct buf text = BUF_EMPTY;
	for (const struct expected_message *m = script.message; m < script.message + script.messages; m++) {
		if (m->end <= from || m->end > to)
			continue;
		if (!d.messages)
			shorten_copy(d.name, sizeof d.name, slice_of(m->name));
		buf_printf(&text, "%s%s", d.messages++ ? "; " : "", m->text);
	}
	shorten_copy(d.text, sizeof d.text, buf_as_slice(&text));
	buf_done(&text);
	return d;
}

/* A long label may be cut at a slightly different place. */
static bool is_same_report(const struct decoded *a, const struct decoded *b)
{
	enum { COMPARED = DECODED_TEXT_SIZE - 64 };
	return a->messages == b->messages &&
		(!a->messages || (strcmp(a->name, b->name) == 0 && strncmp(a->text, b->text, COMPARED) == 0));
}

static bool may_show_pieces(size_t from, size_t to)
{
	for (const struct expected_message *m = script.message; m < script.message + script.messages; m++)
		if (m->streams_from && to > m->streams_from && from < m->end && (from > m->streams_from || to < m->end))
			return true;
	return false;
}

/* Leaves only the complete messages. False if the text is too long to tell. */
static bool remove_pieces(struct decoded *d)
{
	struct decoded rest = { 0 };
	int seen = 0;
	for (char *at = d->text, *end; at && d->messages; at = end ? end + strlen("; ") : NULL, seen++) {
		end = strstr(at, "; ");
		struct slice label = { at, end ? (size_t)(end - at) : strlen(at) };
		if (!payload_begins(label, "part: ") && !payload_begins(label, "chunk "))
			decoded_add(&rest, "", "", label);
	}
	bool is_whole = seen == d->messages && strlen(d->text) < DECODED_TEXT_SIZE - 64;
	*d = rest;
	return is_whole;
}

static void check_packet(struct conversation *talk, int side, size_t from, size_t to, int seed)
{
	struct decoded got = { 0 }, wanted = expected_between(from, to);
	char *packet = memcpy(xcalloc(1, to - from), script.wire.s + from, to - from); /* so that sanitizers see its end */
	conversation_read(talk, side, (struct slice){ packet, to - from }, 0, &got);
	free(packet);
	if (may_show_pieces(from, to)) {
		wanted.name[0] = '\0';
		if (!remove_pieces(&got))
			return;
	}
	if (!is_same_report(&got, &wanted))
		fail_msg("seed %d, bytes %zu to %zu: expected %d messages (%s) %s\nbut got %d (%s) %s", seed, from, to,
			wanted.messages, wanted.name, wanted.text, got.messages, got.name, got.text);
}

/* Each packet of an unfinished message is labelled again, so the middle of a long one comes in larger packets. */
static size_t packet_size(size_t at, size_t limit)
{
	enum { EDGE = 300 };
	const struct expected_message *m = script.message;
	size_t start = 0, size = below(2) ? limit : any_size(limit);
	for (; m < script.message + script.messages && m->end <= at; m++)
		start = m->end;
	bool is_in_middle = m < script.message + script.messages && at > start + EDGE && at + EDGE < m->end;
	return is_in_middle && !below(4) ? size + any_size(m->end - EDGE - at) : size;
}

static void check_in_packets(int seed)
{
	static const size_t limits[] = { 8, 100, 1500, 65536 };
	struct conversation talk = { 0 };
	size_t at = 0, limit = ONE_OF(limits);
	for (const struct turn *turn = script.turn; turn < script.turn + script.turns; turn++)
		while (at < turn->end) {
			size_t size = packet_size(at, limit), end = at + size < turn->end ? at + size : turn->end;
			check_packet(&talk, turn->side, at, end, seed);
			at = end;
		}
	conversation_done(&talk);
}

/* Closes the connection just before a message would end. */
static void check_breaking_off(int seed)
{
	const struct expected_message *m = &script.message[below(script.messages)];
	const struct turn *turn = script.turn;
	struct conversation talk = { 0 };
	struct decoded last = { 0 };
	for (size_t at = 0; at < m->end - 1; at = turn++->end) {
		size_t end = turn->end < m->end ? turn->end : m->end - 1;
		conversation_read(&talk, turn->side, (struct slice){ script.wire.s + at, end - at }, 0, &(struct decoded){ 0 });
	}
	(below(2) ? conversation_close : conversation_reset)(&talk, turn[-1].side, &last);
	if (!last.breaks_off || !payload_begins(slice_of(last.text), "incomplete"))
		fail_msg("seed %d: closing before the end of %s gave: %s", seed, m->text, last.text);
	conversation_done(&talk);
}

struct protocol {
	const char *name;
	void (*generate)(void);
};

static void test_protocol(void **state)
{
	const struct protocol *protocol = *state;
	for (int seed = 0; seed < (getenv("DLAB_SOAK") ? SOAK_CONVERSATIONS : CONVERSATIONS); seed++) {
		script.messages = script.turns = script.wire.n = 0;
		rng_seed(&script.rng, (uint64_t)seed);
		arena_init(&script.arena);
		protocol->generate();
		assert_true(script.messages >= 2 * (size_t)CALLS);
		check_in_packets(seed);
		check_breaking_off(seed);
		arena_done(&script.arena);
	}
}

int main(void)
{
	static struct protocol protocols[] = {
		{ "HTTP/1", generate_http1 }, { "HTTP/2", generate_http2 }, { "gRPC", generate_grpc },
		{ "gob", generate_gob }, { "net/rpc", generate_net_rpc }, { "JSON lines", generate_json_lines },
		{ "JSON after lengths", generate_json_after_lengths }, { "pipelined HTTP/1", generate_pipelined_http1 },
		{ "WebSocket", generate_websocket },
	};
	struct CMUnitTest tests[ARRAY_LEN(protocols)];
	for (size_t i = 0; i < ARRAY_LEN(protocols); i++)
		tests[i] = (struct CMUnitTest){ protocols[i].name, test_protocol, .initial_state = &protocols[i] };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

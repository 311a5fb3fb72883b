/* framing_http1.c - finds the messages of HTTP/1 (RFC 9112, section 6.3), and matches responses with requests. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/shorten.h"
#include "framing.h"

enum http1_part { HTTP1_HEAD, HTTP1_BODY, HTTP1_CHUNK, HTTP1_TRAILER, HTTP1_UNTIL_CLOSE };
enum { HTTP1_SWITCHING = 101, HTTP1_OK = 200, HTTP1_NO_CONTENT = 204, HTTP1_NOT_MODIFIED = 304 };
enum { HTTP1_TITLE_SIZE = 200, HTTP1_NUMBER_DIGITS = 9 };

struct http1_side {
	enum http1_part next;
	int64_t body_size;
	char name[CALL_NAME_SIZE];
	char title[HTTP1_TITLE_SIZE]; /* of a message that has not been reported yet; or empty */
	struct http_body body;
};

struct http1_call {
	uint64_t number;
	char path[CALL_NAME_SIZE]; /* empty: unknown */
	bool is_head, is_connect;  /* its method */
};

/* Responses come in the order of their requests. */
struct http1 {
	struct http1_side side[2];
	struct http1_call call[OPEN_CALLS]; /* a ring */
	uint64_t requests, responses;
};

static struct http1_side *http1_side_of(const struct reading *r)
{
	return &((struct http1 *)r->state)->side[r->side];
}

/* --- syntax --- */

/* -1 if there is none, or if it is too large. */
static int64_t leading_number(struct slice s, int base)
{
	char digits[HTTP1_NUMBER_DIGITS + 1] = "";
	size_t n = payload_span(s, base == 16 ? "0123456789abcdefABCDEF" : "0123456789");
	if (n == 0 || n > HTTP1_NUMBER_DIGITS)
		return -1;
	memcpy(digits, s.s, n);
	return strtoll(digits, NULL, base);
}

static struct slice http1_header(struct slice head, const char *name_and_colon)
{
	size_t n = strlen(name_and_colon);
	while (head.n) {
		struct slice line = payload_take_line(&head), value = payload_skip(line, n);
		if (line.n >= n && strncasecmp(line.s, name_and_colon, n) == 0)
			return payload_skip(value, payload_span(value, " \t"));
	}
	return SLICE("");
}

static bool http1_header_begins(struct slice head, const char *name_and_colon, const char *prefix)
{
	struct slice value = http1_header(head, name_and_colon);
	return value.n >= strlen(prefix) && strncasecmp(value.s, prefix, strlen(prefix)) == 0;
}

static bool http1_recognizes(const struct reading *, struct slice s)
{
	size_t method = payload_span(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_-");
	struct slice target = payload_skip(s, method);
	if (!method || !payload_span(target, " /") || payload_begins(target, " HTTP/"))
		return false;
	struct slice line = payload_take_line(&s);
	size_t version = strlen(" HTTP/1.1");
	if (line.n <= version || !payload_is_text(line))
		return false;
	return payload_begins(line, "HTTP/1.") || payload_begins(payload_skip(line, line.n - version), " HTTP/1.");
}

static int64_t size_to_empty_line(struct slice s)
{
	for (struct slice rest = s; memchr(rest.s, '\n', rest.n);)
		if (payload_take_line(&rest).n == 0)
			return (int64_t)(s.n - rest.n);
	return UNIT_INCOMPLETE;
}

static int64_t http1_measure(struct reading *r, struct slice s)
{
	const struct http1_side *side = http1_side_of(r);
	if (side->next == HTTP1_BODY)
		return side->body_size;
	if (side->next == HTTP1_UNTIL_CLOSE)
		return (int64_t)(s.n + r->missing);
	size_t line = text_before(s, '\n').n + 1;
	if (line > s.n)
		return UNIT_INCOMPLETE;
	if (side->next != HTTP1_CHUNK)
		return side->next == HTTP1_TRAILER || http1_recognizes(r, s) ? size_to_empty_line(s) : UNIT_INVALID;
	int64_t size = leading_number(s, 16);
	if (size < 0)
		return UNIT_INVALID;
	return (int64_t)line + (size ? size + (int64_t)strlen("\r\n") : 0);
}

/* --- messages --- */

/* An XML-RPC call is named after its method instead of its path. */
static void http1_report(struct reading *r)
{
	struct http1 *h = r->state;
	struct http1_side *side = http1_side_of(r);
	struct slice method = http_xml_rpc_method(assembly_unit(&side->body.bytes).start);
	if (method.n && h->responses < h->requests)
		shorten_copy(h->call[(h->requests - 1) % OPEN_CALLS].path, CALL_NAME_SIZE, method);
	if (side->title[0])
		http_body_report(&side->body, side->name, side->title, r->out);
	http_body_clear(&side->body);
	side->title[0] = '\0';
}

static struct http1_call http1_oldest_call(const struct http1 *h)
{
	const struct http1_call *call = &h->call[h->responses % OPEN_CALLS];
	bool is_known = h->responses < h->requests && call->number == h->responses;
	return is_known ? *call : (struct http1_call){ 0 };
}

/* --- heads --- */

static enum http1_part http1_body_form(struct http1_side *side, struct slice head, enum http1_part otherwise)
{
	side->body_size = leading_number(http1_header(head, "content-length:"), 10);
	if (http1_header(head, "transfer-encoding:").n)
		return HTTP1_CHUNK;
	if (side->body_size < 0)
		return otherwise;
	return side->body_size ? HTTP1_BODY : HTTP1_HEAD;
}

static void http1_take_request(struct reading *r, struct slice line, struct slice headers)
{
	struct http1 *h = r->state;
	struct http1_side *side = http1_side_of(r);
	assert(line.n > strlen(" HTTP/1.1")); /* http1_recognizes has accepted it */
	line.n -= strlen(" HTTP/1.1");
	struct slice method = text_before(line, ' '), path = text_before(payload_skip(line, method.n + 1), '?');
	struct http1_call *call = &h->call[h->requests % OPEN_CALLS];
	*call = (struct http1_call){ .number = h->requests++, .is_head = slice_is(method, "HEAD"),
		.is_connect = slice_is(method, "CONNECT") };
	shorten_copy(call->path, sizeof call->path, path);
	shorten_copy(side->name, sizeof side->name, method);
	shorten_copy(side->title, sizeof side->title, line);
	side->next = http1_body_form(side, headers, HTTP1_HEAD);
	side->body.is_deferred = true;
}

/* Returns false for a response that only prepares for what follows. */
static bool http1_take_response(struct reading *r, struct slice line, struct slice headers)
{
	struct http1 *h = r->state;
	struct http1_side *side = http1_side_of(r);
	struct slice status_text = payload_skip(line, strlen("HTTP/1.1 "));
	int64_t status = leading_number(status_text, 10);
	const struct http1_call call = http1_oldest_call(h);
	char title[HTTP1_TITLE_SIZE];
	shorten_copy(side->name, sizeof side->name, status_text);
	snprintf(title, sizeof title, "%s%s%s", side->name, call.path[0] ? " for " : "", call.path);
	shorten_copy(side->title, sizeof side->title, slice_of(title));
	r->ends_protocol = status == HTTP1_SWITCHING || (call.is_connect && status == HTTP1_OK);
	if (status == HTTP1_SWITCHING && http1_header_begins(headers, "upgrade:", "websocket"))
		r->successor = &framing_websocket;
	if (status < HTTP1_OK || r->ends_protocol)
		return status == HTTP1_SWITCHING;
	if (!call.is_head && status != HTTP1_NO_CONTENT && status != HTTP1_NOT_MODIFIED)
		side->next = http1_body_form(side, headers, HTTP1_UNTIL_CLOSE);
	side->body.is_deferred = side->next == HTTP1_UNTIL_CLOSE &&
		!http1_header_begins(headers, "content-type:", "text/event-stream");
	h->responses += h->responses < h->requests;
	return true;
}

/* CONNECT is not a call: Go's net/rpc opens its connections with it. */
static void http1_take_head(struct reading *r, struct slice head)
{
	struct http1_side *side = http1_side_of(r);
	struct slice line = payload_take_line(&head);
	bool is_message = !payload_begins(line, "CONNECT ");
	if (payload_begins(line, "HTTP/"))
		is_message = http1_take_response(r, line, head);
	else
		http1_take_request(r, line, head);
	decoded_set_context(r->out, side->title);
	if (!is_message)
		side->title[0] = '\0';
	else if (side->next == HTTP1_HEAD)
		http1_report(r);
}

static void http1_take_chunk(struct reading *r, struct slice chunk)
{
	struct http1_side *side = http1_side_of(r);
	size_t size = (size_t)leading_number(payload_take_line(&chunk), 16);
	http_body_add(&side->body, (struct unit){ { chunk.s, chunk.n < size ? chunk.n : size }, size }, r->out);
	if (size == 0) {
		http1_report(r);
		side->next = HTTP1_TRAILER;
	}
}

static void http1_take(struct reading *r, struct unit u)
{
	struct http1_side *side = http1_side_of(r);
	enum http1_part part = side->next;
	if (part == HTTP1_HEAD)
		http1_take_head(r, u.start);
	else if (part == HTTP1_CHUNK)
		http1_take_chunk(r, u.start);
	else if (part != HTTP1_TRAILER)
		http_body_add(&side->body, u, r->out);
	if (part == HTTP1_BODY)
		http1_report(r);
	if (part == HTTP1_BODY || part == HTTP1_TRAILER)
		side->next = HTTP1_HEAD;
}

static void http1_print_unfinished(struct buf *b, const struct reading *r, struct slice held)
{
	const struct http1_side *side = http1_side_of(r);
	if (side->next == HTTP1_BODY)
		http_print_label(b, side->title, (struct unit){ held, held.n ? (size_t)side->body_size : 0 });
	else if (side->title[0] && !side->body.is_shown)
		http_print_label(b, side->title, assembly_unit(&side->body.bytes));
	else if (side->title[0])
		buf_str(b, side->title);
	else if (side->next == HTTP1_HEAD && http1_recognizes(r, held))
		payload_print_label(b, held);
}

static void http1_end_packet(struct reading *r)
{
	struct http1_side *side = http1_side_of(r);
	http_body_end_packet(&side->body, side->title, r->out);
}

static void http1_close(struct reading *r)
{
	if (http1_side_of(r)->next == HTTP1_UNTIL_CLOSE)
		http1_report(r);
}

static void http1_lose(struct reading *r)
{
	struct http1 *h = r->state;
	struct http1_side *side = http1_side_of(r);
	if (side->title[0])
		http_body_lose(&side->body, side->title, r->out);
	http_body_clear(&side->body);
	side->title[0] = '\0';
	side->next = HTTP1_HEAD;
	h->responses = h->requests;
}

static void http1_done(void *state)
{
	struct http1 *h = state;
	http_body_clear(&h->side[0].body);
	http_body_clear(&h->side[1].body);
}

const struct framing framing_http1 = {
	.state_size = sizeof(struct http1),
	.recognizes = http1_recognizes,
	.measure = http1_measure,
	.take = http1_take,
	.print_unfinished = http1_print_unfinished,
	.end_packet = http1_end_packet,
	.lose = http1_lose,
	.close = http1_close,
	.done = http1_done,
};

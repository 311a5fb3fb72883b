/* framing_http1.c - finds the messages of HTTP/1 (RFC 9112, section 6.3). A head and the start of its body are one
 * message. Each later chunk is another, because a streamed response may never end. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "body_fields.h"
#include "shorten.h"

enum http1_part { HTTP1_HEAD, HTTP1_BODY, HTTP1_CHUNK, HTTP1_TRAILER, HTTP1_UNTIL_CLOSE };
enum { HTTP1_SWITCHING = 101, HTTP1_OK = 200, HTTP1_NO_CONTENT = 204, HTTP1_NOT_MODIFIED = 304 };
enum { HTTP1_TITLE_SIZE = 200, HTTP1_NUMBER_DIGITS = 9 };

struct http1_side {
	enum http1_part next;
	int64_t body_size;
	char name[CALL_NAME_SIZE];
	char title[HTTP1_TITLE_SIZE]; /* of a head that has not been reported yet; or empty */
};

struct http1 {
	struct http1_side side[2];
	unsigned unanswered;
	char call[CALL_NAME_SIZE]; /* the path of the request that the next response answers; empty: unknown */
	bool is_head, is_connect;  /* its method */
};

static struct http1_side *http1_side_of(const struct reading *r)
{
	return &((struct http1 *)r->state)->side[r->side];
}

/* --- syntax --- */

static struct slice text_before(struct slice s, char end)
{
	const char *at = memchr(s.s, end, s.n);
	return (struct slice){ s.s, at ? (size_t)(at - s.s) : s.n };
}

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

static bool http1_recognizes(const struct reading *r, struct slice s)
{
	(void)r;
	if (!payload_span(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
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

static int64_t http1_measure(const struct reading *r, struct slice s)
{
	const struct http1_side *side = http1_side_of(r);
	if (side->next == HTTP1_BODY)
		return side->body_size;
	if (side->next == HTTP1_UNTIL_CLOSE)
		return (int64_t)s.n;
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

/* --- bodies --- */

static struct slice text_after(struct slice s, const char *mark)
{
	const char *at = memmem(s.s, s.n, mark, strlen(mark));
	return at ? payload_skip(s, (size_t)(at - s.s) + strlen(mark)) : SLICE("");
}

/* XML-RPC's tags would fill the label, so only the text between them is shown. It begins with the method's name. */
static bool print_xml_rpc(struct buf *b, struct http1 *h, struct slice body)
{
	struct slice method = text_before(text_after(body, "<methodName>"), '<');
	if (!payload_begins(body, "<?xml") || (!method.n && !text_after(body, "<methodResponse>").n))
		return false;
	if (method.n && h->call[0])
		shorten_copy(h->call, sizeof h->call, method);
	while (b->n < DECODED_TEXT_SIZE && (body = text_after(body, ">")).n) {
		struct slice text = text_before(body, '<');
		if (payload_span(text, BODY_SPACES) < text.n)
			buf_printf(b, "%s%.*s", b->n ? " " : "", SLICE_ARG(text));
	}
	return true;
}

static void http1_report(struct reading *r, struct unit body)
{
	struct http1_side *side = http1_side_of(r);
	struct buf fields = BUF_EMPTY;
	if (body.size && !print_xml_rpc(&fields, r->state, body.start))
		body_print(&fields, body);
	if (side->title[0])
		decoded_add(r->out, side->name, side->title, buf_as_slice(&fields));
	else if (body.size)
		decoded_add(r->out, "chunk", "chunk", buf_as_slice(&fields));
	side->title[0] = '\0';
	buf_done(&fields);
}

static void http1_report_head(struct reading *r)
{
	http1_report(r, (struct unit){ SLICE(""), 0 });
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
	line.n -= strlen(" HTTP/1.1");
	struct slice method = text_before(line, ' '), path = text_before(payload_skip(line, method.n + 1), '?');
	h->is_head = slice_is(method, "HEAD");
	h->is_connect = slice_is(method, "CONNECT");
	shorten_copy(h->call, sizeof h->call, h->unanswered++ ? SLICE("") : path);
	shorten_copy(side->name, sizeof side->name, method);
	shorten_copy(side->title, sizeof side->title, line);
	side->next = http1_body_form(side, headers, HTTP1_HEAD);
}

/* Returns false for a response that only prepares for what follows. */
static bool http1_take_response(struct reading *r, struct slice line, struct slice headers)
{
	struct http1 *h = r->state;
	struct http1_side *side = http1_side_of(r);
	struct slice status_text = payload_skip(line, strlen("HTTP/1.1 "));
	int64_t status = leading_number(status_text, 10);
	char title[HTTP1_TITLE_SIZE];
	shorten_copy(side->name, sizeof side->name, status_text);
	snprintf(title, sizeof title, "%s%s%s", side->name, h->call[0] ? " for " : "", h->call);
	shorten_copy(side->title, sizeof side->title, slice_of(title));
	r->ends_protocol = status == HTTP1_SWITCHING || (h->is_connect && status == HTTP1_OK);
	if (status < HTTP1_OK || r->ends_protocol)
		return status == HTTP1_SWITCHING;
	if (!h->is_head && status != HTTP1_NO_CONTENT && status != HTTP1_NOT_MODIFIED)
		side->next = http1_body_form(side, headers, HTTP1_UNTIL_CLOSE);
	h->unanswered -= h->unanswered > 0;
	h->call[0] = '\0';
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
		http1_report_head(r);
}

static void http1_take_chunk(struct reading *r, struct slice chunk)
{
	size_t size = (size_t)leading_number(payload_take_line(&chunk), 16);
	http1_report(r, (struct unit){ { chunk.s, chunk.n < size ? chunk.n : size }, size });
	if (size == 0)
		http1_side_of(r)->next = HTTP1_TRAILER;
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
		http1_report(r, u);
	if (part == HTTP1_BODY || part == HTTP1_TRAILER)
		side->next = HTTP1_HEAD;
}

static void http1_lose(struct reading *r)
{
	struct http1 *h = r->state;
	http1_report_head(r);
	http1_side_of(r)->next = HTTP1_HEAD;
	h->unanswered = 0;
	h->call[0] = '\0';
	h->is_head = h->is_connect = false;
}

const struct framing framing_http1 = {
	.state_size = sizeof(struct http1),
	.recognizes = http1_recognizes,
	.measure = http1_measure,
	.take = http1_take,
	.lose = http1_lose,
	.close = http1_report_head,
};

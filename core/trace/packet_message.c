#include "packet_message.h"

#include <stdio.h>

#include "json.h"
#include "node_steps.h"
#include "packet_record.h"
#include "payload_text.h"
#include "shorten.h"

#define DIGITS "0123456789"
#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LETTERS CAPITALS "abcdefghijklmnopqrstuvwxyz"

enum { STATUS_DIGITS = 3 };

bool store_has_packets(struct store_run *run)
{
	bool is_free_play = slice_is(store_meta_get(run, STORE_LAB), "free");
	bool has_raw_sockets = is_free_play && slice_is(store_meta_get(run, STORE_TEST), "sockets");
	return has_raw_sockets || store_meta_get(run, STORE_SERVERS).s;
}

/* --- lines --- */

static struct slice skip(struct slice s, size_t n)
{
	return (struct slice){ s.s + n, s.n - n };
}

/* As strspn. */
static size_t span(struct slice s, const char *accepted)
{
	size_t n = 0;
	while (n < s.n && s.s[n] && strchr(accepted, s.s[n]))
		n++;
	return n;
}

/* The carriage return before a newline was recorded as a dot. */
static struct slice take_line(struct slice *text)
{
	const char *end = memchr(text->s, '\n', text->n);
	struct slice line = { text->s, end ? (size_t)(end - text->s) : text->n };
	*text = skip(*text, line.n + (end != NULL));
	if (end && line.n && line.s[line.n - 1] == '.')
		line.n--;
	return line;
}

/* Binary data nearly always starts with an unprintable byte, or has two in a row. */
static bool is_text(struct slice s)
{
	return s.n && s.s[0] != '.' && s.s[0] != '\n' && !memmem(s.s, s.n, "..", 2);
}

enum payload_form payload_form_of(struct slice text)
{
	struct slice rest = text, first = take_line(&rest);
	size_t name = span(rest, LETTERS DIGITS "-");
	if (is_text(first) && name && name < rest.n && rest.s[name] == ':')
		return PAYLOAD_HEADERS;
	return is_text(text) ? PAYLOAD_TEXT : PAYLOAD_BINARY;
}

/* --- labels --- */

/* Such as HTTP/1.1. */
static bool is_protocol_version(struct slice word)
{
	size_t name = span(word, CAPITALS);
	if (name == 0 || name + 1 >= word.n || word.s[name] != '/')
		return false;
	struct slice number = skip(word, name + 1);
	return span(number, DIGITS ".") == number.n;
}

static struct slice without_protocol_version(struct slice line)
{
	const char *first = memchr(line.s, ' ', line.n), *last = memrchr(line.s, ' ', line.n);
	if (!first || !last)
		return line;
	if (is_protocol_version((struct slice){ line.s, (size_t)(first - line.s) }))
		return skip(line, (size_t)(first - line.s) + 1);
	if (is_protocol_version(skip(line, (size_t)(last - line.s) + 1)))
		line.n = (size_t)(last - line.s);
	return line;
}

/* A line such as "$5" only announces the size of what follows. */
static bool is_size_line(struct slice line)
{
	return line.n && span(line, LETTERS DIGITS) == 0 && 1 + span(skip(line, 1), DIGITS) == line.n;
}

/* If the first line only gives a size, with a sign or in hexadecimal, the lines after it say more. */
static void print_first_line(struct buf *b, struct slice text)
{
	struct slice first = take_line(&text);
	bool is_hexadecimal = span(first, DIGITS) && span(first, DIGITS "abcdef") == first.n;
	for (int sizes = 0; text.n && (is_size_line(first) || is_hexadecimal);) {
		struct slice line = take_line(&text);
		if (!line.n || is_size_line(line)) {
			sizes++;
			continue;
		}
		if (b->n)
			buf_str(b, sizes > 1 ? "; " : " "); /* a size of sizes begins another list */
		buf_slice(b, line);
		sizes = 0;
	}
	if (b->n == 0)
		buf_slice(b, without_protocol_version(first));
}

/* A status line, or else the first word. */
static struct slice type_of_text(struct slice label)
{
	if (span(label, DIGITS) == STATUS_DIGITS && span(skip(label, STATUS_DIGITS), " "))
		return label;
	size_t sign = span(label, "+-"), word = span(skip(label, sign), LETTERS "_");
	return word ? (struct slice){ label.s, sign + word } : SLICE("text");
}

static void label_payload(struct packet_message *m, const json_t *packet)
{
	struct slice text = slice_of(json_text(packet, "text"));
	struct buf line = BUF_EMPTY;
	if (text.n && payload_form_of(text) != PAYLOAD_BINARY)
		print_first_line(&line, text);
	if (line.n) {
		shorten_copy(m->type, sizeof m->type, type_of_text(buf_as_slice(&line)));
	} else {
		long long bytes = json_get_int(packet, "bytes", 0);
		buf_printf(&line, "%lld byte%s", bytes, bytes == 1 ? "" : "s");
		snprintf(m->type, sizeof m->type, "binary data");
	}
	int prefix = snprintf(m->label, sizeof m->label, "%s", json_get(packet, "again") ? "retransmitted: " : "");
	shorten_copy(m->label + prefix, sizeof m->label - (size_t)prefix, buf_as_slice(&line));
	m->is_detail = json_get(packet, "continues") || json_get(packet, "spurious");
	buf_done(&line);
}

static void label_control(struct packet_message *m, const json_t *packet, enum packet_kind kind)
{
	static const char *const verbs[] = {
		[PACKET_SYN] = "connect", [PACKET_SYN_ACK] = "accept", [PACKET_FIN] = "close", [PACKET_RST] = "reset",
		[PACKET_KEEPALIVE] = "keepalive", [PACKET_KEEPALIVE_ACK] = "keepalive",
	};
	bool is_refusal = json_get(packet, "refused");
	int64_t from = json_get_int(packet, "from", 0), to = json_get_int(packet, "to", 0);
	int64_t port = from < to ? from : to; /* the higher port is usually ephemeral */
	const char *object = kind == PACKET_KEEPALIVE || kind == PACKET_KEEPALIVE_ACK ? "on" : "connection on";
	if (kind == PACKET_SYN) {
		object = "to";
		port = to;
	} else if (kind == PACKET_SYN_ACK || is_refusal) {
		port = from;
	}
	snprintf(m->type, sizeof m->type, "%s", is_refusal ? "refuse" : verbs[kind]);
	snprintf(m->label, sizeof m->label, "%s %s port %lld", m->type, object, (long long)port);
	m->is_detail = kind != PACKET_RST;
}

bool packet_message_read(struct packet_message *m, struct slice body)
{
	json_t *packet = body.n ? json_loadb(body.s, body.n, 0, NULL) : NULL;
	int kind = PACKET_KEEPALIVE_ACK;
	while (kind >= 0 && strcmp(json_text(packet, "type"), packet_kind_name((enum packet_kind)kind)) != 0)
		kind--;
	bool is_packet = kind >= 0 && json_is_integer(json_get(packet, "from")) && json_is_integer(json_get(packet, "to"));
	if (is_packet && (kind == PACKET_DATA || kind == PACKET_UDP))
		label_payload(m, packet);
	else if (is_packet)
		label_control(m, packet, (enum packet_kind)kind);
	m->is_loss_known = json_get(packet, "frequent");
	json_decref(packet);
	return is_packet;
}

bool packet_message_is_hidden(const struct packet_message *m, const struct event *e)
{
	return e->kind == EVENT_DROP && e->why != DROP_END ? m->is_loss_known : m->is_detail;
}

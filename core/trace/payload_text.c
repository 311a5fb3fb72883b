#include "payload_text.h"

#define DIGITS "0123456789"
#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LETTERS CAPITALS "abcdefghijklmnopqrstuvwxyz"
#define RESP_STRINGS "$=!"
#define RESP_LISTS "*%~>|"

enum { STATUS_DIGITS = 3, UTF8_TAIL_MAX = 3 };

/* --- lines --- */

size_t payload_span(struct slice s, const char *accepted)
{
	size_t n = 0;
	while (n < s.n && s.s[n] && strchr(accepted, s.s[n]))
		n++;
	return n;
}

struct slice payload_take_line(struct slice *text)
{
	const char *end = memchr(text->s, '\n', text->n);
	struct slice line = { text->s, end ? (size_t)(end - text->s) : text->n };
	*text = payload_skip(*text, line.n + (end != NULL));
	if (end && line.n && line.s[line.n - 1] == '\r')
		line.n--;
	return line;
}

struct slice payload_start(struct slice s, size_t most)
{
	size_t n = s.n < most ? s.n : most;
	for (int back = 0; n && n < s.n && back < UTF8_TAIL_MAX && (s.s[n] & 0xc0) == 0x80; back++)
		n--;
	return (struct slice){ s.s, n };
}

bool payload_is_text(struct slice s)
{
	for (size_t i = 0; i < s.n; i++) {
		bool is_control = (uint8_t)s.s[i] < ' ' || s.s[i] == 0x7f;
		if (is_control && s.s[i] != '\r' && s.s[i] != '\n' && s.s[i] != '\t')
			return false;
	}
	return payload_span(s, "\r\n\t") < s.n && slice_utf8(s);
}

enum payload_form payload_form_of(struct slice text)
{
	struct slice rest = text, first = payload_take_line(&rest);
	size_t name = payload_span(rest, LETTERS DIGITS "-");
	if (payload_is_text(first) && name && name < rest.n && rest.s[name] == ':')
		return PAYLOAD_HEADERS;
	return payload_is_text(text) ? PAYLOAD_TEXT : PAYLOAD_BINARY;
}

/* --- recorded bytes --- */

void payload_dot(char *bytes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if ((bytes[i] < ' ' || bytes[i] > '~') && bytes[i] != '\n')
			bytes[i] = '.';
}

/* Binary data nearly always starts with a dot, or has two in a row. */
void payload_print_undotted(struct buf *b, const char *dotted, bool may_be_binary)
{
	for (const char *at = dotted; *at; at++) {
		bool is_binary = may_be_binary && (at == dotted || (at[1] == '.' && at[2] != '\n'));
		if (*at == '.' && at[1] == '\n')
			buf_char(b, '\r');
		else
			buf_char(b, *at == '.' && is_binary ? '\1' : *at);
	}
}

/* --- labels --- */

/* Such as HTTP/1.1. */
static bool is_protocol_version(struct slice word)
{
	size_t name = payload_span(word, CAPITALS);
	if (name == 0 || name + 1 >= word.n || word.s[name] != '/')
		return false;
	struct slice number = payload_skip(word, name + 1);
	return payload_span(number, DIGITS ".") == number.n;
}

static struct slice without_protocol_version(struct slice line)
{
	const char *first = memchr(line.s, ' ', line.n), *last = memrchr(line.s, ' ', line.n);
	if (!first || !last)
		return line;
	if (is_protocol_version((struct slice){ line.s, (size_t)(first - line.s) }))
		return payload_skip(line, (size_t)(first - line.s) + 1);
	if (is_protocol_version(payload_skip(line, (size_t)(last - line.s) + 1)))
		line.n = (size_t)(last - line.s);
	return line;
}

/* The number in a line such as "$5", if it begins with one of these signs; or -1. */
static int64_t announced_size(struct slice line, const char *signs)
{
	int64_t size;
	return payload_span(line, signs) && slice_int(payload_skip(line, 1), &size) ? size : -1;
}

/* If the first line only gives a size, as in Redis's protocol or in hexadecimal, the lines after it say more. A string
 * extends over its announced size, whatever it looks like, unless hiding a secret has changed that size. */
void payload_print_label(struct buf *b, struct slice text)
{
	struct slice first = payload_take_line(&(struct slice){ text.s, text.n });
	bool is_hexadecimal = payload_span(first, DIGITS) && payload_span(first, DIGITS "abcdef") == first.n;
	bool has_sizes = is_hexadecimal || announced_size(first, RESP_STRINGS RESP_LISTS) >= 0;
	if (is_hexadecimal)
		payload_take_line(&text);
	const char *separator = " ";
	for (int64_t string_left = 0; has_sizes && text.n;) {
		size_t before = text.n;
		struct slice line = payload_take_line(&text);
		if (string_left > 0) {
			string_left = memmem(line.s, line.n, "(hidden)", 8) ? 0 : string_left - (int64_t)(before - text.n);
		} else if (announced_size(line, RESP_LISTS) > 0) {
			separator = "; ";
			continue;
		} else if ((string_left = announced_size(line, RESP_STRINGS)) >= 0) {
			line = string_left ? SLICE("") : SLICE("\"\"");
		}
		if (line.n) {
			buf_printf(b, "%s%.*s", b->n ? separator : "", SLICE_ARG(line));
			separator = " ";
		}
	}
	if (b->n == 0)
		buf_slice(b, without_protocol_version(first));
}

struct slice payload_type_of(struct slice label)
{
	if (payload_span(label, DIGITS) == STATUS_DIGITS && payload_span(payload_skip(label, STATUS_DIGITS), " "))
		return label;
	size_t sign = payload_span(label, "+-"), word = payload_span(payload_skip(label, sign), LETTERS "_");
	return word ? (struct slice){ label.s, sign + word } : SLICE("text");
}

/* spelling.c - writes the same JSON value in other bytes, and back. */
#include "forms.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "trace/proto.h"

enum {
	EXACT_DIGITS = 15, /* a node cannot keep a longer integer in a double */
	PLAIN_DIGITS = 7,  /* Java gives a longer number an exponent */
};

struct member {
	struct slice key, value;
};

static void write_unit(struct buf *out, unsigned unit)
{
	static const char hex[] = "0123456789abcdef";
	char text[] = { '\\', 'u', hex[unit >> 12 & 15], hex[unit >> 8 & 15], hex[unit >> 4 & 15], hex[unit & 15] };
	buf_add(out, text, sizeof text);
}

/* Returns the length of the UTF-8 character. */
static size_t write_non_ascii(struct buf *out, const unsigned char *s)
{
	size_t n = 2 + (size_t)(s[0] >= 0xe0) + (size_t)(s[0] >= 0xf0);
	unsigned code = s[0] & (0x7fU >> n);
	for (size_t i = 1; i < n; i++)
		code = code << 6 | (s[i] & 0x3fU);
	if (code >= 0x10000) {
		write_unit(out, 0xd800 + ((code - 0x10000) >> 10));
		code = 0xdc00 + (code & 0x3ff);
	}
	write_unit(out, code);
	return n;
}

/* `text` is what is between the quotes. */
static void write_string(struct buf *out, struct slice text, form_set forms)
{
	const unsigned char *s = (const unsigned char *)text.s;
	size_t at = 0;
	buf_char(out, '"');
	if (forms & FORM(ESCAPED_LETTERS) && text.n && isalpha(s[0]))
		write_unit(out, s[at++]);
	while (forms & FORM(ESCAPES) && at < text.n) {
		size_t n = 1;
		if (s[at] == '\\')
			buf_add(out, s + at, ++n);
		else if (s[at] >= 0x80)
			n = write_non_ascii(out, s + at);
		else if (s[at] == '/')
			buf_str(out, "\\/");
		else if (strchr("=<>&'", s[at]))
			write_unit(out, s[at]);
		else
			buf_char(out, text.s[at]);
		at += n;
	}
	buf_add(out, s + at, text.n - at);
	buf_char(out, '"');
}

static size_t count_digits(const char *s, const char *end)
{
	const char *p = s;
	while (p < end && isdigit((unsigned char)*p))
		p++;
	return (size_t)(p - s);
}

/* As Java's Double.toString does. Anything but an integer stays as it is. */
static void write_float(struct buf *out, struct slice value)
{
	const char *digits = value.s + (value.s[0] == '-'), *end = value.s + value.n;
	size_t n = count_digits(digits, end);
	if (digits + n != end || n > EXACT_DIGITS) {
		buf_slice(out, value);
	} else if (n <= PLAIN_DIGITS) {
		buf_slice(out, value);
		buf_str(out, ".0");
	} else {
		while (end > digits + 2 && end[-1] == '0')
			end--;
		buf_add(out, value.s, (size_t)(digits + 1 - value.s));
		buf_printf(out, ".%.*sE%zu", (int)(end - digits - 1), digits + 1, n - 1);
	}
}

static int compare_keys(const void *a, const void *b)
{
	struct slice x = ((const struct member *)a)->key, y = ((const struct member *)b)->key;
	int order = memcmp(x.s, y.s, x.n < y.n ? x.n : y.n);
	return order ? order : (x.n > y.n) - (x.n < y.n);
}

static void write_object(struct buf *out, struct slice object, form_set forms)
{
	struct member *all = NULL, next;
	size_t n = 0, cap = 0;
	for (size_t pos = 0; json_member_next(object, &pos, &next.key, &next.value); all[n++] = next)
		if (n == cap) {
			cap = 2 * cap + 16;
			all = xrealloc(all, cap * sizeof *all);
		}
	if (forms & FORM(SORTED_KEYS) && n)
		qsort(all, n, sizeof *all, compare_keys);
	buf_char(out, '{');
	for (size_t i = 0; i < n; i++) {
		const struct member *member = &all[forms & FORM(REVERSED_KEYS) ? n - 1 - i : i];
		if (i)
			buf_str(out, forms & FORM(SPACES) ? ", " : ",");
		write_string(out, member->key, forms);
		buf_str(out, forms & FORM(SPACES) ? " : " : ":");
		spelling_write(out, member->value, forms);
	}
	buf_str(out, forms & FORM(SPACES) ? " }" : "}");
	free(all);
}

static void write_array(struct buf *out, struct slice array, form_set forms)
{
	struct slice item;
	buf_str(out, forms & FORM(SPACES) ? "[ " : "[");
	for (size_t pos = 0, i = 0; json_item_next(array, &pos, &item); i++) {
		if (i)
			buf_str(out, forms & FORM(SPACES) ? ", " : ",");
		spelling_write(out, item, forms);
	}
	buf_char(out, ']');
}

void spelling_write(struct buf *out, struct slice value, form_set forms)
{
	if (value.s[0] == '{')
		write_object(out, value, forms);
	else if (value.s[0] == '[')
		write_array(out, value, forms);
	else if (value.s[0] == '"')
		write_string(out, (struct slice){ value.s + 1, value.n - 2 }, forms);
	else if (forms & FORM(FLOATS))
		write_float(out, value);
	else
		buf_slice(out, value);
}

/* The two functions below return the end of the token at `s`. */
static const char *undo_string(struct buf *out, const char *s, bool unescape)
{
	const char *end = s + 1;
	while (*end != '"')
		end += *end == '\\' ? 2 : 1;
	struct slice text = { s + 1, (size_t)(end - s - 1) };
	if (unescape && memchr(text.s, '\\', text.n)) {
		char *room = xmalloc(text.n);
		buf_json_string(out, json_key(text, room, text.n));
		free(room);
	} else {
		buf_add(out, s, text.n + 2);
	}
	return end + 1;
}

static const char *undo_number(struct buf *out, const char *s)
{
	char *end;
	double number = strtod(s, &end);
	struct slice written = { s, (size_t)(end - s) };
	struct buf integer = BUF_EMPTY, again = BUF_EMPTY;
	if (memchr(s, '.', written.n) && number > -1e15 && number < 1e15) {
		buf_int(&integer, (int64_t)number);
		write_float(&again, buf_as_slice(&integer));
	}
	buf_slice(out, again.s && slice_eq(written, buf_as_slice(&again)) ? buf_as_slice(&integer) : written);
	buf_done(&integer);
	buf_done(&again);
	return end;
}

void spelling_undo(struct buf *out, struct slice value, bool strings)
{
	for (const char *s = value.s; s < value.s + value.n;) {
		if (*s == '"')
			s = undo_string(out, s, strings);
		else if (*s == '-' || isdigit((unsigned char)*s))
			s = undo_number(out, s);
		else if (*s == ' ' && strings)
			s++;
		else
			buf_char(out, *s++);
	}
}

/* edn.c - the parser for EDN (github.com/edn-format/edn) and JSON. */
#include "edn.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "compare.h"
#include "json.h"
#include "text.h"

enum { INT_DIGITS = 18, ZEROS_SHOWN = 30, EXPONENT_MAX = 1000000000 };

static bool next_is(const struct edn_reader *x, const char *s)
{
	return x->at < x->end && *x->at == *s && (size_t)(x->end - x->at) >= strlen(s) && !memcmp(x->at, s, strlen(s));
}

static bool is_space(char c)
{
	return isspace((unsigned char)c) || c == ',';
}

static struct slice word(struct edn_reader *x)
{
	const char *from = x->at;
	if (next_is(x, "\\") && x->end - x->at > 1)
		x->at += 2; /* a character, such as \( */
	while (x->at < x->end && !is_space(*x->at) && !strchr(x->json ? "()[]{}\";:" : "()[]{}\";", *x->at))
		x->at++;
	return (struct slice){ from, (size_t)(x->at - from) };
}

static int unexpected(struct edn_reader *x, const char *expected, struct slice found)
{
	struct buf shown = BUF_EMPTY;
	text_add(&shown, found, 40, false);
	err_set(x->err, "expected %s, found \"%s\"", expected, buf_cstr(&shown));
	buf_done(&shown);
	return -1;
}

static int descend(struct edn_reader *x)
{
	return ++x->depth > EDN_DEPTH_MAX ? err_set(x->err, "exceeded the nesting limit of %d levels", EDN_DEPTH_MAX) : 0;
}

/* As in #jepsen.history.Op{...}. Among JSON values that must not pass for a comment, which would hide an event. */
static bool at_tagged_map(const struct edn_reader *x)
{
	const char *end = x->at + 1;
	while (end < x->end && (isalnum((unsigned char)*end) || *end == '.' || *end == '/' || *end == '-'))
		end++;
	return end > x->at + 1 && end < x->end && *end == '{';
}

static bool at_comment(const struct edn_reader *x)
{
	if (*x->at == '#')
		return (x->json && !at_tagged_map(x)) || x->at + 1 == x->end || isspace((unsigned char)x->at[1]);
	return *x->at == ';' || next_is(x, "//");
}

int edn_skip(struct edn_reader *x)
{
	int64_t discarded;
	while (x->at < x->end) {
		if (is_space(*x->at)) {
			x->at++;
		} else if (next_is(x, "\xef\xbb\xbf")) {
			x->at += 3; /* a byte order mark; concatenated files have several */
		} else if (at_comment(x)) {
			while (x->at < x->end && *x->at != '\n' && *x->at != '\r')
				x->at++;
		} else if (next_is(x, "#_")) {
			x->at += 2;
			if (descend(x) != 0 || edn_read(x, &discarded) != 0)
				return -1;
			x->depth--;
		} else if (*x->at == '#' && !strchr("{#'", x->at[1])) {
			word(x);
		} else {
			break;
		}
	}
	return 0;
}

/* EDN has the escapes of JSON, but also allows raw control characters. */
static int unescape(struct edn_reader *x, struct slice quoted, int64_t *value)
{
	struct buf json = BUF_EMPTY;
	for (size_t i = 0; i < quoted.n; i++)
		if ((unsigned char)quoted.s[i] < ' ')
			buf_printf(&json, "\\u%04x", (unsigned)quoted.s[i]);
		else
			buf_char(&json, quoted.s[i]);
	json_t *j = json_loadb(json.s, json.n, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	buf_done(&json);
	if (!j)
		return unexpected(x, "a UTF-8 string with valid escapes", quoted);
	*value = edn_intern(x->table, EDN_STRING, (struct slice){ json_string_value(j), json_string_length(j) });
	json_decref(j);
	return 0;
}

static int string(struct edn_reader *x, int64_t *value)
{
	const char *from = x->at++;
	while (x->at < x->end && *x->at != '"')
		x->at += *x->at == '\\' && x->at + 1 < x->end ? 2 : 1;
	if (x->at >= x->end)
		return err_set(x->err, "a string has no closing quote");
	size_t n = (size_t)(++x->at - from);
	if (memchr(from, '\\', n))
		return unescape(x, (struct slice){ from, n }, value);
	*value = edn_intern(x->table, EDN_STRING, (struct slice){ from + 1, n - 2 });
	return 0;
}

/* Splits a decimal number into its significant digits and a power of ten. False: it is not a number. */
static bool split_number(struct slice s, struct buf *digits, int64_t *exponent)
{
	size_t i = *s.s == '-' || *s.s == '+';
	bool fraction = false;
	if (i == s.n || !isdigit((unsigned char)s.s[i]))
		return false;
	s.n -= s.s[s.n - 1] == 'N' || s.s[s.n - 1] == 'M';
	for (; i < s.n && (isdigit((unsigned char)s.s[i]) || (s.s[i] == '.' && !fraction)); i++) {
		*exponent -= fraction;
		if (s.s[i] == '.')
			fraction = true;
		else if (digits->n || s.s[i] != '0')
			buf_char(digits, s.s[i]);
	}
	for (; digits->n && digits->s[digits->n - 1] == '0'; digits->n--)
		++*exponent;
	if (i + 1 >= s.n || (s.s[i] != 'e' && s.s[i] != 'E'))
		return i == s.n;
	int64_t sign = s.s[++i] == '-' ? -1 : 1, power = 0;
	for (i += sign < 0 || s.s[i] == '+'; i < s.n && isdigit((unsigned char)s.s[i]) && power < EXPONENT_MAX; i++)
		power = power * 10 + (s.s[i] - '0');
	*exponent += sign * power;
	return i == s.n;
}

/* Each number gets one spelling, so that 10, 10N, 10.0 and 1e1 are equal. */
static int64_t canonical_number(struct edn_table *t, bool negative, struct slice digits, int64_t exponent)
{
	int64_t value = 0, whole = (int64_t)digits.n + exponent;
	if (digits.n == 0)
		return 0;
	if (exponent >= 0 && whole <= INT_DIGITS) {
		for (size_t i = 0; i < (size_t)whole; i++)
			value = value * 10 + (i < digits.n ? digits.s[i] - '0' : 0);
		return negative ? -value : value;
	}
	struct buf b = BUF_EMPTY;
	buf_str(&b, negative ? "-" : "");
	if (exponent > ZEROS_SHOWN || whole < -ZEROS_SHOWN)
		buf_printf(&b, "%.*se%lld", SLICE_ARG(digits), (long long)exponent);
	else if (exponent >= 0)
		buf_printf(&b, "%.*s%.*d", SLICE_ARG(digits), (int)exponent, 0);
	else if (whole <= 0)
		buf_printf(&b, "0.%.*d%.*s", (int)-whole, 0, SLICE_ARG(digits));
	else
		buf_printf(&b, "%.*s.%.*s", (int)whole, digits.s, (int)-exponent, digits.s + whole);
	value = edn_intern(t, EDN_LITERAL, buf_as_slice(&b));
	buf_done(&b);
	return value;
}

static bool number(struct edn_table *t, struct slice s, int64_t *value)
{
	struct buf digits = BUF_EMPTY;
	int64_t exponent = 0;
	bool valid = split_number(s, &digits, &exponent);
	if (valid)
		*value = canonical_number(t, *s.s == '-', buf_as_slice(&digits), exponent);
	buf_done(&digits);
	return valid;
}

/* Clojure also reads integers such as 0x10 and 2r101. */
static bool integer_with_radix(struct edn_table *t, struct slice s, int64_t *value)
{
	char text[80], *end;
	size_t sign = *s.s == '-' || *s.s == '+';
	if (s.n >= sizeof text || sign == s.n || !isdigit((unsigned char)s.s[sign]))
		return false;
	snprintf(text, sizeof text, "%.*s", (int)(s.n - sign), s.s + sign);
	long radix = strtol(text, &end, 10);
	if (end == text + 1 && radix == 0 && (*end == 'x' || *end == 'X'))
		radix = 16;
	else if ((*end != 'r' && *end != 'R') || radix < 2 || radix > 36)
		return false;
	const char *digits = end + 1;
	errno = 0;
	unsigned long long magnitude = strtoull(digits, &end, (int)radix);
	if (!isalnum((unsigned char)*digits) || end == digits || errno || (*end && strcmp(end, "N") != 0))
		return false;
	snprintf(text, sizeof text, "%s%llu", *s.s == '-' ? "-" : "", magnitude);
	return number(t, slice_of(text), value);
}

/* Clojure prints a ratio in lowest terms, so its text is canonical. As in Clojure, it equals no decimal number. */
static bool is_ratio(struct slice s)
{
	size_t first = *s.s == '-', slashes = 0;
	for (size_t i = first; i < s.n; i++) {
		if (s.s[i] == '/' && i > first && i + 1 < s.n)
			slashes++;
		else if (!isdigit((unsigned char)s.s[i]))
			return false;
	}
	return slashes == 1;
}

static int symbol(struct edn_reader *x, int64_t *value)
{
	struct slice s = word(x);
	if (s.n == 0)
		return unexpected(x, "a value", (struct slice){ x->at, 1 });
	size_t prefix = *s.s == ':' || *s.s == '\\';
	if (number(x->table, s, value) || (!x->json && integer_with_radix(x->table, s, value)))
		return 0;
	if (slice_is(s, x->json ? "null" : "nil"))
		*value = EDN_NIL;
	else if (*s.s == '#' || slice_is(s, "true") || slice_is(s, "false") || slice_is(s, "NaN") ||
		slice_is(s, "Infinity") || slice_is(s, "-Infinity") || (!x->json && is_ratio(s)))
		*value = edn_intern(x->table, EDN_LITERAL, s);
	else if (x->json)
		return unexpected(x, "a JSON value", s);
	else
		*value = edn_intern(x->table, EDN_STRING, (struct slice){ s.s + prefix, s.n - prefix });
	return 0;
}

static int colon(struct edn_reader *x)
{
	if (edn_skip(x) != 0)
		return -1;
	if (!next_is(x, ":"))
		return err_set(x->err, "expected \":\" after a key");
	x->at++;
	return 0;
}

/* Reads from an opening bracket to `close`. The *n items are left just above the top of the table's stack. */
static int read_items(struct edn_reader *x, enum edn_kind kind, char close, size_t *n)
{
	struct edn_table *t = x->table;
	if (descend(x) != 0)
		return -1;
	for (x->at++, *n = 0;; ++*n) {
		int64_t item = EDN_NIL;
		if (edn_skip(x) != 0)
			return -1;
		if (x->at == x->end)
			return err_set(x->err, "a closing \"%c\" is missing", close);
		if (*x->at == close)
			break;
		if (edn_read(x, &item) != 0 || (x->json && kind == EDN_MAP && *n % 2 == 0 && colon(x) != 0))
			return -1;
		t->stack = arena_room(t->arena, t->stack, t->stack_n, &t->stack_cap, sizeof item);
		t->stack[t->stack_n++] = item;
	}
	x->at++;
	x->depth--;
	t->stack_n -= *n;
	return kind == EDN_MAP && *n % 2 ? err_set(x->err, "a map has a key without a value") : 0;
}

static int collection(struct edn_reader *x, enum edn_kind kind, char close, int64_t *value)
{
	size_t n = 0, width = kind == EDN_MAP ? 2 : 1;
	if (read_items(x, kind, close, &n) != 0)
		return -1;
	int64_t *items = n ? x->table->stack + x->table->stack_n : NULL;
	if (n && kind != EDN_LIST)
		qsort(items, n / width, width * sizeof *items, compare_int64);
	*value = edn_intern(x->table, kind, (struct slice){ (const char *)items, n * sizeof *items });
	return 0;
}

int edn_read_fields(struct edn_reader *x, struct edn_items *fields)
{
	if (read_items(x, EDN_MAP, '}', &fields->n) != 0)
		return -1;
	fields->at = fields->n ? x->table->stack + x->table->stack_n : NULL;
	return 0;
}

int edn_read(struct edn_reader *x, int64_t *value)
{
	if (edn_skip(x) != 0)
		return -1;
	if (x->at == x->end)
		return err_set(x->err, "a value is missing");
	if (next_is(x, "#{")) {
		x->at++;
		return collection(x, EDN_SET, '}', value);
	}
	switch (*x->at) {
	case '"': return string(x, value);
	case '[': return collection(x, EDN_LIST, ']', value);
	case '(': return collection(x, EDN_LIST, ')', value);
	case '{': return collection(x, EDN_MAP, '}', value);
	default: return symbol(x, value);
	}
}

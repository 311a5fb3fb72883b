#include "json_plain.h"

enum { DEPTH_MAX = 64, DIGITS_MAX = 18, KEY_BYTES = 256 };

struct plain_reader {
	const char *at, *end;
	int depth;
};

static json_t *read_value(struct plain_reader *r);

/* Skips white space. Returns the next character, or NUL at the end. */
static char peek(struct plain_reader *r)
{
	while (r->at < r->end && (*r->at == ' ' || *r->at == '\n' || *r->at == '\t' || *r->at == '\r'))
		r->at++;
	return r->at < r->end ? *r->at : (char)0;
}

static bool accept(struct plain_reader *r, char c)
{
	bool found = peek(r) == c;
	r->at += found;
	return found;
}

/* The characters that stand for themselves in a string. */
static struct slice read_literal_text(struct plain_reader *r)
{
	const char *start = r->at, *at = start;
	while (at < r->end && (signed char)*at >= ' ' && *at != '"' && *at != '\\')
		at++;
	r->at = at;
	return (struct slice){ start, (size_t)(at - start) };
}

static bool accept_closing_quote(struct plain_reader *r)
{
	bool found = r->at < r->end && *r->at == '"';
	r->at += found;
	return found;
}

static bool read_escape(struct plain_reader *r, struct buf *text)
{
	static const char written[] = "\"\\/bfnrt", meant[] = "\"\\/\b\f\n\r\t";
	const char *which = r->end - r->at >= 2 && *r->at == '\\' ? memchr(written, r->at[1], sizeof written - 1) : NULL;
	if (!which)
		return false;
	buf_char(text, meant[which - written]);
	r->at += 2;
	return true;
}

/* After the opening quote. */
static json_t *read_string(struct plain_reader *r)
{
	struct slice first = read_literal_text(r);
	if (accept_closing_quote(r))
		return json_stringn_nocheck(first.s, first.n);
	struct buf text = BUF_EMPTY;
	buf_slice(&text, first);
	while (read_escape(r, &text))
		buf_slice(&text, read_literal_text(r));
	json_t *string = accept_closing_quote(r) ? json_stringn_nocheck(text.s, text.n) : NULL;
	buf_done(&text);
	return string;
}

/* A fraction or an exponent after it is an error for the caller. */
static json_t *read_integer(struct plain_reader *r)
{
	bool negative = accept(r, '-');
	const char *first = r->at;
	json_int_t value = 0;
	while (r->at < r->end && *r->at >= '0' && *r->at <= '9' && r->at - first < DIGITS_MAX)
		value = value * 10 + (*r->at++ - '0');
	if (r->at == first || (*first == '0' && r->at > first + 1))
		return NULL;
	return json_integer(negative ? -value : value);
}

static json_t *read_word(struct plain_reader *r, struct slice word, json_t *value)
{
	if ((size_t)(r->end - r->at) < word.n || memcmp(r->at, word.s, word.n) != 0)
		return NULL;
	r->at += word.n;
	return value;
}

static bool read_element(struct plain_reader *r, json_t *array)
{
	return json_array_append_new(array, read_value(r)) == 0;
}

static bool read_member(struct plain_reader *r, json_t *object)
{
	if (!accept(r, '"'))
		return false;
	struct slice text = read_literal_text(r);
	if (text.n >= KEY_BYTES || !accept_closing_quote(r) || !accept(r, ':'))
		return false;
	char key[KEY_BYTES];
	memcpy(key, text.s, text.n);
	key[text.n] = '\0';
	return json_object_set_new_nocheck(object, key, read_value(r)) == 0;
}

/* After the opening bracket. */
static json_t *read_items(struct plain_reader *r, json_t *whole, char close,
	bool (*read_item)(struct plain_reader *, json_t *))
{
	bool valid = ++r->depth <= DEPTH_MAX;
	if (valid && !accept(r, close)) {
		do
			valid = read_item(r, whole);
		while (valid && accept(r, ','));
		valid = valid && accept(r, close);
	}
	r->depth--;
	if (!valid)
		json_decref(whole);
	return valid ? whole : NULL;
}

static json_t *read_value(struct plain_reader *r)
{
	switch (peek(r)) {
	case '"':
		r->at++;
		return read_string(r);
	case '{':
		r->at++;
		return read_items(r, json_object(), '}', read_member);
	case '[':
		r->at++;
		return read_items(r, json_array(), ']', read_element);
	case 't':
		return read_word(r, SLICE("true"), json_true());
	case 'f':
		return read_word(r, SLICE("false"), json_false());
	case 'n':
		return read_word(r, SLICE("null"), json_null());
	default:
		return read_integer(r);
	}
}

json_t *json_read_plain(struct slice text)
{
	if (text.n == 0)
		return NULL;
	struct plain_reader r = { text.s, text.s + text.n, 0 };
	json_t *value = read_value(&r);
	peek(&r);
	if (r.at == r.end)
		return value;
	json_decref(value);
	return NULL;
}

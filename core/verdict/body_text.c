#include "body_text.h"

#include <ctype.h>

#include "base/compare.h"
#include "base/shorten.h"
#include "base/text.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "trace/rows.h"

enum { VALUE_COLUMNS_MIN = 12, VALUE_COLUMNS_READABLE = 24, LIST_COLUMNS_MIN = 34, ELLIPSIS = 3 };

bool body_is_object(struct slice text)
{
	return text.n && text.s[0] == '{' && json_valid(text, NULL);
}

/* Such as \n or \u000a in a JSON string, whose last letter is no part of a word. */
static bool ends_in_control_escape(struct slice text)
{
	struct slice head = { text.s, text.n ? text.n - 1 : 0 };
	return slice_ends_with(text, "\\n") || slice_ends_with(text, "\\r") || slice_ends_with(text, "\\t") ||
		slice_ends_with(head, "\\u000") || slice_ends_with(head, "\\u001");
}

static bool is_whole_word(struct slice text, size_t at, size_t end)
{
	const unsigned char *s = (const unsigned char *)text.s;
	if (at && ((isalnum(s[at - 1]) && !ends_in_control_escape((struct slice){ text.s, at })) ||
		s[at - 1] == '_' || s[at - 1] == '.' ||
		(s[at - 1] == '-' && at > 1 && isalnum(s[at - 2]))))
		return false;
	return end == text.n || !(isalnum(s[end]) || s[end] == '_' || (s[end] == '.' && end + 1 < text.n &&
		isdigit(s[end + 1])));
}

const char *body_find(struct slice text, struct slice value)
{
	for (size_t at = 0; value.n && at < text.n; at++) {
		const char *found = memmem(text.s + at, text.n - at, value.s, value.n);
		if (!found)
			break;
		at = (size_t)(found - text.s);
		if (is_whole_word(text, at, at + value.n))
			return found;
	}
	return NULL;
}

struct search {
	struct slice value;
	bool is_integer, needs_list;
	int64_t integer;
};

/* `text` is what stands between the quotes. */
static bool string_has(struct slice text, struct slice value)
{
	if (!memchr(text.s, '\\', text.n))
		return body_find(text, value);
	json_t *string = field_document((struct slice){ text.s - 1, text.n + 2 });
	bool found = body_find((struct slice){ json_string_value(string), json_string_length(string) }, value);
	json_decref(string);
	return found;
}

static bool value_has(struct slice json, const struct search *s, bool is_body)
{
	struct slice key, item;
	size_t pos = 0;
	int64_t integer;
	struct search in_list = *s;
	in_list.needs_list = false;
	if (s->needs_list && json.s[0] != '{' && json.s[0] != '[')
		return false;
	if (json.s[0] == '"')
		return string_has((struct slice){ json.s + 1, json.n - 2 }, s->value);
	if (json.s[0] != '{' && json.s[0] != '[')
		return s->is_integer ? slice_int(json, &integer) && integer == s->integer : slice_eq(json, s->value);
	while (json.s[0] == '[' && json_item_next(json, &pos, &item))
		if (value_has(item, &in_list, false))
			return true;
	while (json.s[0] == '{' && json_member_next(json, &pos, &key, &item))
		if (!field_is_message_id(key) && !(is_body && slice_is(key, "type")) &&
			((!is_body && string_has(key, s->value)) || value_has(item, s, false)))
			return true;
	return false;
}

/* Without an escape or an exponent, there is only one way to write a value, so most bodies need no parsing. */
static bool may_have(struct slice body, struct slice value)
{
	if (memmem(body.s, body.n, value.s, value.n) || memchr(body.s, '\\', body.n))
		return true;
	for (size_t i = 1; i < body.n; i++)
		if ((body.s[i] == 'e' || body.s[i] == 'E') && isdigit((unsigned char)body.s[i - 1]))
			return true;
	return false;
}

static bool search_body(struct slice body, struct slice value, bool needs_list)
{
	struct search s = { .value = value, .needs_list = needs_list };
	s.is_integer = slice_int(value, &s.integer);
	return body.n && value.n && may_have(body, value) && body_is_object(body) && value_has(body, &s, true);
}

bool body_has(struct slice body, struct slice value)
{
	return search_body(body, value, false);
}

bool body_lists(struct slice body, struct slice value)
{
	return search_body(body, value, true);
}

int body_fields(struct slice body)
{
	struct slice key, value;
	int n = 0;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);)
		n += !slice_is(key, "type") && !field_is_message_id(key);
	return n;
}

uint64_t body_hash(struct slice body)
{
	struct slice key, value;
	uint64_t hash = 0;
	if (!body_is_object(body))
		return body.n ? hash_bytes(0, body.s, body.n) : 0;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);)
		if (!field_is_message_id(key))
			hash += hash_bytes(hash_bytes(0, key.s, key.n), value.s, value.n);
	return hash;
}

/* --- abridging --- */

static void add_from(struct buf *b, struct slice text, size_t at, size_t columns)
{
	while (at < text.n && ((unsigned char)text.s[at] & 0xc0) == 0x80)
		at++;
	size_t whole = at;
	while (whole < text.n && shorten_boundary(text, whole) != whole)
		whole++;
	at = whole < text.n && whole - at < columns / 2 ? whole : at;
	shorten_add(b, (struct slice){ text.s + at, text.n - at }, columns, false);
}

/* Both ends are kept, because the newest entries of a log are the last. */
static void add_cut(struct buf *b, struct slice text, struct slice focus, size_t columns)
{
	const char *found = text.n > columns ? body_find(text, focus) : NULL;
	size_t at = found ? (size_t)(found - text.s) : 0, half = columns / 2;
	if (at > half) {
		buf_str(b, "...");
		add_from(b, text, at - half + ELLIPSIS, columns + focus.n);
	} else if (!found && text.n > columns && half >= VALUE_COLUMNS_MIN) {
		shorten_add(b, text, half, false);
		add_from(b, text, text.n - half, half);
	} else {
		shorten_add(b, text, columns + (found ? focus.n : 0), false);
	}
}

/* Any other key needs its quotes: without them, "5" would look like a number. */
static bool is_plain_name(struct slice key)
{
	for (size_t i = 0; i < key.n; i++)
		if (!isalpha((unsigned char)key.s[i]) && key.s[i] != '_' && !(i && strchr("0123456789-./", key.s[i])))
			return false;
	return key.n && !slice_is(key, "true") && !slice_is(key, "false") && !slice_is(key, "null");
}

/* Without the quotes around keys that are plain names, and without white space between tokens. */
static void add_compact(struct buf *b, struct slice json)
{
	for (size_t at = 0, end; at < json.n; at = end + 1) {
		end = at;
		if (json.s[at] == '"')
			for (end++; end + 1 < json.n && json.s[end] != '"';)
				end += json.s[end] == '\\' ? 2 : 1;
		if (end > at && end + 1 < json.n && json.s[end + 1] == ':' &&
			is_plain_name((struct slice){ json.s + at + 1, end - at - 1 }))
			buf_add(b, json.s + at + 1, end - at - 1);
		else if (!isspace((unsigned char)json.s[at]))
			buf_add(b, json.s + at, end - at + 1);
	}
}

/* A few characters of a list's items say less than their number. */
static bool add_item_count(struct buf *b, struct slice list, struct slice focus, size_t columns)
{
	struct slice item;
	size_t n = 0;
	if (list.s[0] != '[' || columns >= LIST_COLUMNS_MIN || body_find(list, focus))
		return false;
	for (size_t pos = 0; json_item_next(list, &pos, &item);)
		n++;
	buf_printf(b, "[%zu item%s]", n, n == 1 ? "" : "s");
	return true;
}

/* A string, list or object that is cut keeps its closing sign, so that it does not seem to run on. */
static void add_value(struct buf *b, struct slice value, struct slice focus, size_t columns)
{
	add_cut(b, value, focus, columns);
	if (value.n > columns && strchr("\"]}", value.s[value.n - 1]) && slice_ends_with(buf_as_slice(b), "..."))
		buf_char(b, value.s[value.n - 1]);
}

static void add_fields(struct buf *b, struct slice body, struct slice focus, size_t value_columns, size_t columns)
{
	struct slice key, value, type = json_member(body, "type");
	struct buf compact = BUF_EMPTY;
	bool has_type = type.n > 2 && type.s[0] == '"';
	if (has_type)
		text_add(b, (struct slice){ type.s + 1, type.n - 2 }, columns, false);
	for (size_t pos = 0; b->n <= columns && json_member_next(body, &pos, &key, &value);) {
		if (rows_hide_field(key) || (has_type && slice_is(key, "type")))
			continue;
		buf_str(b, b->n ? " " : "");
		text_add(b, key, columns, false);
		buf_char(b, '=');
		compact.n = 0;
		add_compact(&compact, value);
		if (compact.n <= value_columns || !add_item_count(b, value, focus, value_columns))
			add_value(b, buf_as_slice(&compact), focus, value_columns);
	}
	buf_str(b, b->n ? "" : "{}");
	buf_done(&compact);
}

void body_abridge(struct buf *out, struct slice body, struct slice focus, size_t columns)
{
	struct buf b = BUF_EMPTY;
	if (!body_is_object(body)) {
		for (size_t i = 0; i < body.n; i++)
			buf_add(&b, body.s[i] == '\n' ? " " : &body.s[i], 1);
		add_cut(out, buf_as_slice(&b), focus, columns);
		buf_done(&b);
		return;
	}
	for (size_t each = columns; each >= VALUE_COLUMNS_MIN && (!b.n || b.n > columns); each -= each / 6) {
		b.n = 0;
		add_fields(&b, body, focus, each, columns);
	}
	const char *space = b.n > columns ? memrchr(b.s, ' ', columns - ELLIPSIS) : NULL;
	if (space && (size_t)(space - b.s) > columns / 2) /* the last fields are left out whole */
		buf_printf(out, "%.*s ...", (int)(space - b.s), b.s);
	else
		shorten_add(out, buf_as_slice(&b), columns, false);
	buf_done(&b);
}

bool body_fits(struct slice body, size_t columns)
{
	struct buf b = BUF_EMPTY;
	if (body_is_object(body))
		add_fields(&b, body, SLICE(""), VALUE_COLUMNS_READABLE, columns);
	bool fits = (b.n ? b.n : body.n) <= columns;
	buf_done(&b);
	return fits;
}

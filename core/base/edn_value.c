/* edn_value.c - the table of interned values. */
#include "edn.h"

#include <errno.h>
#include <stdlib.h>

#include "array.h"

constexpr int64_t INTERNED = INT64_C(1) << 60; /* the first entry's value; above every 18-digit integer */
enum { ITEMS_SHOWN = 20 };

struct edn_entry {
	struct slice bytes;
	enum edn_kind kind;
};

enum edn_kind edn_kind(const struct edn_table *t, int64_t value)
{
	if (value >= INTERNED)
		return t->entry[value - INTERNED].kind;
	return value == EDN_NIL ? EDN_NULL : EDN_INT;
}

struct edn_items edn_items(const struct edn_table *t, int64_t value)
{
	static const int64_t none[1];
	if (edn_kind(t, value) < EDN_LIST)
		return (struct edn_items){ none, 0 };
	struct slice bytes = t->entry[value - INTERNED].bytes;
	return (struct edn_items){ (const void *)bytes.s, bytes.n / sizeof(int64_t) };
}

struct slice edn_text(const struct edn_table *t, int64_t value)
{
	enum edn_kind kind = edn_kind(t, value);
	if (kind != EDN_STRING && kind != EDN_LITERAL)
		return SLICE("");
	return t->entry[value - INTERNED].bytes;
}

bool edn_int64(const struct edn_table *t, int64_t value, int64_t *integer)
{
	char *end;
	*integer = value;
	if (edn_kind(t, value) != EDN_LITERAL)
		return edn_kind(t, value) == EDN_INT;
	errno = 0;
	*integer = strtoll(edn_text(t, value).s, &end, 10);
	return !*end && errno == 0;
}

int64_t edn_intern(struct edn_table *t, enum edn_kind kind, struct slice bytes)
{
	struct hash_table *known = &t->of_kind[kind];
	known->arena = t->arena;
	union hash_value *value = hash_table_value(known, bytes);
	if (!value->number) {
		value->number = INTERNED + t->n;
		ARENA_APPEND(t->arena, t->entry, t->n, t->cap, { known->key[known->n - 1], kind });
	}
	return (int64_t)value->number;
}

static void print_items(struct buf *b, const struct edn_table *t, enum edn_kind kind, struct edn_items items)
{
	size_t first = items.n > ITEMS_SHOWN ? items.n - ITEMS_SHOWN : 0;
	buf_str(b, kind == EDN_SET ? "#" : "");
	buf_char(b, kind == EDN_LIST ? '[' : '{');
	buf_str(b, first ? "..." : "");
	for (size_t i = first; i < items.n; i++) {
		if (i)
			buf_str(b, kind == EDN_MAP && i % 2 == 0 ? ", " : " ");
		edn_print(b, t, items.at[i]);
	}
	buf_char(b, kind == EDN_LIST ? ']' : '}');
}

/* Quotes tell the string "1" from the number 1. A plain word needs none. */
static bool needs_quotes(struct slice s)
{
	return strchr("0123456789+-#", *s.s) || strcspn(s.s, " ,\"[]{}") < s.n || slice_is(s, "nil") ||
		slice_is(s, "true") || slice_is(s, "false");
}

void edn_print(struct buf *b, const struct edn_table *t, int64_t value)
{
	enum edn_kind kind = edn_kind(t, value);
	if (kind == EDN_NULL)
		buf_str(b, "nil");
	else if (kind == EDN_INT)
		buf_int(b, value);
	else if (kind >= EDN_LIST)
		print_items(b, t, kind, edn_items(t, value));
	else if (kind == EDN_STRING && needs_quotes(edn_text(t, value)))
		buf_json_string(b, edn_text(t, value));
	else
		buf_slice(b, edn_text(t, value));
}

static void print_json_key(struct buf *b, const struct edn_table *t, int64_t key)
{
	struct buf text = BUF_EMPTY;
	if (edn_kind(t, key) == EDN_STRING)
		buf_slice(&text, edn_text(t, key));
	else
		edn_print(&text, t, key);
	buf_json_string(b, buf_as_slice(&text));
	buf_char(b, ':');
	buf_done(&text);
}

static void print_json_items(struct buf *b, const struct edn_table *t, bool map, struct edn_items items)
{
	buf_char(b, map ? '{' : '[');
	for (size_t i = 0; i < items.n; i++) {
		buf_str(b, i ? "," : "");
		if (map)
			print_json_key(b, t, items.at[i++]);
		edn_print_json(b, t, items.at[i]);
	}
	buf_char(b, map ? '}' : ']');
}

void edn_print_json(struct buf *b, const struct edn_table *t, int64_t value)
{
	enum edn_kind kind = edn_kind(t, value);
	struct slice text = edn_text(t, value);
	if (kind == EDN_NULL)
		buf_str(b, "null");
	else if (kind >= EDN_LIST)
		print_json_items(b, t, kind == EDN_MAP, edn_items(t, value));
	else if (kind == EDN_STRING || strpbrk(text.s, "#NI/"))
		buf_json_string(b, text);
	else
		edn_print(b, t, value);
}

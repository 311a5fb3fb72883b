/* edn_value.c - the table of interned values. */
#include "edn.h"

#include <errno.h>
#include <stdlib.h>

constexpr int64_t INTERNED = INT64_C(1) << 60; /* the first entry's value; above every 18-digit integer */
enum { ITEMS_SHOWN = 20 };

struct edn_entry {
	const void *bytes;
	size_t n;
	uint32_t hash;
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
	const struct edn_entry *e = &t->entry[value - INTERNED];
	return (struct edn_items){ e->bytes, e->n / sizeof(int64_t) };
}

struct slice edn_text(const struct edn_table *t, int64_t value)
{
	enum edn_kind kind = edn_kind(t, value);
	if (kind != EDN_STRING && kind != EDN_LITERAL)
		return SLICE("");
	return (struct slice){ t->entry[value - INTERNED].bytes, t->entry[value - INTERNED].n };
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

static uint32_t *find_slot(const struct edn_table *t, const struct edn_entry *wanted)
{
	for (size_t i = wanted->hash;; i++) {
		uint32_t *slot = &t->slot[i & (t->slots - 1)];
		const struct edn_entry *e = *slot ? &t->entry[*slot - 1] : NULL;
		if (!e || (e->hash == wanted->hash && e->kind == wanted->kind && e->n == wanted->n &&
			memcmp(e->bytes, wanted->bytes, e->n) == 0))
			return slot;
	}
}

int64_t edn_intern(struct edn_table *t, enum edn_kind kind, struct slice bytes)
{
	if (t->n >= t->slots / 2) {
		t->slots = t->slots ? t->slots * 4 : 256;
		t->slot = arena_zero(t->arena, t->slots * sizeof *t->slot);
		for (uint32_t i = 0; i < t->n; i++)
			*find_slot(t, &t->entry[i]) = i + 1;
	}
	struct edn_entry e = { .bytes = bytes.n ? bytes.s : "", .n = bytes.n, .kind = kind };
	e.hash = (uint32_t)hash_bytes(kind, e.bytes, e.n);
	uint32_t *slot = find_slot(t, &e);
	if (!*slot) {
		e.bytes = memcpy(arena_zero(t->arena, e.n + 1), e.bytes, e.n);
		t->entry = arena_room(t->arena, t->entry, t->n, &t->cap, sizeof e);
		t->entry[t->n++] = e;
		*slot = (uint32_t)t->n;
	}
	return INTERNED + *slot - 1;
}

int edn_compare(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
	return (x > y) - (x < y);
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

/* edn.h - reads EDN (Clojure's data notation) and JSON into interned values.
 *
 * A value is one int64_t, and equal values have equal numbers, so checkers compare them with ==. Integers of up to 18
 * digits stand for themselves. Maps and sets are equal in any order, numbers are exact at any size (jansson refuses
 * those beyond 64 bits), a keyword equals the string with its name, and tags are ignored. */
#ifndef DLAB_EDN_H
#define DLAB_EDN_H

#include "arena.h"
#include "hash_table.h"

#define EDN_NIL INT64_MIN
enum { EDN_DEPTH_MAX = 100 };

/* LITERAL: true, false, and every number that is not a small integer. */
enum edn_kind { EDN_NULL, EDN_INT, EDN_LITERAL, EDN_STRING, EDN_LIST, EDN_SET, EDN_MAP };

/* Start with { .arena = a }. Everything that the table returns lives in that arena. */
struct edn_table {
	struct arena *arena;
	struct edn_entry *entry;
	size_t n, cap;
	struct hash_table of_kind[EDN_MAP + 1]; /* from an entry's bytes to its value */
	int64_t *stack; /* items of the collections being read */
	size_t stack_n, stack_cap;
};

/* A map's items are key, value, key, value, ... */
struct edn_items {
	const int64_t *at;
	size_t n;
};

enum edn_kind edn_kind(const struct edn_table *, int64_t value);
/* Empty unless the value is a collection. */
struct edn_items edn_items(const struct edn_table *, int64_t value);
/* Empty unless the value is a string or a literal. NUL-terminated. */
struct slice edn_text(const struct edn_table *, int64_t value);
/* For arithmetic. False unless the value is an integer that fits in 64 bits. */
bool edn_int64(const struct edn_table *, int64_t value, int64_t *integer);
/* `bytes` is the text, or the items in canonical order. */
int64_t edn_intern(struct edn_table *, enum edn_kind, struct slice bytes);
/* Appends the value for display; long collections are abbreviated. The text is not yet safe for a terminal. */
void edn_print(struct buf *, const struct edn_table *, int64_t value);
/* Appends the whole value as JSON. A set becomes an array, and a map's key or a number such as ##Inf a string. */
void edn_print_json(struct buf *, const struct edn_table *, int64_t value);

struct edn_reader {
	struct edn_table *table;
	const char *at, *end;
	bool json;
	int depth;
	struct err *err;
};

/* These return 0, or -1 with an error. edn_skip passes over whitespace, comments, tags and #_ forms. */
int edn_skip(struct edn_reader *);
int edn_read(struct edn_reader *, int64_t *value);
/* Reads the map whose "{" is next, without interning it. The items are valid until the next read. */
int edn_read_fields(struct edn_reader *, struct edn_items *);

#endif

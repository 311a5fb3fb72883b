/* records.h - the gradebook keeps its records, and its sets of strings, as JSON objects. */
#ifndef DLAB_RECORDS_H
#define DLAB_RECORDS_H

#include "json.h"

/* For a call whose result says enough. */
#define IGNORED_ERROR (&(struct err){ "" })

/* Whether the field is this text. A missing field is "". */
static inline bool record_has(const json_t *record, const char *field, const char *text)
{
	return strcmp(json_text(record, field), text) == 0;
}

/* Whether both have the field, with equal values. */
static inline bool records_agree(const json_t *a, const json_t *b, const char *field)
{
	return json_equal(json_get(a, field), json_get(b, field));
}

/* Whether the field is `true`. */
static inline bool record_is(const json_t *record, const char *field)
{
	return json_is_true(json_get(record, field));
}

/* 0 if the field is missing. */
static inline double record_number(const json_t *record, const char *field)
{
	return json_number_value(json_get(record, field));
}

/* An element of the array in a field; NULL after the last one. */
static inline json_t *record_element(const json_t *record, const char *field, size_t index)
{
	return json_array_get(json_get(record, field), index);
}

/* Adds a key to a set. Names from a download need not be valid UTF-8. */
static inline void keys_add(json_t *set, const char *key)
{
	json_object_set_new_nocheck(set, key, json_true());
}

/* One of the facts of a ledger entry (grade_ledger.h); borrowed, or NULL. */
static inline json_t *entry_fact(const json_t *entry, const char *key)
{
	return json_get(json_get(entry, "facts"), key);
}

#endif

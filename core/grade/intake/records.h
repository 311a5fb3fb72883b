/* records.h - the gradebook keeps its records, and its sets of strings, as JSON objects. */
#ifndef DLAB_RECORDS_H
#define DLAB_RECORDS_H

#include "base/json.h"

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

/* 0 if the field is missing. */
static inline long long record_int(const json_t *record, const char *field)
{
	return json_get_int(record, field, 0);
}

/* Like keys_add, these take names from a download, which need not be valid UTF-8. */
static inline int record_set_int(json_t *record, const char *field, json_int_t value)
{
	return json_object_set_new_nocheck(record, field, json_integer(value));
}

static inline void record_set_text(json_t *record, const char *field, const char *text)
{
	json_object_set_new_nocheck(record, field, json_string_nocheck(text));
}

/* The array in a field, which is added if it is missing. */
static inline json_t *record_list(json_t *record, const char *field)
{
	if (!json_get(record, field))
		json_object_set_new_nocheck(record, field, json_array());
	return json_get(record, field);
}

/* The string at that position of an array; NULL after the last one. */
static inline const char *list_text(const json_t *list, size_t index)
{
	return json_string_value(json_array_get(list, index));
}

/* Like json_object_foreach, for an array. `element` is NULL after a loop that ran to its end. */
#define list_foreach(list, element) \
	for (size_t element##_at = 0; ((element) = json_array_get(list, element##_at)); element##_at++)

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

/* The submitters of a ledger entry, as a roster has completed them, or else as the download gave them. */
static inline json_t *entry_people(const json_t *entry)
{
	json_t *people = entry_fact(entry, "people");
	return people ? people : json_get(entry_fact(entry, "identity"), "people");
}

#endif

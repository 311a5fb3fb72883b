/* compare.h - small tests on strings, minimum and maximum, and ascending comparators for qsort and bsearch. */
#ifndef DLAB_COMPARE_H
#define DLAB_COMPARE_H

#include "base.h"

#include <ctype.h>

static inline bool starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static inline bool slice_starts_with(struct slice text, const char *prefix)
{
	size_t n = strlen(prefix);
	return text.n >= n && memcmp(text.s, prefix, n) == 0;
}

static inline bool slice_ends_with(struct slice text, const char *suffix)
{
	size_t n = strlen(suffix);
	return text.n >= n && memcmp(text.s + text.n - n, suffix, n) == 0;
}

/* Where the part first occurs, or NULL. */
static inline const char *slice_find(struct slice text, const char *part)
{
	return text.n ? memmem(text.s, text.n, part, strlen(part)) : NULL;
}

static inline bool contains_any(const char *text, const char *const *parts, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strstr(text, parts[i]))
			return true;
	return false;
}

/* True for the folder itself too. It compares only the strings. */
static inline bool path_is_within(const char *path, const char *folder)
{
	size_t n = strlen(folder);
	return strncmp(path, folder, n) == 0 && (!path[n] || path[n] == '/');
}

static inline bool is_word_char(char c) { return isalnum((unsigned char)c) || c == '_'; }
static inline int int_min(int a, int b) { return a < b ? a : b; }
static inline int int_max(int a, int b) { return a > b ? a : b; }
static inline int64_t int64_min(int64_t a, int64_t b) { return a < b ? a : b; }
static inline size_t size_min(size_t a, size_t b) { return a < b ? a : b; }

#define DEFINE_COMPARATOR(name, type) \
	static inline int name(const void *a, const void *b) \
	{ \
		const type x = *(const type *)a, y = *(const type *)b; \
		return (x > y) - (x < y); \
	}

DEFINE_COMPARATOR(compare_int, int)
DEFINE_COMPARATOR(compare_int64, int64_t)
DEFINE_COMPARATOR(compare_uint32, uint32_t)
DEFINE_COMPARATOR(compare_uint64, uint64_t)
DEFINE_COMPARATOR(compare_double, double)

/* For an array of pointers to strings. */
static inline int compare_string(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

#endif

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

/* True for the folder itself too. It compares only the strings. */
static inline bool path_is_within(const char *path, const char *folder)
{
	size_t n = strlen(folder);
	return strncmp(path, folder, n) == 0 && (!path[n] || path[n] == '/');
}

static inline bool is_word_char(char c) { return isalnum((unsigned char)c) || c == '_'; }
static inline int int_min(int a, int b) { return a < b ? a : b; }
static inline int int_max(int a, int b) { return a > b ? a : b; }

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

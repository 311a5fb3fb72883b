/* sorted_search.h - binary search in an array of structs that is sorted by one member: an integer or a string.
 * Both macros return a number of elements, which is also the index of the first element that is not counted. */
#ifndef DLAB_SORTED_SEARCH_H
#define DLAB_SORTED_SEARCH_H

#include "compare.h"

#define COUNT_BELOW(array, n, member, key) COUNT_SORTED(array, n, member, key, false)
#define COUNT_UP_TO(array, n, member, key) COUNT_SORTED(array, n, member, key, true)

#define COUNT_SORTED(array, n, member, key, with_equal) \
	count_sorted(array, n, sizeof *(array), offsetof(__typeof__(*(array)), member), \
		&(__typeof__((array)->member)){ key }, with_equal, \
		_Generic((array)->member, int64_t: compare_int64, uint64_t: compare_uint64, uint32_t: compare_uint32, \
			const char *: compare_string))

static inline size_t count_sorted(const void *array, size_t n, size_t size, size_t offset, const void *key,
	bool with_equal, int (*compare)(const void *, const void *))
{
	size_t low = 0, high = n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = compare((const char *)array + middle * size + offset, key);
		if (order < 0 || (order == 0 && with_equal))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

#endif

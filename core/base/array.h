/* array.h - arrays that grow. Such an array is three variables, all zero at first: a pointer, a length, and a capacity
 * of type size_t. Its memory is either in an arena (arena_room) or on the heap (heap_room), where its owner frees it.
 * Growing may move the elements, so keep indexes, and not pointers, across an append. */
#ifndef DLAB_ARRAY_H
#define DLAB_ARRAY_H

#include <stdckdint.h>

#include "arena.h"
#include "out_of_memory.h"

constexpr size_t ARRAY_FIRST_CAP = 16;

/* Doubles *cap until it exceeds n, and returns the array's new size in bytes. */
static inline size_t array_enlarge(size_t n, size_t *cap, size_t size)
{
	size_t bytes;
	if (!*cap)
		*cap = ARRAY_FIRST_CAP;
	while (*cap <= n)
		if (ckd_mul(cap, *cap, 2))
			out_of_memory();
	if (ckd_mul(&bytes, *cap, size))
		out_of_memory();
	return bytes;
}

/* Returns the array with room for an element at index n, which may be far beyond its end. */
[[nodiscard]] static inline void *heap_room(void *list, size_t n, size_t *cap, size_t size)
{
	return n < *cap ? list : xrealloc(list, array_enlarge(n, cap, size));
}

/* For an array that is filled in any order: the elements that it gains are zero. */
[[nodiscard]] static inline void *heap_room_zeroed(void *list, size_t n, size_t *cap, size_t size)
{
	size_t old_cap = *cap;
	if (n < old_cap)
		return list;
	char *larger = heap_room(list, n, cap, size);
	memset(larger + old_cap * size, 0, (*cap - old_cap) * size);
	return larger;
}

/* Both do `list[n++] = value`. The value is computed first, so it may refer to the array and to its old length. */
#define ARENA_APPEND(arena, list, n, cap, ...) \
	ARRAY_APPEND(list, n, arena_room(arena, (void *)(list), (size_t)(n), &(cap), sizeof(typeof(*(list)))), __VA_ARGS__)
#define HEAP_APPEND(list, n, cap, ...) \
	ARRAY_APPEND(list, n, heap_room((void *)(list), (size_t)(n), &(cap), sizeof(typeof(*(list)))), __VA_ARGS__)

#define ARRAY_APPEND(list, n, with_room, ...) \
	do { \
		typeof(*(list)) appended = __VA_ARGS__; \
		(list) = (typeof(list))(with_room); \
		(list)[(n)++] = appended; \
	} while (0)

#endif

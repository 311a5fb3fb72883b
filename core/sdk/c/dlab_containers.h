/* dlab_containers.h - a map and a growing list for nodes in C. It works with every version of dlab.h.
 *
 * Both containers are empty when they are zeroed, so a static variable needs no setup. Their contents outlive the
 * handler. The process exits if it runs out of memory.
 *
 * A map has strings as keys, and keeps them in the order of strcmp:
 *
 *	static struct dlab_map table;
 *
 *	DLAB_MAP_PUT(&table, "apples", int64_t) = 5;
 *	const int64_t *count = dlab_map_get(&table, "apples");      NULL if the key is missing
 *	for (size_t i = 0; i < table.n; i++)
 *		use(table.entry[i].key, table.entry[i].value);
 *
 * A list holds items of one type:
 *
 *	static DLAB_LIST(struct entry) entries;
 *
 *	DLAB_LIST_ADD(&entries, (struct entry){ .term = 1 });
 *	for (size_t i = 0; i < entries.n; i++)
 *		use(entries.item[i]);
 *
 * Neither container copies or frees what a value points to. To keep a string from a message, store a strdup of it. */
#ifndef DLAB_CONTAINERS_H
#define DLAB_CONTAINERS_H

#include "dlab.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static inline void *dlab_allocated(void *memory)
{
	if (!memory) {
		fputs("dlab: out of memory\n", stderr);
		exit(1);
	}
	return memory;
}

/* Returns the array, which may have moved, with room for one item after the first n. */
static inline void *dlab_array_grow(void *array, size_t n, size_t *capacity, size_t item_size)
{
	if (n < *capacity)
		return array;
	*capacity = 2 * n + 8;
	return dlab_allocated(*capacity > SIZE_MAX / item_size ? NULL : realloc(array, *capacity * item_size));
}

static inline void dlab_array_check(size_t i, size_t limit, size_t n)
{
	if (i >= limit) {
		fprintf(stderr, "dlab: index %zu is outside a list of %zu items\n", i, n);
		abort();
	}
}

/* Moves the last item to index i, and those from i on back by one. */
static inline void dlab_array_move_last(void *array, size_t n, size_t i, size_t item_size)
{
	dlab_array_check(i, n, n - 1);
	char *at = (char *)array + i * item_size;
	void *last = memcpy(dlab_allocated(malloc(item_size)), (char *)array + (n - 1) * item_size, item_size);
	memmove(at + item_size, at, (n - 1 - i) * item_size);
	memcpy(at, last, item_size);
	free(last);
}

static inline void dlab_array_remove(void *array, size_t *n, size_t i, size_t item_size)
{
	dlab_array_check(i, *n, *n);
	char *at = (char *)array + i * item_size;
	memmove(at, at + item_size, (--*n - i) * item_size);
}

/* --- the list --- */

/* The type of a list. To pass one to a function, name its type first: typedef DLAB_LIST(int64_t) numbers;
 * Adding an item may move the others, so keep an item's index rather than a pointer to it. To drop items from the end,
 * lower n. The macros evaluate `list` several times. */
#undef DLAB_LIST /* the implementation in dlab.h has a private one */
#define DLAB_LIST(type) \
	struct { \
		type *item; \
		size_t n, capacity; \
	}

/* Appends an item. The item is evaluated first, so it may refer to the list's other items. */
#define DLAB_LIST_ADD(list, ...) \
	__extension__({ \
		__typeof__(*(list)->item) dlab_item = (__VA_ARGS__); \
		(list)->item = dlab_array_grow((list)->item, (list)->n, &(list)->capacity, sizeof dlab_item); \
		(void)((list)->item[(list)->n++] = dlab_item); \
	})

/* Inserts an item at index i, 0 <= i <= n. */
#define DLAB_LIST_INSERT(list, i, ...) \
	do { \
		size_t dlab_index = (i); \
		DLAB_LIST_ADD(list, __VA_ARGS__); \
		dlab_array_move_last((list)->item, (list)->n, dlab_index, sizeof *(list)->item); \
	} while (0)

/* Removes the item at index i, and keeps the order of the others. */
#define DLAB_LIST_REMOVE(list, i) dlab_array_remove((list)->item, &(list)->n, (i), sizeof *(list)->item)

/* Frees the list's memory. The list is then empty, and can be used again. */
#define DLAB_LIST_CLEAR(list) (free((list)->item), (void)memset((list), 0, sizeof *(list)))

/* --- the map --- */

/* The key and the value stay at their addresses until the key is removed. */
struct dlab_map_entry {
	const char *key;
	void *value;
	size_t size; /* of the value */
};

struct dlab_map {
	struct dlab_map_entry *entry; /* sorted by key. Adding or removing one moves the others, so keep no pointers */
	size_t n, capacity;
};

/* The index of the first entry whose key is not less than `key`; n if there is none. */
static inline size_t dlab_map_search(const struct dlab_map *map, const char *key)
{
	if (!key) {
		fputs("dlab: a map's key is NULL. dlab_string returns NULL if the value is missing or not a string\n", stderr);
		abort();
	}
	size_t low = 0, high = map->n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (strcmp(map->entry[middle].key, key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static inline bool dlab_map_has_at(const struct dlab_map *map, size_t i, const char *key)
{
	return i < map->n && strcmp(map->entry[i].key, key) == 0;
}

/* Returns a pointer to the key's value, or NULL if the key is missing. */
static inline void *dlab_map_get(const struct dlab_map *map, const char *key)
{
	size_t i = dlab_map_search(map, key);
	return dlab_map_has_at(map, i, key) ? map->entry[i].value : NULL;
}

/* Returns a pointer to the key's value. If the key is missing, the map first adds a copy of it, with a value of `size`
 * zero bytes. For a number as the key, use dlab_format; "%012lld" also sorts those that are not negative. */
static inline void *dlab_map_put(struct dlab_map *map, const char *key, size_t size)
{
	size_t i = dlab_map_search(map, key), key_size = strlen(key) + 1;
	if (!dlab_map_has_at(map, i, key)) {
		char *block = dlab_allocated(calloc(1, size + key_size)); /* the value, and then the key */
		map->entry = dlab_array_grow(map->entry, map->n, &map->capacity, sizeof *map->entry);
		memmove(map->entry + i + 1, map->entry + i, (map->n++ - i) * sizeof *map->entry);
		map->entry[i] = (struct dlab_map_entry){ memcpy(block + size, key, key_size), block, size };
	}
	if (map->entry[i].size != size) {
		fprintf(stderr, "dlab: the value of \"%s\" has %zu bytes, not %zu\n", key, map->entry[i].size, size);
		abort();
	}
	return map->entry[i].value;
}

/* Like dlab_map_put, but it is the value itself: DLAB_MAP_PUT(&counts, word, int)++ */
#define DLAB_MAP_PUT(map, key, type) (*(type *)dlab_map_put((map), (key), sizeof(type)))

/* Frees the key and its value. Returns false if the key was missing. To remove several, loop backwards. */
static inline bool dlab_map_remove(struct dlab_map *map, const char *key)
{
	size_t i = dlab_map_search(map, key);
	if (!dlab_map_has_at(map, i, key))
		return false;
	free(map->entry[i].value);
	dlab_array_remove(map->entry, &map->n, i, sizeof *map->entry);
	return true;
}

/* Frees all keys and values. The map is then empty, and can be used again. */
static inline void dlab_map_clear(struct dlab_map *map)
{
	for (size_t i = 0; i < map->n; i++)
		free(map->entry[i].value);
	free(map->entry);
	*map = (struct dlab_map){ 0 };
}

#endif

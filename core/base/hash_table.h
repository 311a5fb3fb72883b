/* hash_table.h - the hash table. Its keys are strings of bytes, which it copies and never removes.
 *
 * It numbers its keys 0, 1, 2, ... in order of first use, so arrays can be indexed by them. A loop over the numbers
 * therefore never depends on the hash function. A key may also have a value. */
#ifndef DLAB_HASH_TABLE_H
#define DLAB_HASH_TABLE_H

#include "arena.h"

union hash_value {
	uint64_t number;
	void *item;
};

/* Start with { .arena = a }. All of its memory is in that arena, which a mere lookup does not need. */
struct hash_table {
	struct arena *arena;
	struct slice *key;       /* by number; each is aligned to 8, is followed by a NUL, and never moves */
	union hash_value *value; /* by number; only if the keys were added with hash_table_value */
	size_t n, key_cap, value_cap;
	struct hash_slot *slot;
	size_t slots;
};

enum : uint32_t { HASH_ABSENT = UINT32_MAX };

/* The bytes of a variable as a key. It must have no padding. */
#define HASH_KEY(variable) ((struct slice){ (const char *)&(variable), sizeof(variable) })

/* The key's number. A new key gets the next one, which is the table's `n` before the call. */
uint32_t hash_table_add(struct hash_table *, struct slice key);
/* The number that the key already has, or HASH_ABSENT. */
uint32_t hash_table_find(const struct hash_table *, struct slice key);
/* Adds the key, and returns the place of its value, which is zero at first. It is valid until the next key is added.
 * A table gets all of its keys in this way, or none. */
union hash_value *hash_table_value(struct hash_table *, struct slice key);
/* The key's value as a pointer, or nullptr if the key is absent. */
void *hash_table_item(const struct hash_table *, struct slice key);

/* From integers to integers. */
void hash_table_put(struct hash_table *, uint64_t key, uint64_t value);
uint64_t hash_table_get(const struct hash_table *, uint64_t key, uint64_t otherwise);

/* hash_table_add and hash_table_find for a key that is a pair of integers. */
uint32_t pair_number(struct hash_table *, int64_t first, int64_t second);
uint32_t pair_find(const struct hash_table *, int64_t first, int64_t second);

/* The key with this number, if it is an integer or a pair. */
static inline const int64_t *hash_table_integers(const struct hash_table *t, size_t number)
{
	return (const void *)t->key[number].s;
}

#endif

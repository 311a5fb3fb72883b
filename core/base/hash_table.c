/* hash_table.c - open addressing with linear probing. The number of slots is a power of two, and at most three
 * quarters are in use. A slot has its key's hash, so that probing and growing need not read other keys. */
#include "hash_table.h"

#include "array.h"

struct hash_slot {
	uint32_t hash;
	uint32_t entry; /* 1 + the key's number; 0: the slot is free */
};

static uint32_t hash_of(struct slice key)
{
	return (uint32_t)hash_bytes(0, key.s, key.n);
}

/* The key's slot, or the free one where it belongs. */
static inline struct hash_slot *find_slot(const struct hash_table *t, uint32_t hash, const struct slice *key)
{
	for (size_t i = hash;; i++) {
		struct hash_slot *slot = &t->slot[i & (t->slots - 1)];
		if (!slot->entry || (slot->hash == hash && slice_eq(t->key[slot->entry - 1], *key)))
			return slot;
	}
}

static void add_slots(struct hash_table *t)
{
	const struct hash_table old = *t;
	t->slot = arena_zero(t->arena, array_enlarge(old.slots, &t->slots, sizeof *t->slot));
	for (size_t i = 0; i < old.slots; i++)
		if (old.slot[i].entry)
			*find_slot(t, old.slot[i].hash, &t->key[old.slot[i].entry - 1]) = old.slot[i];
}

uint32_t hash_table_add(struct hash_table *t, struct slice key)
{
	if (t->n >= t->slots / 4 * 3)
		add_slots(t);
	uint32_t hash = hash_of(key);
	struct hash_slot *slot = find_slot(t, hash, &key);
	if (!slot->entry) {
		assert(t->n < HASH_ABSENT);
		ARENA_APPEND(t->arena, t->key, t->n, t->key_cap, arena_copy(t->arena, key));
		*slot = (struct hash_slot){ hash, (uint32_t)t->n };
	}
	return slot->entry - 1;
}

uint32_t hash_table_find(const struct hash_table *t, struct slice key)
{
	uint32_t entry = t->n ? find_slot(t, hash_of(key), &key)->entry : 0;
	return entry ? entry - 1 : HASH_ABSENT;
}

union hash_value *hash_table_value(struct hash_table *t, struct slice key)
{
	size_t known = t->n, number = hash_table_add(t, key);
	if (number == known)
		ARENA_APPEND(t->arena, t->value, known, t->value_cap, {});
	return &t->value[number];
}

void *hash_table_item(const struct hash_table *t, struct slice key)
{
	uint32_t number = hash_table_find(t, key);
	return number == HASH_ABSENT ? nullptr : t->value[number].item;
}

void hash_table_put(struct hash_table *t, uint64_t key, uint64_t value)
{
	hash_table_value(t, HASH_KEY(key))->number = value;
}

uint64_t hash_table_get(const struct hash_table *t, uint64_t key, uint64_t otherwise)
{
	uint32_t number = hash_table_find(t, HASH_KEY(key));
	return number == HASH_ABSENT ? otherwise : t->value[number].number;
}

uint32_t pair_number(struct hash_table *t, int64_t first, int64_t second)
{
	const int64_t pair[] = { first, second };
	return hash_table_add(t, HASH_KEY(pair));
}

uint32_t pair_find(const struct hash_table *t, int64_t first, int64_t second)
{
	const int64_t pair[] = { first, second };
	return hash_table_find(t, HASH_KEY(pair));
}

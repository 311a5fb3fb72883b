/* The hash table against a model, which searches a list. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "base/hash_table.h"

enum { STEPS = 6000, KEY_MAX = 11 };

struct model {
	struct model_entry {
		char key[KEY_MAX];
		size_t length;
		uint64_t value;
		const char *copy; /* where the table put the key */
	} entry[STEPS];
	uint32_t n;
};

static uint32_t model_find(const struct model *m, struct slice key)
{
	for (uint32_t i = 0; i < m->n; i++)
		if (slice_eq((struct slice){ m->entry[i].key, m->entry[i].length }, key))
			return i;
	return HASH_ABSENT;
}

/* With only two letters, of which one is NUL, keys often repeat, and many are prefixes of others. */
static struct slice random_key(struct rng *rng, char bytes[KEY_MAX])
{
	size_t length = rng_below(rng, KEY_MAX + 1);
	for (size_t i = 0; i < length; i++)
		bytes[i] = (char)rng_below(rng, 2);
	return (struct slice){ length ? bytes : nullptr, length };
}

static void check_keys(const struct hash_table *t, const struct model *m)
{
	assert_int_equal(t->n, m->n);
	for (uint32_t i = 0; i < m->n; i++) {
		struct slice key = { m->entry[i].key, m->entry[i].length };
		assert_int_equal(hash_table_find(t, key), i);
		assert_true(slice_eq(t->key[i], key));
		assert_ptr_equal(t->key[i].s, m->entry[i].copy);
		assert_int_equal((uintptr_t)t->key[i].s % 8, 0);
		assert_int_equal(t->key[i].s[key.n], '\0');
	}
}

static void agrees_with_the_model(void **)
{
	static struct model m;
	for (uint64_t seed = 1; seed <= 4; seed++) {
		struct arena arena = {};
		struct hash_table numbers = { .arena = &arena }, values = { .arena = &arena };
		struct rng rng;
		rng_seed(&rng, seed);
		m.n = 0;
		for (int step = 0; step < STEPS; step++) {
			struct model_entry fresh = {};
			struct slice key = random_key(&rng, fresh.key);
			uint32_t number = model_find(&m, key);
			assert_int_equal(hash_table_find(&numbers, key), number);
			if (rng_below(&rng, 3) == 0)
				continue;
			assert_int_equal(hash_table_add(&numbers, key), number == HASH_ABSENT ? m.n : number);
			if (number == HASH_ABSENT) {
				number = m.n++;
				fresh.length = key.n;
				fresh.copy = numbers.key[number].s;
				m.entry[number] = fresh;
			}
			union hash_value *value = hash_table_value(&values, key);
			assert_int_equal(value->number, m.entry[number].value);
			value->number = m.entry[number].value = rng_next(&rng);
		}
		assert_true(m.n > 1000);
		check_keys(&numbers, &m);
		arena_done(&arena);
	}
}

static void lookups_need_no_arena(void **)
{
	const struct hash_table empty = {};
	assert_int_equal(hash_table_find(&empty, SLICE("")), HASH_ABSENT);
	assert_int_equal(pair_find(&empty, 0, 0), HASH_ABSENT);
	assert_int_equal(hash_table_get(&empty, 0, 7), 7);
	assert_null(hash_table_item(&empty, SLICE("key")));
}

static void values_are_replaced(void **)
{
	struct arena arena = {};
	struct hash_table t = { .arena = &arena };
	hash_table_put(&t, 0, 1);
	hash_table_put(&t, UINT64_MAX, 2);
	hash_table_put(&t, 0, 0);
	hash_table_value(&t, SLICE("key"))->item = &t;
	assert_int_equal(hash_table_get(&t, 0, 7), 0);
	assert_int_equal(hash_table_get(&t, UINT64_MAX, 7), 2);
	assert_int_equal(hash_table_get(&t, 1, 7), 7);
	assert_ptr_equal(hash_table_item(&t, SLICE("key")), &t);
	assert_null(hash_table_item(&t, SLICE("ke")));
	arena_done(&arena);
}

/* Among this many keys, some have the same hash of 32 bits. */
static void pairs_with_equal_hashes_differ(void **)
{
	constexpr uint32_t SIDE = 512;
	struct arena arena = {};
	struct hash_table t = { .arena = &arena };
	for (uint32_t i = 0; i < SIDE * SIDE; i++)
		assert_int_equal(pair_number(&t, i / SIDE, i % SIDE), i);
	for (uint32_t i = 0; i < SIDE * SIDE; i++) {
		assert_int_equal(pair_find(&t, i / SIDE, i % SIDE), i);
		assert_int_equal(hash_table_integers(&t, i)[1], i % SIDE);
	}
	assert_int_equal(pair_find(&t, 0, SIDE), HASH_ABSENT);
	arena_done(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(agrees_with_the_model),
		cmocka_unit_test(lookups_need_no_arena),
		cmocka_unit_test(values_are_replaced),
		cmocka_unit_test(pairs_with_equal_hashes_differ),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}

/* Compares dlab_containers.h with plain arrays, over random operations. With an argument, it makes that mistake. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"

#include <assert.h>

enum { KEYS = 200, OPERATIONS = 2000 };

struct pair {
	int first, second;
};

static uint32_t below(size_t n)
{
	static uint64_t state = 1;
	state = state * 6364136223846793005U + 1442695040888963407U;
	return (uint32_t)((state >> 33) % n);
}

static void compare_map(const struct dlab_map *map, int64_t *const *address, const int64_t *value)
{
	size_t n = 0;
	for (int i = 0; i < KEYS; i++) {
		char key[16];
		snprintf(key, sizeof key, "%03d", i);
		assert(dlab_map_get(map, key) == address[i] && dlab_map_search(map, key) == n);
		if (address[i]) {
			assert(strcmp(map->entry[n].key, key) == 0 && *(int64_t *)map->entry[n].value == value[i]);
			n++;
		}
	}
	assert(map->n == n);
}

static void check_map(void)
{
	struct dlab_map map = { 0 };
	int64_t *address[KEYS] = { 0 }, value[KEYS] = { 0 };
	for (int operation = 0; operation < OPERATIONS; operation++) {
		char key[16];
		uint32_t i = below(KEYS);
		snprintf(key, sizeof key, "%03u", i);
		if (below(3) == 0) {
			bool was_there = dlab_map_remove(&map, key);
			assert(was_there == (address[i] != NULL));
			address[i] = NULL;
			value[i] = 0;
		} else {
			DLAB_MAP_PUT(&map, key, int64_t) += operation;
			value[i] += operation;
			address[i] = address[i] ? address[i] : dlab_map_get(&map, key);
		}
		compare_map(&map, address, value);
	}
	dlab_map_remove(&map, map.entry[0].key);
	dlab_map_clear(&map);
	DLAB_MAP_PUT(&map, "", struct pair).second = 2;
	assert(map.n == 1 && ((struct pair *)dlab_map_get(&map, ""))->first == 0);
	dlab_map_clear(&map);
}

static void check_list(void)
{
	static DLAB_LIST(struct pair) list;
	static int model[OPERATIONS];
	size_t n = 0;
	for (int operation = 0; operation < OPERATIONS; operation++) {
		size_t i = below(n + 1);
		if (i < n && below(3) == 0) {
			DLAB_LIST_REMOVE(&list, i);
			memmove(model + i, model + i + 1, (--n - i) * sizeof *model);
		} else {
			DLAB_LIST_INSERT(&list, i, (struct pair){ operation, -operation });
			memmove(model + i + 1, model + i, (n++ - i) * sizeof *model);
			model[i] = operation;
		}
		assert(list.n == n);
		for (size_t k = 0; k < n; k++)
			assert(list.item[k].first == model[k] && list.item[k].second == -model[k]);
	}
	DLAB_LIST_CLEAR(&list);
	DLAB_LIST_ADD(&list, (struct pair){ 7, 0 });
	for (int k = 0; k < 100; k++) /* an item of the list itself, while the list moves */
		DLAB_LIST_ADD(&list, list.item[0]);
	for (int k = 0; k < 200; k++) { /* and through a pointer to one */
		const struct pair *last = &list.item[list.n - 1];
		if (k < 100)
			DLAB_LIST_ADD(&list, (struct pair){ last->first, k });
		else
			DLAB_LIST_INSERT(&list, 0, *last);
	}
	assert(list.n == 301 && list.item[0].first == 7 && list.item[300].first == 7);
	DLAB_LIST_CLEAR(&list);
}

static void make_mistake(const char *which)
{
	static DLAB_LIST(int) list;
	static struct dlab_map map;
	DLAB_MAP_PUT(&map, "a", char) = 1;
	if (strcmp(which, "remove") == 0)
		DLAB_LIST_REMOVE(&list, 0);
	else if (strcmp(which, "insert") == 0)
		DLAB_LIST_INSERT(&list, 1, 5);
	else if (strcmp(which, "type") == 0)
		DLAB_MAP_PUT(&map, "a", int64_t) = 1;
	else
		dlab_map_get(&map, NULL);
}

int main(int argc, char **argv)
{
	if (argc > 1)
		make_mistake(argv[1]);
	check_map();
	check_list();
	return 0;
}

/* list_prefixes.c - the trie of the lists that reads returned. A node is the number of the pair (parent, element). */
#include "list_prefixes.h"

#include "base/hash_table.h"

enum { EMPTY_LIST = -1, UNOBSERVED = -2 };

struct context {
	const struct hash_table *trie;
	int64_t result; /* the node of a read's list */
};

static int64_t insert(struct hash_table *trie, const int64_t *list, size_t n)
{
	int64_t node = EMPTY_LIST;
	for (size_t i = 0; i < n; i++)
		node = pair_number(trie, node, list[i]);
	return node;
}

void list_prefixes_attach(struct arena *a, struct lin_op *ops, size_t n, size_t plain_max)
{
	struct hash_table keys = { .arena = a }, *trie = arena_alloc(a, sizeof *trie);
	size_t *count = arena_zero(a, n * sizeof *count);
	*trie = (struct hash_table){ .arena = a };
	for (size_t i = 0; i < n; i++)
		count[pair_number(&keys, ops[i].key, 0)]++;
	for (struct lin_op *op = ops; op < ops + n; op++) {
		if (count[pair_number(&keys, op->key, 0)] <= plain_max)
			continue;
		struct context *c = arena_alloc(a, sizeof *c);
		*c = (struct context){ trie, insert(trie, op->list, op->list_n) };
		op->context = c;
	}
}

bool list_prefixes_step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *next_n)
{
	const struct context *c = op->context;
	int64_t node = now.n ? now.w[0] : EMPTY_LIST;
	if (op->f == LIN_READ)
		return lin_is_maybe(op) || node == c->result;
	uint32_t child = pair_find(c->trie, node, op->value);
	next[0] = child == HASH_ABSENT ? UNOBSERVED : (int64_t)child;
	*next_n = 1;
	return true;
}

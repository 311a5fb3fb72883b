/* key_index.h - maps keys to positions in a list, so that a search need not compare all pairs.
 * Add all entries, sort once, and then look keys up. */
#ifndef DLAB_KEY_INDEX_H
#define DLAB_KEY_INDEX_H

#include "base/base.h"

struct key_entry {
	uint64_t key;
	size_t position;
};

/* Starts as { 0 }. */
struct key_index {
	struct key_entry *entry; /* owned */
	size_t n, cap;
};

void key_index_add(struct key_index *, uint64_t key, size_t position);
/* Orders the entries by key and then position, and removes repeated ones. */
void key_index_sort(struct key_index *);
/* Returns how many entries have the key. They start at entry[*first]. */
size_t key_index_find(const struct key_index *, uint64_t key, size_t *first);
void key_index_done(struct key_index *);

#endif

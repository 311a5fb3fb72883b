#include "key_index.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/sort_order.h"

void key_index_add(struct key_index *x, uint64_t key, size_t position)
{
	HEAP_APPEND(x->entry, x->n, x->cap, (struct key_entry){ key, position });
}

DEFINE_ORDER(compare, struct key_entry, .key, .position)

void key_index_sort(struct key_index *x)
{
	size_t kept = 0;
	if (x->n)
		qsort(x->entry, x->n, sizeof *x->entry, compare);
	for (size_t i = 0; i < x->n; i++)
		if (!kept || compare(&x->entry[kept - 1], &x->entry[i]) != 0)
			x->entry[kept++] = x->entry[i];
	x->n = kept;
}

static size_t count_below(const struct key_index *x, struct key_entry bound)
{
	size_t low = 0, high = x->n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (compare(&x->entry[middle], &bound) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

size_t key_index_find(const struct key_index *x, uint64_t key, size_t *first)
{
	*first = count_below(x, (struct key_entry){ key, 0 });
	return count_below(x, (struct key_entry){ key, SIZE_MAX }) - *first;
}

void key_index_done(struct key_index *x)
{
	free(x->entry);
	*x = (struct key_index){ 0 };
}

/* levels_align.c - lines up the replicas' logs, so that one index is one column.
 *
 * Each node shows its own latest entries, and knows nothing of the other rows. The picture has the newest indexes, as
 * many as the fullest row has blocks. A row that lags further behind keeps its last entry, in a column of its own. If
 * the newest row skips indexes, those that other rows show in its gaps do not push its entries out. */
#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "picture_layout.h"

struct indexes {
	double value[DRAWING_ITEMS]; /* ascending, each once */
	int n;
};

struct log_row {
	int entries, others; /* its blocks with and without an index */
	int first, last;     /* the positions of its lowest and highest index */
};

static void collect(struct indexes *all, const struct levels_layout *l)
{
	int found = 0;
	for (const struct levels_block *b = l->block; b < l->block + l->blocks; b++)
		if (!isnan(b->index))
			all->value[found++] = b->index;
	qsort(all->value, (size_t)found, sizeof *all->value, compare_double);
	all->n = 0;
	for (int i = 0; i < found; i++)
		if (all->n == 0 || all->value[i] > all->value[all->n - 1])
			all->value[all->n++] = all->value[i];
}

/* -1 for a block without an index. */
static int position_of(const struct indexes *all, const struct levels_block *b)
{
	if (isnan(b->index))
		return -1;
	const double *found = bsearch(&b->index, all->value, (size_t)all->n, sizeof *all->value, compare_double);
	return (int)(found - all->value);
}

/* The position from which all indexes are shown. A row's other blocks follow its entries, and need columns too. */
static int first_shown(const struct log_row *rows, int n, int indexes)
{
	int width = 0, end = 0;
	for (const struct log_row *row = rows; row < rows + n; row++)
		if (row->entries) {
			width = int_max(width, row->entries + row->others);
			end = int_max(end, row->last + 1 + row->others);
		}
	int first = end - width;
	for (const struct log_row *row = rows; row < rows + n; row++)
		if (row->entries && row->last == indexes - 1)
			first = int_min(first, row->first + end - indexes);
	return int_max(0, first);
}

void levels_align(struct levels_layout *l)
{
	struct indexes all;
	struct log_row rows[DRAWING_ITEMS] = { 0 };
	bool is_last[DRAWING_ITEMS] = { false };
	int column[DRAWING_ITEMS]; /* by position; -1: none */
	collect(&all, l);
	for (const struct levels_block *b = l->block; b < l->block + l->blocks; b++) {
		struct log_row *row = &rows[b->row];
		if (!isnan(b->index) && (!row->entries || position_of(&all, b) < row->first))
			row->first = position_of(&all, b);
		*(isnan(b->index) ? &row->others : &row->entries) += 1;
		row->last = int_max(row->last, position_of(&all, b));
	}
	for (int i = 0; i < l->rows; i++) {
		is_last[rows[i].last] |= rows[i].entries > 0;
		l->row[i].sized |= rows[i].entries > 0;
	}
	for (int i = 0, columns = 0, first = first_shown(rows, l->rows, all.n); i < all.n; i++)
		column[i] = i >= first || is_last[i] ? columns++ : -1;
	int kept = 0;
	for (struct levels_block *b = l->block; b < l->block + l->blocks; b++) {
		int position = position_of(&all, b);
		if (position >= 0)
			b->column = column[position];
		if (b->column >= 0)
			l->block[kept++] = *b;
	}
	l->blocks = kept;
}

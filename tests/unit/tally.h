/* Many generated results as one short golden file: a line for each kind of result, with their number and a hash of
 * their details. It shows which kinds the generator reaches, and which ones a change affects. */
#ifndef DLAB_TEST_TALLY_H
#define DLAB_TEST_TALLY_H

#include "golden.h"

enum { TALLY_KINDS_MAX = 1000, TALLY_WIDTH = 100 };

static struct tally_row {
	char kind[TALLY_WIDTH + 1];
	int count;
	uint64_t hash;
} tally_rows[TALLY_KINDS_MAX];
static size_t tally_n;

/* Results are of one kind if they differ only in numbers, or far to the right. */
static inline void tally_add(const char *kind, const char *details)
{
	struct tally_row new = { .count = 0 }, *row = tally_rows;
	for (size_t n = 0; *kind && n < TALLY_WIDTH; kind++) {
		bool is_digit = *kind >= '0' && *kind <= '9';
		if (!is_digit || n == 0 || new.kind[n - 1] != '#')
			new.kind[n++] = is_digit ? '#' : *kind >= ' ' ? *kind : ' ';
	}
	while (row < tally_rows + tally_n && strcmp(row->kind, new.kind) != 0)
		row++;
	assert(row < tally_rows + TALLY_KINDS_MAX);
	if (row == tally_rows + tally_n)
		tally_rows[tally_n++] = new;
	row->count++;
	row->hash = hash_bytes(row->hash, details, strlen(details));
}

static inline int tally_compare(const void *a, const void *b)
{
	return strcmp(((const struct tally_row *)a)->kind, ((const struct tally_row *)b)->kind);
}

/* Compares the tally with tests/golden/models/NAME.txt, and empties it. */
static inline bool tally_matches(const char *name)
{
	struct buf text = BUF_EMPTY;
	qsort(tally_rows, tally_n, sizeof *tally_rows, tally_compare);
	for (const struct tally_row *row = tally_rows; row < tally_rows + tally_n; row++)
		buf_printf(&text, "%5d %08x %s\n", row->count, (unsigned)row->hash, row->kind);
	bool matches = golden_file_matches("models", name, &text);
	buf_done(&text);
	tally_n = 0;
	return matches;
}

#endif

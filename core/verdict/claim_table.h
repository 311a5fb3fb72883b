/* claim_table.h - a finding's claims (finding_data.h) as a table, for the dashboard and for a student's page.
 *
 * Each node that has a claim gets a row. Its claims are cells, from left to right in the order of the run:
 *
 *     element 1000171
 *     n1                            ▶ lacks 1000171 ◀
 *     n5  [ acknowledged 1000171 ]
 *
 * It needs only the explanation, not the trace. */
#ifndef DLAB_CLAIM_TABLE_H
#define DLAB_CLAIM_TABLE_H

#include "trace/finding_data.h"

enum { CLAIM_MARK_COLUMNS = 2 /* on each side of a cell's text */, CLAIM_BYTES = 320 };

struct claim_cell {
	const char *node;
	char says[CLAIM_BYTES]; /* with the subject in place of "it", so that it can be read without the heading */
	uint64_t seq; /* 0: it has no event */
	bool is_wrong;
	int x, y, w;  /* from claim_table_place; the width includes the marks */
};

/* The strings are borrowed from the explanation, and are not sanitized. */
struct claim_table {
	const char *kind, *name; /* of the subject; "" if there is none */
	struct claim_cell cell[FINDING_CLAIMS_MAX];
	int cells;
	int lines, name_w;       /* from claim_table_place. A row that does not fit has several lines */
	bool is_staggered;       /* likewise: there was room to keep the order across the rows too */
};

/* The explanation may be NULL or malformed. */
struct claim_table claim_table_of(const json_t *explanation);
void claim_table_place(struct claim_table *, int columns);
/* Appends the subject and the rows as plain text; nothing if there are no claims. */
void claim_table_print(struct buf *, const json_t *explanation, int columns);

#endif

/* section_index.h - a full-text index of sections, in memory. SQLite's FTS5 stems the words and ranks them by BM25. */
#ifndef DLAB_SECTION_INDEX_H
#define DLAB_SECTION_INDEX_H

#include "base.h"

/* The strings are plain text, and borrowed for one call. */
struct indexed_section {
	const char *command; /* shows the section */
	const char *parents; /* the headings above its own */
	const char *heading;
	const char *text; /* in a result: an excerpt */
	double weight;    /* multiplies its score */
};

struct section_index;

/* An error in these two is reported by section_index_search. */
struct section_index *section_index_open(void);
void section_index_add(struct section_index *, const struct indexed_section *);
/* Calls `found` for the best sections, best first. The query is words between spaces, and has no operators. Returns
 * 1 if a section has all its words, 0 if none has, or -1 and an error. One query per index. */
int section_index_search(struct section_index *, const char *query,
	void (*found)(void *ctx, const struct indexed_section *), void *ctx, struct err *);
void section_index_close(struct section_index *);

#endif

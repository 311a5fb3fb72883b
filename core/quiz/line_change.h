/* line_change.h - the one-line changes of a node's code, and probes that show when a change would take effect.
 *
 * Most changes give a condition a fixed value, or remove a statement. They cannot matter before the condition has the
 * other value, or the statement runs. So one instrumented build tells which changes matter in which tests (the
 * "infection" of mutation testing: Just, Ernst and Fraser, ISSTA 2014). The other changes have no probes: they alter a
 * calculation, read another clock, or delay a save. */
#ifndef DLAB_LINE_CHANGE_H
#define DLAB_LINE_CHANGE_H

#include "source_file.h"

struct line_change {
	const struct source_file *file;
	int line, function;     /* from 0 */
	size_t from, to;        /* the condition or statement, as offsets in the file */
	bool is_statement;
	bool value;             /* that the condition gets */
	bool is_storage;        /* it concerns a save or a load */
	bool is_late_save;
	const char *shown;      /* the new line; "" if it is removed */
	const char *compiled;   /* the new line as it is built */
	int kind;               /* changes of one kind have the same number: their rank without the context */
	int rank;               /* higher: more likely to make a good question */
};

struct line_changes {
	struct line_change *change; /* those with probes come first, by file and position */
	size_t n, cap;
	size_t probed;
};

struct line_changes line_changes_find(struct arena *, const struct source_files *);
/* Appends the file's text with a probe for each of its changes. */
void line_changes_add_probes(struct buf *, const struct line_changes *, const struct source_file *);

#endif

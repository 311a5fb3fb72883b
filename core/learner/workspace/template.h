/* template.h - texts with blanks, as in core/template/ and beside the SDKs: @LAB@ becomes what a table says.
 *
 *   - A line with a blank that has no value is left out.
 *   - A value may have several lines: each begins as the line does in which it stands. A comment that gets too long
 *     goes on in the next line.
 *   - @CALLS@ alone in a line begins a block, which ends at @END@. It is written once for each of its tables. */
#ifndef DLAB_TEMPLATE_H
#define DLAB_TEMPLATE_H

#include "base/base.h"

struct blank {
	const char *name;                /* "LAB"; NULL ends a table */
	const char *value;               /* NULL: there is none */
	const struct blank *const *each; /* of a block: its tables, ended by NULL; what they lack is looked up outside */
};

void template_fill(struct buf *, struct slice text, const struct blank *);
/* A text of one line, such as a path; owned by the caller. */
char *template_line(const char *text, const struct blank *);

#endif

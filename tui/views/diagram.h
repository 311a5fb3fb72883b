/* diagram.h - the Flow view as a sequence diagram of an excerpt: a lifeline for each node, and time downwards.
 *
 * A message is a horizontal arrow, and copies sent together share one. A message that something at its receiver has
 * overtaken is `delayed`: it has one row for its departure and one for its arrival, joined by a slanted line. */
#ifndef DLAB_DIAGRAM_H
#define DLAB_DIAGRAM_H

#include "model/excerpt.h"
#include "node_summary.h"

enum { DIAGRAM_COLUMNS = 32 };

/* Where an entry of the excerpt goes. */
struct diagram_place {
	int row;      /* -1: it is not drawn. A command has the row of whatever follows it */
	int end_row;  /* of a delayed message's arrival, or below all other rows while it is in flight */
	int copy_of;  /* the first message of its arrow, which may be itself */
	bool delayed;
};

struct diagram {
	const struct excerpt *x;      /* borrowed */
	struct diagram_place *place;  /* owned; by entry */
	int columns, rows;
	int lane[DIAGRAM_COLUMNS];    /* by column */
	int column[NODES_MAX + SERVICES]; /* by lane */
	int *occupants;               /* owned; by row: its number of messages and notes */
	int first_row;                /* the top row on the screen */
	int *line;                    /* owned; by row up to `rows`: 0 for the first row, -1 above it */
};

/* Lays out the excerpt for `lines` lines. False, with nothing to free, if `max_columns` lifelines are too few. */
bool diagram_plan(struct diagram *, const struct excerpt *, const struct lanes *, int max_columns, int lines);
void diagram_done(struct diagram *);
/* False, with nothing drawn, if the lifelines do not fit. */
bool diagram_draw(struct dash *, struct grid *, struct rect);

#endif

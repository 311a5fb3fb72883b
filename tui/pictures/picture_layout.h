/* picture_layout.h - where the parts of a node's picture go, before anything is drawn. */
#ifndef DLAB_PICTURE_LAYOUT_H
#define DLAB_PICTURE_LAYOUT_H

#include "export/axis_scale.h"
#include "view_picture.h"

/* --- axis_layout.c: where the items of a time axis go: their rows, the lanes in which overlapping items of a row are
 * stacked, and the height of each lane. picture_axis.c draws the result --- */

enum { AXIS_LINES_MIN = 4, AXIS_COLUMNS_MIN = 16 };

enum axis_shape {
	AXIS_NOTHING, /* it only declares a row or a setting, or is outside the visible range */
	AXIS_BAR,
	AXIS_POINT,
	AXIS_LINE     /* through all rows */
};

struct axis_item {
	const struct drawing_item *item; /* borrowed */
	enum axis_shape shape;
	double from, to;
	bool open;
	int row, lane;   /* row -1: none */
	int sender;      /* the row in which its arrow begins; -1: none */
	struct rect r;   /* h is 0 if it is not drawn. A line begins at its label */
	int label_x;     /* of a line, or of a point; -1: no room is reserved */
	int columns;     /* of the label */
	char label[ITEM_LABEL_MAX + sizeof " (paused)"], detail[DRAWING_NAME];
};

struct axis_row {
	char name[DRAWING_NAME], heading[ITEM_LABEL_MAX];
	int look;        /* of the heading */
	double rank;
	int lanes, y, h; /* h is 0 if it is not drawn */
	uint8_t tall;    /* a bit for each lane that has a bar */
};

struct axis_layout {
	struct axis_item item[DRAWING_ITEMS]; /* in the picture's order */
	struct axis_row row[DRAWING_ITEMS];
	int items, rows;
	int lines;           /* that this layout needs with the thinnest bars */
	int hidden;          /* items that have no room */
	struct axis_scale scale;
	struct rect plot;    /* the rows, without their names. The axis is on the next line, and its numbers follow */
	char unit[DRAWING_NAME];
	bool shows_now;
	double now;
};

/* `r` has at least AXIS_COLUMNS_MIN columns and 3 lines. */
void axis_lay_out(struct axis_layout *, const struct picture_view *, struct rect r);

/* --- levels_layout.c: where the rows, boxes and blocks of a `levels` picture go.
 *
 * A row is a sequence of groups: a box with its blocks, or a single block outside any box. A row that is too wide
 * continues on further shelves while there are lines left. After that, its last blocks are left out. */

/* A row or a box. */
struct levels_part {
	char name[DRAWING_NAME];
	const struct drawing_item *declaration; /* its item with `empty`; NULL: none */
	double order;                           /* of a row: its rank */
	double capacity;                        /* in units of `size`; 0: none */
	int row;                                /* of a group */
	bool is_box;                            /* of a group */
	bool sized;                             /* of a row: its widths are to scale */
};

/* A block, or the place of an empty row or box. */
struct levels_block {
	const struct drawing_item *item; /* NULL: no block */
	int row, group;                  /* group -1: an empty row */
	double size, column;             /* column 0: directly after the block before */
	double index;                    /* in a log; NAN: none */
	int label_w, text_w;             /* the columns for its label, and for both its label and its detail */
	bool arrow;
	int x, w;
	int box_x, box_w;                /* of its box; set in the first of the box's blocks on a shelf */
};

/* A horizontal band with blocks of one row. */
struct levels_shelf {
	int row, first, count;
	int hidden;      /* blocks after these that are left out */
	bool roomy;      /* every label and detail fits */
	bool boxed, arrow;
	bool rule;       /* the line above it is free for a rule and for arrows */
	struct rect r;   /* without the row's name; its width is that of the content */
};

struct levels_layout {
	struct levels_part row[DRAWING_ITEMS], group[DRAWING_ITEMS];
	struct levels_block block[2 * DRAWING_ITEMS]; /* in the order in which they are drawn */
	struct levels_shelf shelf[2 * DRAWING_ITEMS];
	int rows, groups, blocks, shelves;
	int planned_rows; /* heights allow for this many rows, so that they stay the same when rows are added */
	int hidden_rows; /* the last line counts them */
	int name_w;      /* the columns for the rows' names */
	bool framed;     /* boxes have frames; otherwise a box's name precedes its blocks */
};

/* Owned: free. */
struct levels_layout *levels_layout(const struct picture_view *, struct rect);
/* Gives the blocks that have an index their columns, and removes those that are too old to have one. */
void levels_align(struct levels_layout *);
/* A copy of the declaration of a row or box, whose label is the heading. False if it has none. */
bool levels_heading_item(const struct levels_part *, struct drawing_item *out);
/* The heading of a row or box, with the signs of its declaration. Returns the columns. */
int levels_heading(const struct picture_view *, const struct levels_part *, char out[ITEM_LABEL_MAX]);

#endif

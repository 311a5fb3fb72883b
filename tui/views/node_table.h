/* node_table.h - a table with a row for each node, as it appears in one frame.
 *
 * Every table of the Cluster view, and a lab's table on a failure's screen, is one of these. Its owner sets the style,
 * calls table_init and fills in the columns: view_board.c from what the nodes show (trace/board.h), and chart_table.c
 * from the lab's picture (trace/chart.h). table_layout.c then decides what fits, and table_draw.c draws it. */
#ifndef DLAB_NODE_TABLE_H
#define DLAB_NODE_TABLE_H

#include "base/arena.h"
#include "trace/chart.h"
#include "node_summary.h"

constexpr int TABLE_ROWS = NODES_MAX + CHART_NAMED_ROWS;

struct table_cell {
	const char *text;      /* nullptr: the cell is blank */
	const char *subscript; /* digits for its lower right corner, or nullptr */
	uint32_t hash;         /* of the whole value, which `text` may shorten */
	int least_w;           /* the columns that its text keeps when room is short */
	int look;
	uint8_t shade;         /* unless 0, the value that its colour stands for (screen/palette.h) */
	int32_t left, right;   /* the marks at its ends, unless it has a frame; 0: none */
	bool is_filled;
	bool is_claim;         /* of a failure; it never has a frame */
	bool is_new;
	bool is_broken;        /* it had another final value */
};

/* Spare room widens the columns to each of these in turn. They include the gap after a column. */
enum column_width { WIDTH_LEAST, WIDTH_WHOLE, WIDTH_PADDED, WIDTH_HEADING, WIDTH_IDEAL, WIDTHS };

struct table_column {
	const char *name;
	const char *heading;     /* its name after that of its group, as in "log 3" */
	int group;               /* the columns of a group are adjacent */
	int look;                /* of its heading */
	uint64_t priority;       /* the lowest are left out first; 0: it is never shown */
	struct table_cell *cell; /* by row */
	int need[WIDTHS];        /* the owner may set minimums, which the layout raises */
	int x, w;                /* set by the layout; w is 0 if the column is left out */
};

struct table_row {
	const char *name, *status, *term;
	const char *note; /* about its links and its clock */
	int name_look, look, note_look;
	uint8_t shade;    /* of `look`, as in a cell */
	int least_w;      /* the heading keeps this width whatever its status, so that a crash moves nothing */
	bool is_filled;   /* a leader's heading */
	bool has_claim;   /* of a failure, so the row is never left out */
	int y;            /* set by the layout: the line of its name */
};

struct row_size {
	int tall, pitch; /* the lines of a cell, and from one row to the next */
};

struct table {
	/* Set by the owner before table_init. */
	struct rect r;                 /* its first line has the columns' headings */
	int nodes;                     /* the first rows: one for each node, or none */
	int rows, columns;
	const struct row_size *sizes;  /* the largest first; the last has a pitch of 1 */
	int32_t blank;                 /* the mark of a blank cell */
	bool shows_reports;            /* headings have roles, terms and link faults, and their colours are terms */
	bool is_excerpt;               /* for a failure's screen: it has no walls, and its headings have no colours */
	bool is_prominent;             /* cells are drawn to be seen from afar */

	/* Set by the owner before the layout. */
	int indent, track_w;           /* free columns before and after the rows' headings */
	int right_w;                   /* free columns on the right, unless cells need them */
	int padding;                   /* that each column gets if there is room */
	int usual_below, least_below;  /* free lines below the rows: allowed for even if unused, and needed now */

	/* Set by table_init. */
	const struct cluster_state *s; /* borrowed */
	struct grid *g;
	struct arena arena;            /* owns the columns, cells and strings */
	struct table_row row[TABLE_ROWS];
	struct table_column *column, *end;
	int walls;                     /* lines between the sides of a partition */

	/* Set by the layout. */
	int order[TABLE_ROWS];         /* the rows that are shown, from the top */
	int shown_rows;
	struct row_size size;
	int head_w;                    /* for the rows' headings; the owner may set a minimum */
	int bottom;                    /* the line after the last row */
};

/* --- node_table.c --- */

/* Allocates blank columns, and writes the nodes' headings. */
void table_init(struct table *, const struct cluster_state *);
void table_done(struct table *);

/* --- table_layout.c --- */

/* Chooses the rows, their size, the columns and the colours. */
void table_layout(struct table *);
/* Chooses the rows' size again, after `r` has lost spare lines. */
void table_place_rows(struct table *);
/* The width that would show every column at that width, after the layout. */
int table_width(const struct table *, enum column_width);
int table_shown_columns(const struct table *);
/* Leaves out the shown column of the lowest priority. */
void table_drop_column(struct table *);

static inline bool table_has_inline_notes(const struct table *t)
{
	return t->size.pitch == 1 || t->is_excerpt;
}

/* `place` is an index of `order`. */
static inline bool table_has_wall_above(const struct table *t, int place)
{
	return t->walls && place > 0 && place < t->nodes && t->s->side[t->order[place]] != t->s->side[t->order[place - 1]];
}

/* --- table_draw.c --- */

void table_draw(const struct table *);

/* --- table_turned.c: a large cluster's table, with a column for each node. It needs no layout --- */

struct turned_table {
	struct table *t;
	int x[NODES_MAX]; /* by node */
	int cell_w;       /* 0: the nodes have no room */
	bool initials;    /* a cell shows only the first letter of its text */
	bool subscripts;  /* a cell has a subscript, which this form leaves out */
};

constexpr int TURNED_NAME_W = 11;

/* Sets the table's `bottom`, and the `w` of the columns that it shows. */
struct turned_table table_draw_turned(struct table *);

#endif

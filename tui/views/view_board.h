/* view_board.h - what the two forms of the board share: rows of nodes (view_board.c), and columns of nodes for clusters
 * that have no room as rows (view_board_turned.c). */
#ifndef DLAB_VIEW_BOARD_H
#define DLAB_VIEW_BOARD_H

#include "pictures/experiment_log.h"
#include "screen/palette.h"
#include "trace/reachability.h"

/* --- board_plan.c: how a board fits into a window: which nodes stand together, how high their rows are, and which
 * columns are there.
 *
 * The nodes of each side of a partition are together, with a line between the sides. The height of a row depends on the
 * window and the number of nodes, and allows for a partition and requests to come. Where rows have no room,
 * the board is turned: then nodes are columns. What there is
 * no room for at all are the columns that changed longest ago; those on which nodes disagree stay. The view
 * says how many are left out, and the user can scroll to them. */

enum { PLAN_COLUMNS = 80, PLAN_SUBSCRIPT = 12 };
#define PLAN_NOT_STARTED "not started"

enum { PLAN_HEADING = 2 * BOARD_TEXT, PLAN_LOST = 4 * BOARD_TEXT };

struct board_style {
	const struct lab_terms *terms; /* static */
	bool large;                    /* wide cells, for a projector */
	bool fill;                     /* cells grow until the table fills the window */
	bool live;                     /* no caption reports the replies, so they get more lines */
	int log_lines;                 /* of the experiment's log, which replaces the requests; 0: there is none */
	int spare;                     /* lines of the window that it may lose, as to a longer caption */
	int first;                     /* the column that the user has scrolled to; -1: none */
};

struct board_plan {
	const struct board *b;    /* borrowed, all three */
	const struct moment *m;
	const struct lanes *l;
	struct rect r;
	struct board_style style;
	int order[NODES_MAX];     /* the nodes from top to bottom */
	int part[NODES_MAX];      /* by place: in which part of the cluster it stands */
	int side[NODES_MAX];      /* the same, by node */
	int parts;
	bool turned;
	int tall;                 /* lines of a cell: 1, 3, 5 or 7 */
	int pitch;                /* lines from one row to the next */
	int gap;                  /* empty lines around the line of a cut */
	int asks;                 /* clients' requests, or lines of the log, that are shown */
	int odd;                  /* a column on which nodes disagree; -1: none */
	int odd_from, odd_to;     /* among these nodes, which are one replica group; odd_to is not included */
	int group_w;              /* columns for the names of replica groups; part of head_w */
	int head_w, track_w;      /* columns for names, and for messages on their way */
	int column[PLAN_COLUMNS]; /* of the board, from left to right */
	int x[PLAN_COLUMNS], w[PLAN_COLUMNS];
	bool named[PLAN_COLUMNS]; /* its heading includes the name of its group of columns */
	int columns;
	struct palette palette;   /* by tone */
};

void board_plan(struct board_plan *, const struct board *, const struct moment *, const struct lanes *, struct rect,
	bool large);
/* With a `first` column, the columns are adjacent; at the board's end, those before it fill the window. */
void board_plan_styled(struct board_plan *, const struct board *, const struct moment *, const struct lanes *,
	struct rect, struct board_style);
/* A column's name after that of its group: "log 3". Returns its width. */
int plan_heading(const struct board_plan *, int column, char heading[PLAN_HEADING]);
/* "was apple", or "log 3 was apple" unless that column is the one `beside` the text. Returns its width. */
int plan_lost(const struct board_plan *, int node, int beside, char text[PLAN_LOST]);
/* The width that the columns need; that of the window if there are none, or some are left out. */
int plan_width(const struct board_plan *);
/* The number of a cell's tone, for terms that share a colour and for screens without colours. Returns its length:
 * 0 if there is none, or if the cell is a vote, whose column is named after the term. */
int plan_subscript(const struct board_plan *, int node, int column, char digits[PLAN_SUBSCRIPT]);
/* All columns of the board, those first that are worth most room. */
void plan_rank(const struct board_plan *, int rank[BOARD_COLUMNS]);

/* --- view_board.c --- */
struct painter {
	struct board_plan p;
	struct dash *d;
	struct grid *g;
	const struct experiment_log *log; /* borrowed; NULL: only requests are listed */
	uint32_t now_ms, fresh_ms; /* what has changed since then is new */
	int y[NODES_MAX];          /* by node: the line of its name */
};

static inline int32_t either(const struct painter *a, int32_t utf8, int32_t ascii)
{
	return a->g->ascii ? ascii : utf8;
}

/* The words of the run's lab. */
const struct lab_terms *board_terms(const struct dash *);
/* Changed a moment ago. */
bool board_is_new(const struct painter *, uint32_t since_ms);
/* Calls fn for each message between nodes that has left by now and has not ended: with its end, and its sending. */
void board_each_message(const struct painter *, void (*fn)(const struct painter *, const struct event *end,
	const struct event *sent));
/* On what nodes disagree. */
void board_draw_odd(const struct painter *, int y);
/* Counts the board's columns that are not among the n `shown` (ascending), in the top left corner, and notes the
 * window for the keys that scroll. */
void board_draw_hidden(const struct painter *, const int *shown, int n, int width);
/* The log, or else what clients asked, from that line on. The line above says if there was more before. */
void board_draw_asks(const struct painter *, int y);
void board_draw_turned(const struct painter *);

#endif

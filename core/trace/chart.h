/* chart.h - the contents of a lab's picture (lab_picture.h) at one event: up to two tables, and a timeline.
 *
 * A chart has a bounded size. It drops what has been unchanged for longest, but keeps a failure's evidence. */
#ifndef DLAB_CHART_H
#define DLAB_CHART_H

#include "lanes.h"

enum { CHART_TABLES = 2, CHART_COLUMNS = 48, CHART_NAMED_ROWS = 12, CHART_ITEMS = 48, CHART_TEXT = 48 };

/* A look is a colour, with CHART_FILLED for what is complete. Red is reserved for evidence. */
enum chart_look {
	CHART_PLAIN, CHART_BLUE, CHART_ORANGE, CHART_PURPLE, CHART_TEAL, CHART_GREEN, CHART_TAN, CHART_DIM,
	CHART_COLOUR = 7, CHART_FILLED = 8,
	CHART_SHADE = 16 /* multiples tell apart the values to which chart_colour gives one colour */
};

/* A short string that is passed by value. */
struct chart_text {
	char s[CHART_TEXT];
};

struct chart_cell {
	struct chart_text text; /* "": unknown */
	uint32_t changed;       /* the seq of an event, like every `changed` here */
	uint8_t look;
	bool evidence;          /* a claim of the failure */
	bool is_wrong;          /* the claim that breaks the rule */
	uint32_t amount;        /* the length of its bar, in a column of amounts */
};

struct chart_column {
	struct chart_text name;
	uint64_t key;            /* identifies it in its table */
	int64_t order;           /* columns are sorted by this, and then by name */
	uint32_t id, changed;
	bool has_amounts;        /* its cells are drawn as bars */
	bool cited;              /* it is the failure's subject */
	bool evidence;           /* one of its cells is evidence, or was */
	int cells, node_rows;    /* node_rows: that of its table */
	struct chart_cell *cell; /* owned; by row */
};

/* The first rows are the nodes, if the table has them. Named rows follow. */
struct chart_table {
	struct chart_column column[CHART_COLUMNS];
	struct chart_text row_name[CHART_NAMED_ROWS];
	int columns, node_rows, named_rows;
	bool dropped; /* a column or row had no room */
};

/* A point or a bar in the timeline. */
struct chart_item {
	struct chart_text text;
	uint64_t key;           /* identifies a bar while it is open */
	uint32_t id, changed;
	uint32_t first, last;   /* events; equal for a point, and `last` is 0 while a bar is open */
	uint32_t first_ms, last_ms;
	int16_t lane, sender;   /* its row, and where its arrow begins or LANE_NONE */
	uint8_t look;
	bool evidence, lost;
	bool is_restart;        /* of a node that had crashed */
	bool context;           /* it stays with the evidence: the restart after a cited crash */
};

struct chart {
	struct chart_table table[CHART_TABLES];
	struct chart_item item[CHART_ITEMS]; /* in no order */
	int items;
	uint32_t ids; /* issued so far */
};

void chart_done(struct chart *);
/* Gives a chart that was copied by assignment its own cells. Returns their bytes. */
size_t chart_unshare(struct chart *);

/* The columns that these return are borrowed until a column is added or removed. */
struct chart_column *chart_find_column(struct chart_table *, uint64_t key); /* or NULL */
struct chart_column *chart_add_column(struct chart_table *, const struct chart_column *empty);
void chart_clear(struct chart_table *);
/* Finds or adds a named row; -1 if there is no room. */
int chart_row(struct chart_table *, const char *name);
const char *chart_row_name(const struct chart_table *, const struct lanes *, int row);
/* Never NULL. */
const struct chart_cell *chart_cell(const struct chart_column *, int row);
void chart_set(struct chart_column *, int row, const struct chart_cell *);

struct chart_item *chart_add_item(struct chart *, const struct chart_item *);
/* Bars, crashes and the like. Messages are far more frequent, and must not displace them. */
static inline bool chart_item_is_major(const struct chart_item *item)
{
	return item->sender == LANE_NONE;
}

struct chart_text chart_printf(const char *fmt, ...) PRINTF_LIKE(1, 2);
struct chart_text chart_text_of(struct slice);
/* A valid JSON value without its quotes: apple, or {n1:3,n2:5}. */
struct chart_text chart_value(struct slice json);
/* Equal strings have the same colour, and consecutive integers have different ones. */
int chart_colour(const char *);

#endif

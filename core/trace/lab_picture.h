/* lab_picture.h - how a lab describes the picture of a run, for nodes that draw nothing themselves.
 *
 * A description is a few handlers that turn requests, replies, reports and messages into cells and timeline items
 * (chart.h). An observer (observer.h) calls them when a run is viewed, never while it is tested. It also adds crashes
 * and marks a failure's claims (observed_failure.h), so a description handles neither. */
#ifndef DLAB_LAB_PICTURE_H
#define DLAB_LAB_PICTURE_H

#include "canon.h"
#include "chart.h"
#include "event.h"
#include "proto.h"

/* One event, and the chart that it changes. Bodies are valid JSON objects, but their fields may hold anything. */
struct observation {
	struct chart *chart;
	void *memory;          /* the description's own; zero at first */
	const struct lanes *lanes;
	const struct event *event;
	int node, peer;        /* the node at which it happened, and the other end of its message */
	struct slice body;
	struct slice type;     /* of the body, without quotes */
	struct slice request;  /* that the body replies to; {} if there is none, or it is no longer known */
	uint64_t request_seq;  /* its event, or 0 */
	bool evidence;         /* the event is one of a failure's claims */
	bool is_wrong;         /* that claim breaks the rule */
	const char *subject[CHART_TABLES]; /* the name of the failure's column in each table; or NULL */
};

typedef void picture_handler(const struct observation *);

enum table_rows {
	ROWS_NODE_STATE,   /* a row for each node; it becomes unknown when the node restarts */
	ROWS_NODE_HISTORY, /* a row for each node, with what it has done */
	ROWS_NAMED         /* only those of picture_row */
};

struct table_form {
	const char *title;
	const char *columns; /* what the headings are, such as "index": a subject of this kind is shown here */
	enum table_rows rows;
};

/* What the observer adds to the timeline. */
enum {
	TIMELINE_REQUESTS = 1, /* a bar for each request, in its node's row */
	TIMELINE_CLIENTS = 2,  /* the same, in its client's row */
	TIMELINE_MESSAGES = 4, /* an arrow for each message that arrives or is lost */
	TIMELINE_FIRST = 8     /* it comes before the tables, as it does with TIMELINE_CLIENTS */
};

/* Any handler may be NULL. */
struct lab_picture {
	struct table_form table[CHART_TABLES];
	const char *brackets[CHART_TABLES]; /* what a cell in brackets means in each table; or NULL */
	const char *timeline;             /* its title */
	unsigned shows;
	bool before_board;                /* it explains a passing run better than a table that nodes fill with `show` */
	size_t memory;                    /* bytes, without pointers: snapshots copy them */
	picture_handler *request, *reply; /* from and to a client */
	picture_handler *send, *receive;  /* to and from a node or a service */
	picture_handler *report;          /* `state` and `apply` */
	picture_handler *line;            /* a start; a log line or a step on a socket, in event->text */
	bool (*omits)(const struct observation *); /* a message that TIMELINE_MESSAGES draws only as evidence */
};

/* For labs without a description: each node's latest reports and replies. */
extern const struct lab_picture default_picture;

/* A table's title, which may go on to say what brackets mean. The caller frees it. */
char *picture_table_title(const struct lab_picture *, int table, bool explains_brackets);

/* --- reading --- */

static inline bool observed(const struct observation *o, const char *type)
{
	return slice_is(o->type, type);
}

/* Rounded, like the times in a verdict. */
static inline uint32_t observed_ms(const struct observation *o)
{
	return (uint32_t)(((uint64_t)o->event->t_ns + NS_PER_MS / 2) / NS_PER_MS);
}

/* As chart_value; "" if it is missing. */
struct chart_text picture_field(struct slice object, const char *key);
/* False unless it is an integer within 2^53, so that sums of a few cannot overflow. */
bool picture_int(struct slice object, const char *key, int64_t *out);
/* The value if it has that type; otherwise [] or {}. */
struct slice picture_array(struct slice value);
struct slice picture_object(struct slice value);
/* The node that a JSON string names; -1: none. */
int picture_node(const struct observation *, struct slice value);
/* A request as "write(x, 5)", and a reply as "ok", "5" or "error 11". */
struct chart_text picture_call(struct slice body);
struct chart_text picture_result(struct slice body);

/* --- tables. A column is borrowed until the next one is added --- */

/* Each finds or adds a column: by its name (NULL if that is empty or shortened), by a number, or by a key. */
struct chart_column *picture_column(const struct observation *, int table, const char *name, int64_t order);
struct chart_column *picture_numbered(const struct observation *, int table, int64_t number);
struct chart_column *picture_keyed(const struct observation *, int table, uint64_t key, const char *name,
	int64_t order);
int picture_row(const struct observation *, int table, const char *name);
/* "" makes the cell unknown. A NULL column or a negative row is ignored. */
void picture_put(const struct observation *, struct chart_column *, int row, int look, const char *text);
/* A cell of the event's node, which is drawn as a bar. A failure's limit is drawn across the bars. */
void picture_put_amount(const struct observation *, struct chart_column *, uint32_t amount, const char *text);
/* The node has listed all that it has. Each element is a column, and its cell says `present` or `absent`. */
void picture_put_set(const struct observation *, int table, struct slice list, const char *present, const char *absent);

/* --- the timeline. An item is borrowed until the next one is added --- */

/* `sender`: the lane from which an arrow leads to it, or LANE_NONE. */
struct chart_item *picture_point(const struct observation *, int lane, int sender, int look, const char *text);
struct chart_item *picture_bar(const struct observation *, int lane, uint64_t key, int look, const char *text);
/* Ends the open bar with this key, and appends a result that is not "". False if there is none. */
bool picture_end_bar(const struct observation *, uint64_t key, const char *result);

#endif

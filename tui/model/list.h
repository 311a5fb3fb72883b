/* list.h - a view as a list of rows. Moving, searching, filtering, copying and clicking all go through it, so that
 * they act on the rows that the view shows, and on their text as shown.
 *
 * A row is a number from 1: its event's seq, or in Score its position. 0 is no row. Except in Score, the selected row
 * follows from the playhead. Cluster, Timeline and Network have Flow's rows. list_rows.c defines each view's rows. */
#ifndef DLAB_LIST_H
#define DLAB_LIST_H

#include "trace/folds.h"
#include "dash.h"

/* --- a view's rows --- */

/* The nearest row after (by = 1) or before (by = -1) a position, among those that pass the filter. */
uint64_t list_next(struct dash *, enum view, uint64_t from, int by);
uint64_t list_selected(struct dash *, enum view);
/* 0 if the row is not about an event. */
uint64_t list_event(struct dash *, enum view, uint64_t row);
/* Appends the row's whole text, without the time. */
void list_print(struct buf *, struct dash *, enum view, uint64_t row);
/* In Logs: the same, without the node's name. */
void list_print_log(struct buf *, struct dash *, const struct event *);
bool list_row_contains(struct dash *, enum view, uint64_t row, struct slice phrase);
bool list_row_passes(struct dash *, enum view, uint64_t row);
/* In Operations: the index in survey.ops of the last call that is not after the row; -1 if there is none. */
int64_t list_operation(const struct dash *, uint64_t row);

/* --- the rows on the screen --- */

struct list_window {
	uint64_t row[GRID_MAX];
	int n, selected; /* an index; -1: no row is selected */
	bool above, below; /* there are more rows */
};

struct list_room {
	int lines;
	int (*height)(const void *ctx, uint64_t row); /* from 1 to `lines`; NULL: every row has one line */
	const void *ctx;
};

/* The selection keeps its place on the screen, as far as the ends of the list allow. */
void list_window(struct list_window *, struct dash *, enum view, struct list_room);

/* --- keys, for the current view; each says why if it cannot act --- */

/* The view whose rows the keys act on. */
enum view list_view(const struct dash *);
void list_select(struct dash *, uint64_t row);
/* False, without a message, if there is no row in that direction. */
bool list_move(struct dash *, int by);
void list_go_to_end(struct dash *, int by);
/* The next or previous row that contains dash.find. It wraps at the ends. */
void list_find(struct dash *, int by);
/* The selected row; 0 and a message if there is none. */
uint64_t list_need_row(struct dash *);
/* Stops the playhead at the selected row's event. False and a message if there is none. */
bool list_need_event(struct dash *);

/* --- when the Flow view folds repeated rows (folds.h) --- */
/* As folds_count. It reads no event, so a long stretch of heartbeats is skipped quickly. */
static inline uint32_t flow_fold_count(const struct dash *d, uint64_t seq)
{
	bool shows_each = d->all || filter_has(&d->filter, FILTER_TYPE) || filter_asks(&d->filter, EVENT_SEND);
	return shows_each ? 1 : folds_count(d->survey.folds, seq);
}

static inline uint64_t flow_next_unfolded(const struct dash *d, uint64_t seq, int by)
{
	do
		seq += (uint64_t)(int64_t)by;
	while (flow_fold_count(d, seq) == 0);
	return seq;
}

/* --- refreshes.c: Flow and Operations leave out the reads that a served run's pages repeat, unless `:all` is on --- */
/* A refresh that helps to prove a broken rule is shown. */
bool refresh_is_hidden(const struct dash *, uint64_t seq);

/* --- command_log.c: makes the tc, nft and iptables commands of a run readable.
 *
 * The trace has each on one line: the program, two spaces, and the script that it read, with ";" for each newline. */

/* Appends the program's name and the rules that act on packets, without the lines that every script has. */
void command_log_summary(struct buf *, struct slice command);
/* Takes the next line off the front: the program, or a line of its script. */
struct slice command_log_next_line(struct slice *command);

#endif

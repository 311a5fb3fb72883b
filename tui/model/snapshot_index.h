/* snapshot_index.h - copies of a state that is computed from a run's events, taken at regular intervals.
 *
 * The state after any event is then a short replay away. When the copies reach their limit in number or bytes, every
 * second one is freed and the interval doubles. A snapshot of event 0 is never freed. */
#ifndef DLAB_SNAPSHOT_INDEX_H
#define DLAB_SNAPSHOT_INDEX_H

#include "trace/board.h"
#include "trace/work_meter.h"
#include "source.h"

enum { SNAPSHOTS_MAX = 512 };

struct snapshot_index {
	struct { void *state; uint64_t seq; size_t bytes; } at[SNAPSHOTS_MAX]; /* ascending; the states are owned */
	int n, max;
	size_t bytes, bytes_max;
	uint64_t interval; /* a snapshot is due when this divides the event's number */
	void (*free_state)(void *);
};

void snapshot_index_init(struct snapshot_index *, int max, size_t bytes_max, void (*free_state)(void *));
void snapshot_index_done(struct snapshot_index *);
void snapshot_index_add(struct snapshot_index *, void *state, uint64_t seq, size_t bytes);
/* The latest state that is not after event `seq`; NULL if there is none. */
const void *snapshot_index_find(const struct snapshot_index *, uint64_t seq);

/* --- boards.c: the board at any place of a run, replayed from the nearest of the survey's snapshots --- */
enum { BOARDS_KEYS = 256, BOARDS_BYTES = 6 << 20 };

struct boards {
	struct board end;               /* after all that was seen */
	struct board now;               /* the one that was last asked for */
	struct snapshot_index keys;
};

void boards_init(struct boards *, const struct lanes *);
void boards_done(struct boards *);
/* The next event of the run, in order. */
void boards_see(struct boards *, const struct lanes *, const struct event *);
/* After event seq; borrowed until the next call. Where the survey has not come yet, the events just before make it. */
const struct board *boards_at(struct boards *, struct source *, uint64_t seq);

/* --- chart_index.c: the lab's picture at any event: snapshots from the survey's pass, and a replay from the
 * nearest --- */

struct lab_picture;
struct observer;

/* All zero: nothing seen. The observers are owned. */
struct chart_index {
	struct observer *end;            /* after all that was seen */
	struct observer *now;            /* the one that was last asked for */
	struct snapshot_index snapshots; /* the first is empty */
};

void chart_index_done(struct chart_index *);
/* The next event of the run, in order. */
void chart_index_add(struct chart_index *, struct source *, const struct event *);
/* True if a live run has failed since the index began, so that its evidence is not marked. */
bool chart_index_lacks_evidence(const struct chart_index *, const struct source *);
/* Static. */
const struct lab_picture *chart_index_picture(struct chart_index *, struct source *);
/* After event `seq`; borrowed until the next call. NULL while the survey is far from there. */
const struct observer *chart_index_at(struct chart_index *, struct source *, uint64_t seq);

/* --- work_index.c: the work of slow nodes (work_meter.h) at any place of a run, replayed from the nearest snapshot.
 *
 * A run without a slow node allocates nothing here. */

/* Totals since the start of the run, so the difference between two states covers any window. */
struct work_state {
	uint64_t seq;      /* after this event */
	int64_t since_ns;  /* when the nodes became slow */
	struct node_waits {
		int64_t messages, ns; /* what the node has received, and their time in its queue */
	} waits[NODES_MAX];
	struct work_meter meter; /* last, because a snapshot ends after the run's last node */
};

/* Each end of a window has its own cursor, so that playing a run replays every event only twice. */
enum work_cursor { WORK_WINDOW_START, WORK_WINDOW_END, WORK_CURSORS };

struct work_index {
	uint64_t first_seq;                      /* the event before the first `slow` */
	struct work_state *end;                  /* owned; after the latest event. NULL until a node is slow */
	struct work_state *cursor[WORK_CURSORS]; /* owned */
	struct snapshot_index snapshots;
};

bool work_state_has_slow_node(const struct work_state *, const struct lanes *);

void work_index_done(struct work_index *);
/* The next event of the run, in order. All zero is an empty index. */
void work_index_add(struct work_index *, const struct lanes *, const struct event *);
/* After event `seq`, or after the latest one that was added. Borrowed until the next call with this cursor. NULL if no
 * node has been slow in the whole run. */
const struct work_state *work_index_at(struct work_index *, struct source *, enum work_cursor, uint64_t seq);

#endif

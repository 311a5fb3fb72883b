/* work_index.h - the work of slow nodes (work_meter.h) at any place of a run, replayed from the nearest snapshot.
 *
 * A run without a slow node allocates nothing here. */
#ifndef DLAB_WORK_INDEX_H
#define DLAB_WORK_INDEX_H

#include "snapshot_index.h"
#include "source.h"
#include "work_meter.h"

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

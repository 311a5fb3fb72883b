/* work_meter.h - how busy each slow node is, how long its queue is, and what it spends its time on (FAULT_SLOW).
 *
 * Give it a run's events in order. It measures from the start of the run, or from the last work_meter_restart. It holds
 * no pointers, so a copy is a snapshot, and the difference between two values of work_busy_ns covers any window. */
#ifndef DLAB_WORK_METER_H
#define DLAB_WORK_METER_H

#include "event.h"
#include "lanes.h"

/* The events that it reads, as bits. */
#define WORK_METER_KINDS (UINT64_C(1) << EVENT_QUEUE | UINT64_C(1) << EVENT_COST | UINT64_C(1) << EVENT_RECV | \
	UINT64_C(1) << EVENT_EXIT | UINT64_C(1) << EVENT_FAULT)

enum { WORK_ITEMS_MAX = 24 };

/* Such as "sending append_entries". */
struct work_item {
	int64_t ns;
	uint16_t type; /* of the messages, for trace_type_name; 0 for a sync, and for types beyond the table's room */
	uint8_t kind;  /* enum work_kind */
};

struct node_work {
	int64_t cost_ns;       /* of a message; 0: the node is not slow */
	int64_t charged_ns;    /* the whole of each step that has begun */
	int64_t busy_until_ns; /* the end of its last step */
	int queue;             /* the messages that wait now, without the one that it is handling */
	int longest_queue;
	int items;
	struct work_item item[WORK_ITEMS_MAX]; /* the largest first; a step counts in full when it begins */
};

/* All zero: before the first event. */
struct work_meter {
	int64_t since_ns;
	struct node_work node[NODES_MAX];
};

void work_meter_add(struct work_meter *, const struct lanes *, const struct event *);
/* Begins a new window, for example after a warm-up. Here and below, `now_ns` is not before the last event. */
void work_meter_restart(struct work_meter *, int64_t now_ns);

/* How long the node has been busy in the window. */
int64_t work_busy_ns(const struct node_work *, int64_t now_ns);
/* The same as a share of the window, from 0 to 1. */
double work_busy_share(const struct work_meter *, int node, int64_t now_ns);
/* The share of the window that went into one of its items. These add up to its busy share. */
double work_item_share(const struct work_meter *, int node, int item, int64_t now_ns);
/* The first of the busiest nodes; LANE_NONE if none has been busy. */
int work_busiest(const struct work_meter *, const struct lanes *, int64_t now_ns);

/* For an event in JSON: appends the members that a COST has, or the RECV of a message that was queued. */
void work_print_json_members(struct buf *, const struct event *);

#endif

/* route.h - what sim and proc share: from a line of a node to events and links, and from a due item to a line.
 *
 * The router knows the nodes' states and the messages under way; it has no clock and starts no process. The
 * fabric tells it the time, gives it the nodes' lines, and asks what to write to whom.
 *
 *   DOWN --started--> INIT --init_ok--> READY     ended: back to DOWN, timers and held messages are gone
 *
 * A message for a node that is in INIT or paused is held and goes on, in its order, when the node can take it.
 * An input for a node that is busy (FAULT_SLOW) has arrived, and waits in its queue until router_dequeue. */
#ifndef DLAB_ROUTE_H
#define DLAB_ROUTE_H

#include "fabric.h"
#include "node_clock.h"
#include "single_faults.h"

/* --- input_queue.c: the messages and timers that wait for a slow node (FAULT_SLOW).
 *
 * Messages keep their order. A timer that is due goes ahead of them, so that an overloaded node still sends its
 * heartbeats. A timer that comes due while other timers are handled lets one message pass first, because two timers
 * could otherwise take turns for ever. */

/* Bounds the memory that a collapsed node takes. */
enum { QUEUED_MESSAGES_MAX = 100000 };

struct queued_input {
	struct link_item item;
	int64_t arrived_ns;
};

struct input_list {
	struct queued_input *inputs; /* owned; those from `first` to `end` wait */
	size_t first, end, cap;
};

/* All zero: empty. */
struct input_queue {
	struct input_list messages, timers;
	bool is_in_timers;      /* the last input that was taken was a timer */
	int64_t timers_due_ns;  /* then: only timers that were due by this time go ahead of the next message */
};

void input_queue_done(struct input_queue *);
bool input_queue_is_empty(const struct input_queue *);
size_t input_queue_messages(const struct input_queue *);
/* False for a message that finds the queue full. */
bool input_queue_add(struct input_queue *, const struct link_item *, int64_t now_ns);
/* False if the queue is empty. */
bool input_queue_take(struct input_queue *, struct queued_input *);
/* The node has cancelled this timer or set it again, so it must not fire for its old deadline. */
void input_queue_cancel_timer(struct input_queue *, struct slice name);
/* See fabric_ops.move_texts. */
void input_queue_move_texts(struct input_queue *, struct arena *);

/* --- route.c --- */
enum node_phase { NODE_DOWN, NODE_INIT, NODE_READY };

struct item_list {
	struct link_item *items; /* owned */
	size_t n, cap;
};

struct route_node {
	enum node_phase phase;
	bool paused;
	bool is_busy;            /* set by the fabric: it is slow, and cannot take an input now */
	bool keeps_time;         /* on sim, with threads and clocks of its own: its lines are Maelstrom's */
	int incarnation;         /* how often it was started */
	int bad;                 /* BAD events of this incarnation */
	int logs;                /* LOG events of this incarnation */
	uint64_t log_bytes;      /* of their texts */
	struct buf log_tail;     /* the newest lines beyond the log limit */
	bool no_src_seen;        /* that lint was given */
	bool long_timer_seen;    /* likewise */
	bool asked_service;      /* of this incarnation: an answer may come before it has answered init */
	int64_t init_sent_ns;
	struct node_clock clock; /* survives restarts */
	struct item_list held;
	struct input_queue inputs;
	struct buf last_line;    /* what it was given last, to recognise an echo */
};

struct event_queue {
	struct event *ring; /* owned; a power of two */
	size_t head, n, cap;
};

struct router {
	const struct cluster *cluster; /* borrowed */
	struct link *link;             /* owned */
	struct single_faults single;
	struct event_queue queue;
	size_t logs_taken;             /* router_last_log has looked at so many events of the queue */
	struct route_node node[NODES_MAX];
	uint64_t messages;             /* numbers given so far */
	int64_t in_flight;             /* copies of messages that were sent, and have not been received or dropped */
	int64_t last_event_ns;         /* of router_next_in_order */
	struct buf line;               /* the line under construction */
	bool lockstep;
	bool live;                     /* wall clock: a paused process buffers by itself, nothing is held */
	/* Somebody else carries messages between nodes, and keeps the nodes' timers (docker's agents): */
	bool remote;
	bool timer_refused;            /* of the line that router_line is given: it did not set the timer */
	bool awaited;                  /* the last line was a report that a fault LATE counts */
};

void router_init(struct router *, const struct cluster *, bool lockstep, bool live);
void router_done(struct router *);

/* The place for one more event, to be filled in before anything else is asked of the router. */
struct event *router_push(struct router *);
bool router_next(struct router *, struct event *);
/* router_next for a fabric whose events all bear its own clock's time. */
static inline bool router_next_in_order(struct router *r, int64_t now, struct event *e)
{
	if (!router_next(r, e))
		return false;
	assert(r->last_event_ns <= e->t_ns && e->t_ns <= now);
	r->last_event_ns = e->t_ns;
	return true;
}
/* Every copy of a message was received or dropped, or is still somewhere on its way. It takes linear time. */
void assert_no_message_vanished(const struct router *);
/* An event of one node with a text, which is copied into the arena. */
void router_say(struct router *, int64_t now, int kind, int node, int64_t arg, struct slice text);
void router_lint(struct router *, int64_t now, int node, enum warning_kind, const char *text);
void router_bad(struct router *, int64_t now, int node, enum bad why, struct slice text);

/* What the node's next life draws its chance from. */
uint64_t router_next_seed(const struct router *, int node);
/* The init line for a node that was just started; borrowed until the next call. Events: START, then CALL. */
struct slice router_start(struct router *, int64_t now, int node);
/* It has answered init, or listens. */
void router_ready(struct router *, int64_t now, int node);
/* A line that a node wrote. True when it says done (lockstep only). */
bool router_line(struct router *, int64_t now, int node, struct slice line);
void router_log(struct router *, int64_t now, int node, struct slice line);
/* For fabric_ops.last_log: the next line that is still in the queue, which stays as it is. The newest lines beyond a
 * node's log limit come last. */
bool router_last_log(struct router *, int64_t now, struct event *);
/* The process ended: forgets its timers, drops what was held. status: as event.h says. text: a sentence, or
 * SLICE_NONE for that of the reason. */
void router_exit(struct router *, int64_t now, int node, int64_t status, enum exit_reason, struct slice text);
void router_pause(struct router *, int64_t now, int node, bool pause);
/* Changes the clocks of the fault's nodes, and with them their pending timers. */
void router_clock_fault(struct router *, int64_t now, const struct fault *);
/* Any link fault, including those on one message. */
void router_link_fault(struct router *, int64_t now, const struct fault *);
/* A message from a client or a service. Returns its number. */
uint64_t router_post(struct router *, int64_t now, const struct parcel *);
/* What goes from node to node and is no line: it gets a number and a SEND, and its body is copied. Returns how many
 * copies are under way. */
int router_send(struct router *, int64_t now, struct link_item, struct slice type);
/* Ends a copy that was in flight with its DROP. */
void router_drop(struct router *, int64_t now, const struct link_item *, enum drop why);
/* An item is due that no node is to read: its RECV; false: its DROP, by a cut. */
bool router_arrive(struct router *, int64_t now, const struct link_item *);
/* Handles an item that is due. When a line must be written to a node, returns true with the node and the line
 * (borrowed until the next call). */
bool router_deliver(struct router *, int64_t now, const struct link_item *, int *node, struct slice *line);
/* Takes the next input out of the node's queue, which must not be empty. Returns its line, as router_deliver does. */
struct slice router_dequeue(struct router *, int64_t now, int node, struct link_item *);
/* Takes out a message between nodes and services that is under way, as its DROP (why END).
 * False: there is none left. */
bool router_under_way(struct router *, int64_t now, struct event *);

#endif

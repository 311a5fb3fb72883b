/* fabric_docker.h - what the docker fabric keeps of the agents' reports until their time comes. */
#ifndef DLAB_FABRIC_DOCKER_H
#define DLAB_FABRIC_DOCKER_H

#include "fabric/link.h"
#include "trace/event.h"

/* --- docker_wires.c: the messages from one node to the others that were sent and of whose end nobody has spoken. Pure.
 *
 * The kernel carries them and says nothing when it drops one. So each has a time at which it must have arrived if it
 * arrives at all; beyond that it counts as lost.
 * Messages have the numbers that the sender's agent gave them: 1, 2, ... */

struct wire {
	uint64_t msg; /* 0: it was no message, but took a number */
	int64_t sent_ns, due_ns, give_up_ns; /* due_ns: the latest arrival that its link's delay explains */
	uint16_t type;
	int8_t dst;
	bool got;
	bool settled; /* arrived, or told as dropped */
};

/* For a SEND of so many bytes, under the link's present rules. `extra_ns`: how long its sender may hold it back. */
struct wire wire_of(const struct link *, const struct event *send, size_t bytes, int64_t extra_ns);
/* Its RECV or DROP. */
struct event wire_event(const struct wire *, int64_t now_ns, int src, int kind, int why);

/* Those of one sender. All zero: none. */
struct wires {
	struct wire *wire;   /* owned; the k'th is wire[k - 1] */
	size_t n, cap, open; /* before `open` all are settled */
};

/* The k'th. Numbers that were passed over are no messages. */
void wires_add(struct wires *, uint64_t k, struct wire);
/* NULL when its sender has not spoken of it yet. Borrowed until the next wires_add. */
struct wire *wires_find(struct wires *, int64_t k);
/* One that should have arrived by then and has not; it is settled now. NULL: there is none. INT64_MAX: any. */
const struct wire *wires_overdue(struct wires *, int64_t now_ns);
/* What is under way may come so much later. */
void wires_wait(struct wires *, int64_t more_ns);
void wires_done(struct wires *);

/* When a fault was last in force on a link. All zero: never. */
struct fault_window {
	int64_t from_ns, until_ns; /* until_ns INT64_MAX: it still is */
};

struct link_history {
	struct fault_window cut, loss;
};

/* The fault is in force, or not, after a change of the kernel's rules that took from `began_ns` to `ended_ns`. */
void fault_window_set(struct fault_window *, bool in_force, int64_t began_ns, int64_t ended_ns);
/* Why an overdue message was dropped. The fault may have ended long before the message became overdue. Unless a
 * cut explains it, it is just lost: a full queue and a rule of the user's look the same from here. */
enum drop wire_drop_reason(const struct wire *, const struct link_history *);

/* --- docker_said.c: what the agents of the docker fabric have said, until its time has come: a heap by time, and of
 * what was said at the same time, by the order in which it was put in. Pure --- */

/* All zero: nothing. */
struct said_heap {
	struct said *said; /* owned */
	size_t n, cap;
	uint64_t order;
	int64_t held_ns[NODES_MAX + 1]; /* by pod: no report comes before this time; 0: none was postponed */
};

struct said {
	int64_t t_ns;
	int64_t reported_ns; /* t_ns before any postponement */
	uint64_t order;
	int node;
	char *line; /* owned by whoever holds it; "WORD T REST" */
	size_t n;
};

/* The line is copied. */
void said_add(struct said_heap *, int64_t t_ns, int node, struct slice line);
/* Puts back what was taken, for another time; the line is taken over. */
void said_put(struct said_heap *, struct said);
/* The same, and none of that node's later reports overtakes it, also of those that are added later. */
void said_postpone(struct said_heap *, struct said, int64_t until_ns);
/* The time of the earliest; INT64_MAX: there is none. */
int64_t said_due(const struct said_heap *);
/* Takes out the earliest; there must be one. */
struct said said_take(struct said_heap *);
void said_done(struct said_heap *);

#endif

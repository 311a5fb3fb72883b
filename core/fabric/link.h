/* link.h - messages under way, timers, and the faults of every link. Pure: no clock, no process, no I/O.
 *
 * Everything that will happen stands in one heap, ordered by (time, order of entry): that is the rule for ties.
 * Latency, loss, duplication and reordering are drawn when a message is sent; a cut is looked at when it
 * arrives, as a firewall at the receiver would, so a message that is under way when the cut comes is lost and
 * one that arrives after the heal is not. A doubled message has a latency of its own for each copy. A reordered
 * message is held back for up to 4 latencies + 10 ms. A rate makes a queue per directed pair. Where the network
 * keeps the order, a message waits for those that its pair has sent before.
 *
 * A fault LATE is looked at on arrival, too, as the cut is, but before it: what would arrive waits at the door, and is
 * let in when the time is over. */
#ifndef DLAB_LINK_H
#define DLAB_LINK_H

#include "trace/fault.h"
#include "trace/lanes.h"

/* ITEM_RELEASE ends a timed hold (single_faults.h). */
enum link_item_kind { ITEM_MESSAGE, ITEM_TIMER, ITEM_RELEASE };

struct link_item {
	int64_t due_ns;
	uint64_t msg;      /* message's number; 0 for timers */
	struct slice body; /* borrowed from the run's arena; the timer's name: the link's, until link_free */
	int16_t src, dst;  /* timers: the node in both */
	uint8_t kind;
	bool doubled : 1;  /* the second copy of a message */
	bool redelivered : 1; /* passed through: a copy made by FAULT_REDELIVER */
	bool expedited : 1; /* by link_expedite: neither a fault LATE nor manual mode keeps it waiting */
	bool announced : 1; /* passed through: a client's message that had to wait, with a SEND in the trace */
	bool has_alias : 1; /* passed through: its receiver is told that it comes from `alias` */
	uint16_t type;     /* passed through */
	union {
		uint32_t slot; /* timers: place in the timer table; messages: passed through */
		int32_t alias; /* a lane */
	};
	union {
		uint32_t generation; /* timers: how often this timer was set, from 1 */
		uint32_t wire_bytes; /* packets, whose body only describes them: their size; other messages: 0 */
	};
};

struct link;

/* The network is copied; chance comes from seed alone. */
struct link *link_new(const struct lanes *, const struct network *, uint64_t seed);
void link_free(struct link *);

/* Takes a message at time now. Returns how many copies are under way: 0 (lost), 1 or 2. A message to itself
 * and one from or to a client is never touched by faults and is due at once. */
int link_send(struct link *, int64_t now_ns, const struct link_item *);
/* Puts an item in as it is, due at item->due_ns, without chance and without faults: one that was popped and held back
 * for a node that could not take it. A timer that was set again meanwhile must not be put back. */
void link_put(struct link *, const struct link_item *);
/* Sets, re-arms (same name) or stops (after_ns < 0) a timer of a node. False: too many timers. */
bool link_timer(struct link *, int64_t now_ns, int node, struct slice name, int64_t after_ns);
/* The drift of a node's clock has changed: its pending timers still fire on time by that clock. */
void link_rescale_timers(struct link *, int64_t now_ns, int node, int64_t old_ppm, int64_t new_ppm);
/* Forgets all timers of a node (it crashed). */
void link_forget_timers(struct link *, int node);

/* Manual mode (FAULT_MANUAL). The node's timers keep their remaining time. At its end, waiting messages are due. */
void link_set_manual(struct link *, int64_t now_ns, int node, bool on);
/* Takes an arriving message back if it must wait for link_expedite, because its receiver is in manual mode. */
bool link_park(struct link *, const struct link_item *);
/* Makes a timer due now, as FAULT_FIRE does. Returns the time that it had left; -1 if there is no such timer. */
int64_t link_fire(struct link *, int64_t now_ns, int node, const char *word);
/* Makes the messages that `chosen` accepts due now, in the order in which they were sent. Returns their number. */
size_t link_expedite(struct link *, int64_t now_ns, bool (*chosen)(const void *ctx, const struct link_item *),
	const void *ctx);
bool link_is_parked(const struct link_item *);

/* When the next item is due; INT64_MAX when there is none. */
int64_t link_due(struct link *);
/* Takes the next due item out. Returns false when none is due at `now`. */
bool link_pop(struct link *, int64_t now_ns, struct link_item *out);
/* True when an arriving message must be dropped because of a cut. */
bool link_is_cut(const struct link *, int src, int dst);
/* Puts a fault of links into force (fault_is_of_links), other than one on a single message. */
void link_fault(struct link *, int64_t now_ns, const struct fault *);
/* The node has reported its state. True when a fault LATE counts its reports. */
bool link_report(struct link *, int node);
/* Until when what goes from one to the other may have to wait, at the latest, by the faults LATE; 0: no such fault. */
int64_t link_late_until(const struct link *, int src, int dst);
/* From now on no message overtakes an earlier one of its pair, as in a test whose network is in_order. */
void link_keep_order(struct link *);
/* The present rule of a directed pair, for showing. */
struct network link_rule(const struct link *, int src, int dst);
size_t link_pending(const struct link *);
/* The copies of numbered messages among them. It takes linear time. */
size_t link_pending_messages(const struct link *);

#endif

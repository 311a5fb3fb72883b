/* moment.h - how nodes and network stand at one place of a run, told by its events alone.
 *
 * Who goes through a run in order keeps one, or the part of it that is a single node's. An event says what changed: a
 * moment that does not begin with the run's first event knows only what has changed since. */
#ifndef DLAB_MOMENT_H
#define DLAB_MOMENT_H

#include "event.h"
#include "fault.h"
#include "lanes.h"

enum life { LIFE_DOWN, LIFE_UP, LIFE_PAUSED };

/* One node. All zero: before its first event. */
struct node_moment {
	uint64_t report; /* place of its last STATE; 0: none since it was started */
	uint8_t life;    /* enum life */
	bool ready;      /* it has answered init */
	bool scripted;   /* it is paused because the grader plays it */
	bool killed;     /* by the lab; its EXIT is still to come */
};

/* A fault LATE, as one receiver feels it: the last one that was made for it. */
struct late_moment {
	lane_set from;   /* whose messages to it wait; empty: nobody's */
	int64_t until_ns;
	int16_t reporter;
	uint16_t reports; /* so many of that node's end it, too; 0: none does */
};

#define MOMENT_COUNT_LASTING(id, name, takes, flags, ...) + (((flags) & FAULT_LASTS) != 0)
enum { MOMENT_LASTING_KINDS = 0 FAULT_KINDS(MOMENT_COUNT_LASTING), MOMENT_SETTINGS_MAX = 32 };

/* All zero: before the first event. */
struct moment {
	uint64_t seq;    /* right after this event */
	int64_t t_ns;
	struct node_moment node[NODES_MAX];
	/* What no heal has undone: by lasting kind (see moment_links) and receiver, the senders that it acts on. */
	lane_set links[MOMENT_LASTING_KINDS][NODES_MAX + SERVICES];
	lane_set total_loss[NODES_MAX + SERVICES]; /* by receiver: the senders whose LOSS is 100% */
	struct late_moment late[NODES_MAX + SERVICES]; /* by receiver */
	/* The links' values: the faults since the last heal that set one, such as LOSS and LATE, oldest first. One that
	 * later ones have overridden on all its links is removed, and so is the oldest if there is no room. */
	struct fault setting[MOMENT_SETTINGS_MAX];
	int settings;
	lane_set manual; /* the nodes in manual mode */
	int64_t slow_ns[NODES_MAX]; /* what a message costs each node (FAULT_SLOW); 0: it is not slow */
	bool is_probe;   /* the last fault was a probe of the grader's (event_is_probe) */
	bool needs_heal; /* there was a link fault since the last heal, other than CUT and UNCUT */
	struct local_clock clock[NODES_MAX];
};

/* For who does not begin with the first event: every node is taken to be up. */
void moment_init_up(struct moment *);
/* The kinds of events that can change a moment, as bits. moment_apply takes only `seq` and `t_ns` from the others. */
#define MOMENT_KINDS (UINT64_C(1) << EVENT_FAULT | UINT64_C(1) << EVENT_START | UINT64_C(1) << EVENT_READY | \
	UINT64_C(1) << EVENT_PAUSE | UINT64_C(1) << EVENT_RESUME | UINT64_C(1) << EVENT_KILL | \
	UINT64_C(1) << EVENT_EXIT | UINT64_C(1) << EVENT_STATE)
/* The next event, in order. */
void moment_apply(struct moment *, const struct lanes *, const struct event *);
/* The same for one node: an event whose `src` it is. */
void node_moment_apply(struct node_moment *, const struct event *);

/* For a kind with FAULT_LASTS: by receiver, the senders whose messages it acts on. */
const lane_set *moment_links(const struct moment *, int fault_kind);
/* Whether a fault of this kind, if it is a lasting one, acts on a link to one of the first `receivers` lanes. */
bool moment_has_fault(const struct moment *, int fault_kind, int receivers);
/* Whether `setting` lists the faults of this kind. */
bool moment_keeps_setting(int fault_kind);
/* The senders whose link to a lane has the value of setting[i], because no later fault has overridden it. */
lane_set moment_setting_senders(const struct moment *, int i, int to);
/* True when such a fault acts on what goes from one lane to another. */
static inline bool moment_link(const struct moment *m, int fault_kind, int from, int to)
{
	return moment_links(m, fault_kind)[to] >> from & 1;
}
/* The senders whose messages to a lane wait for the end of a fault LATE. */
static inline lane_set moment_late(const struct moment *m, int to)
{
	return m->t_ns < m->late[to].until_ns ? m->late[to].from : 0;
}
/* The senders whose messages to a lane take another time than the test's own network's. */
static inline lane_set moment_slow(const struct moment *m, int to)
{
	return m->links[FAULT_LATENCY][to] | m->links[FAULT_RATE][to] | moment_late(m, to) |
		moment_links(m, FAULT_HOLD_EVERY)[to];
}
/* True when no fault acts on any link, but for LATE, which passes by itself. */
bool moment_links_are_whole(const struct moment *);

/* Appends "clock +5.0s drift +10%", after two spaces if there is text already; nothing for a correct clock. */
void moment_print_clock(struct buf *, const struct moment *, int node);

/* The members of a report, short: its role apart, the rest as "term=3 commit=17". False when it is no object. */
bool report_print(struct slice report, struct buf *role, struct buf *rest);

#endif

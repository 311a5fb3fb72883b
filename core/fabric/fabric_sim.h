/* fabric_sim.h - what the parts of the simulation share: nodes in lockstep (fabric_sim.c), programs that keep time of
 * their own (sim_own.c), and their sockets (sim_net.c). For nobody else. */
#ifndef DLAB_FABRIC_SIM_H
#define DLAB_FABRIC_SIM_H

#include <sched.h>
#include <signal.h>

#include "net/net.h"
#include "process/slow_start.h"
#include "process/writes.h"
#include "vtime/ticks.h"
#include "node_start.h"
#include "sleep_watch.h"

enum { HOARD_CHECK = 1024 /* steps */ };

/* A little more than router_log takes: so it is always router_log that ends it, and says so. */
enum { LOG_KEPT = LOG_BYTES_MAX + 65536 };

/* After init_ok and nothing more for so long, the node does not know lockstep. */
#define NO_DONE_NS (2 * NS_PER_S)

/* A node in virtual time of its own. */
struct own {
	struct vtime *vtime;   /* owned; NULL: it is down, or in lockstep */
	int64_t wake;          /* when it goes on by itself; INT64_MAX: never */
	int64_t lines, second; /* how much it has written in this second */
	bool doubted;          /* it was told that it may not repeat itself */
	bool holds_output;     /* it ran ahead and wrote a line that is not due yet */
	bool is_in_step;       /* it has run since it was last quiet */
};

struct fabric {
	struct cluster cluster;
	struct router router;
	struct child child[NODES_MAX];
	enum manner manner;
	struct own own[NODES_MAX];
	struct file_times files;      /* that those have changed */
	bool init_pending[NODES_MAX]; /* was given init and has not been read since */
	int inits;                    /* how many of them */
	int64_t start_waited_ns;      /* of the first node's init limit, what own_find_manner has used up */
	bool hung;                    /* a node timed out, and next() has not reported it yet */
	struct writes *writes[NODES_MAX]; /* owned; NULL: nobody asked for it */
	int64_t step_sent_ns[NODES_MAX];  /* in virtual time: when the node's last step first sent a message; 0: never */
	struct disk *disk[NODES_MAX];     /* owned; see sim_disk */
	struct err failure;               /* of a fault that changes a node's files; if set, next() fails with it */
	struct write_crash *write_crash[NODES_MAX]; /* owned; NULL: that fault is not set */
	struct slow_nodes *slow;          /* owned; NULL: no node has ever been slow */
	bool counts_writes;               /* for that fault, of the node that runs in virtual time now */
	int64_t flipped_ms;               /* when a bit was last flipped, */
	uint64_t flips_now;               /* and how many were before it in that millisecond */
	struct net *net;              /* owned, as the next; NULL: the nodes speak by lines */
	struct carrier *carrier;
	int64_t now;
	unsigned quiet; /* how often there was nothing to do */
	unsigned steps;
	lane_set may_log;             /* nodes whose stderr may hold something; the others' is known to be empty */
	lane_set untold;              /* nodes of whose stderr no signal tells */
	sig_atomic_t log_signals;     /* how many are taken into account */
	bool logs_drained;            /* at the end of the run */
	struct sleeping_handler sleeper;
	struct ticks ticks;
	struct sigaction old_io;
	cpu_set_t old_cpus;
	bool pinned;
	int ran_last;                 /* node for which next() waited last; -1: it waited for something else */
};

/* --- of every node: fabric_sim.c --- */

void sim_set_init_pending(struct fabric *, int node, bool pending);
/* The node's earlier file writes can no longer be taken back (writes.h). */
void sim_begin_step(struct fabric *, int node);
/* Reads until the node says done, ends, floods or takes too long. */
void sim_read_step(struct fabric *, int node);
/* Takes only the complete lines that were read already. */
void sim_take_lines(struct fabric *, int node);
/* What it has written to stderr. */
void sim_take_log(struct fabric *, int node, bool last);
/* Its process is gone, which was seen at the end of `closed`. */
void sim_ended(struct fabric *, int node, const char *closed);
void sim_end_node(struct fabric *, int node, enum exit_reason);
enum slow_start sim_slow_start(const struct fabric *, int node, int64_t elapsed_ns, int64_t limit_ns);
/* True: it held too much, and was ended. */
bool sim_hoards(struct fabric *, int node);

/* --- of one with a clock of its own: sim_own.c --- */

/* Once in a run, before anything of the nodes' is in the trace: do they know lockstep? If not, they start anew. */
void own_find_manner(struct fabric *);
int own_start(struct fabric *, int node, struct err *);
/* Something has happened that it may wait for. */
void own_stir(struct fabric *, int node);
/* Gives it a line. */
void own_wake(struct fabric *, int node, struct slice line);
/* Lets the node run that is due first, before `due`. False: there is none. */
bool own_run_first(struct fabric *, int64_t due, int64_t until_ns);
/* After vtime_run: a step ends when all threads wait, but not for a sync of a simulated disk. */
bool own_step_is_over(const struct fabric *, int node, enum vtime_state);
/* Ends and reaps its processes, if it is such a node. */
void own_end(struct fabric *, int node);

/* --- clock and disk faults: sim_machine.c --- */

void sim_clock_fault(struct fabric *, const struct fault *);
int sim_disk_fault(struct fabric *, const struct fault *, struct err *);
/* The node's disk, made on first use; NULL if the cluster has none. */
struct disk *sim_disk(struct fabric *, int node);

/* --- the crash after a file write: sim_write_crash.c --- */

void write_crash_set(struct fabric *, const struct fault *);
void write_crash_cancel(struct fabric *, int node);
/* Runs a step in lockstep. False, with nothing done, unless the fault is set for the node. */
bool write_crash_step(struct fabric *, int node, struct slice line);
/* Around vtime_run. */
void write_crash_before_run(struct fabric *, int node);
void write_crash_after_run(struct fabric *, int node, enum vtime_state);

/* --- nodes with a finite speed: sim_slow.c. Only the first three may be called while fabric.slow is NULL. --- */

int slow_set(struct fabric *, const struct fault *, struct err *);
void slow_close(struct fabric *);
/* What a message costs the node; 0 if it is not slow. */
int64_t slow_cost_ns(const struct fabric *, int node);
/* Its data folder may not have existed before. */
void slow_node_started(struct fabric *, int node);
/* The node is about to handle this input, or with NULL to run by itself. Does nothing unless it is slow. */
void slow_begin_step(struct fabric *, int node, const struct link_item *input);
/* In place of router_line: a slow node's line is kept until its step ends. */
bool slow_take_line(struct fabric *, int node, struct slice line);
/* The node has written all that belongs to its step, whose cost is thus known. */
void slow_charge_step(struct fabric *, int node);
/* It is about to go down, so the step in progress ends now. If it crashes, that step's messages are never sent. */
void slow_abort_step(struct fabric *, int node, bool crashes);
/* True while it waits for the end of a step, or for its next queued input. A node in virtual time must not run then. */
bool slow_blocks(const struct fabric *, int node);
/* When slow_advance is due, and for which node; INT64_MAX: never. */
int64_t slow_due(const struct fabric *, int *node);
/* Ends the node's step, or begins its next one. True if it must now be given that input and its line. */
bool slow_advance(struct fabric *, int node, struct link_item *input, struct slice *line);

/* --- of raw sockets: sim_net.c --- */

int sim_net_open(struct fabric *, struct err *);
/* When the nodes have ended. This and the next are harmless where they speak by lines. */
void sim_net_close(struct fabric *);
struct node_door sim_net_door(const struct fabric *, int node);
int sim_net_dial(struct fabric *, int node, struct dialled *);
void sim_net_list_ports(struct fabric *, int node, struct listening_ports *);
void sim_net_reset(struct fabric *, const struct fault *);
/* Call before ending its processes. Its host then sends and receives nothing until sim_net_power_on. Both are harmless
 * without a network. */
void sim_net_power_off(struct fabric *, int node);
void sim_net_power_on(struct fabric *, int node);
/* Sends what was written, and wakes those for whom something has come. */
void sim_net_move(struct fabric *);
/* An item of the links is due. */
void sim_net_arrive(struct fabric *, const struct link_item *);

/* --- message_cost.c: what a message costs a slow node (FAULT_SLOW) --- */
/* The bytes of a valid JSON body, however a library has written it: blanks between tokens do not count, and an escape
 * counts as the UTF-8 of the character that it stands for. */
size_t message_size(struct slice body);
/* The time to send or to receive it, if an empty message takes `cost_ns`. */
int64_t message_cost_ns(int64_t cost_ns, struct slice body);

#endif

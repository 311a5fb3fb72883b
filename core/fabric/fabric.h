/* fabric.h - the only door to the world: nodes, network, clock.
 *
 * The contract; one test file runs it against every fabric:
 * 1. Time moves only inside next(), never backwards.
 * 2. next() gives events in the order of their time (ties have a rule); their text lives in the cluster's arena.
 * 3. What a node does wrong (crash, garbage, silence) is an event, never an error return.
 * 4. A fault that the fabric cannot inject is refused with a reason, never ignored; `can` says so beforehand.
 * 5. The fabric says init to a node that was started and holds back every other message to it until it has
 *    answered, but what a service says (it was asked by the node); then comes READY.
 *    A node that fails to answer gives EXIT or NOTE events and never READY.
 * 6. After close() no process of the cluster lives. */
#ifndef DLAB_FABRIC_H
#define DLAB_FABRIC_H

#include <netinet/in.h>
#include <sys/types.h>

#include "base/arena.h"
#include "trace/event_types.h"
#include "trace/fault.h"
#include "trace/lanes.h"
#include "trace/proto.h"
#include "traitor.h"

/* Of the init that c0 says to each node. */
enum { INIT_MSG_ID = 1 };

enum cluster_kind { CLUSTER_LINES, CLUSTER_SOCKETS };

/* How nodes keep time on sim: they say done after each line, or have threads and clocks of their own. */
enum manner { MANNER_UNKNOWN, MANNER_LOCKSTEP, MANNER_OWN_TIME };

struct compose_project;
struct interceptor;
struct listening_ports;
struct stack_probe;

/* What to start. Everything is borrowed until close(). */
struct cluster {
	const struct lanes *lanes;
	struct arena *arena;      /* the run's; event texts and bodies go here */
	enum cluster_kind kind;
	char *const *argv;        /* the learner's command; argv[0] resolved to an absolute path where it is a file */
	const char *cwd;          /* where the nodes start */
	const char *data_root;    /* folder of the run; node n1's data is data_root/n1 */
	const char *kept_data;    /* of --data: n1's data is kept_data/n1 instead, and outlives the run; or NULL */
	int64_t earlier_runs;     /* that have used kept_data; unless it is 0, the nodes may start from saved state */
	struct slice config;      /* JSON object that the nodes are told; empty: none */
	struct network network;
	struct traitors traitors; /* whose messages are altered on their way out */
	const struct interceptor *interceptor; /* sim: sees each message between nodes (interceptor.h); or NULL */
	const struct stack_probe *probe; /* sim: this is a rerun that collects call stacks (stack_probe.h); or NULL */
	bool has_twin;            /* the last node is a second copy of another one (fabric_twins.c) */
	int64_t clock_ns;         /* the nodes' clock is a rough one and begins here (rough_clock.h); 0: the machine's */
	bool large_lines;         /* sim, proc: a line may have LARGE_LINE_MAX_BYTES */
	bool large_replies;       /* with large_lines: a line to a client may have LARGE_REPLY_MAX_BYTES */
	bool as_maelstrom;        /* a message may name another "src", and a service answers requests without a msg_id */
	bool has_disks;           /* sim: disk faults are possible, and all nodes run in virtual time (disk.h) */
	uint64_t seed;
	enum manner *manner;      /* sim: of this command, as an earlier run has found out; or NULL */
	struct turns *turns;      /* sim: of nodes that have threads (turns.h); or NULL */
	int core;                 /* processor to stay on; -1: any */
	bool prompt;              /* between two calls of next() the caller only computes: it waits for nobody who types */
	const char *marker;       /* value of DLAB_SESSION in the nodes' environment (guard.h) */
	struct guard *guard;      /* told of every process; NULL: none */
	struct boxes *boxes;      /* sim, proc: each node in a box of its own (box.h); NULL: in none */
	struct launcher *launcher; /* sim, proc: for this command (launcher.h); NULL: every start is cold */
	bool strangers;           /* sim, proc: each node as another user (stranger.h) */
	const char *image;        /* docker: what the nodes run in; NULL: the agents' own image */
	struct compose_project *compose; /* docker: the nodes are its containers (compose_project.h); or NULL */
	bool forwards_ports;      /* the nodes are socket servers, and the user's own clients connect to them */
	bool has_hosts;           /* the nodes are a user's own servers: each has a host name, and may broadcast */
	int listen_port;          /* where every such server accepts clients; 0: at DLAB_LISTEN, which dlab chooses */
	int64_t init_limit_ns;    /* 10 s by default */
	int64_t step_limit_ns;    /* sim: real time to answer one line, 10 s by default */
	uint16_t (*type_of)(void *, struct slice type); /* interns a body's type */
	void *type_ctx;
};

static inline size_t cluster_line_max(const struct cluster *c)
{
	if (c->large_replies)
		return LARGE_REPLY_MAX_BYTES;
	return c->large_lines ? LARGE_LINE_MAX_BYTES : LINE_MAX_BYTES;
}

struct fabric;
struct guard;
struct boxes;

/* A message from a client or a service to a node. */
struct parcel {
	int src, node;       /* lanes */
	struct slice body;   /* in the run's arena, or static */
	uint16_t type;       /* the body's type, interned */
	int64_t in_reply_to; /* the body's; -1: none */
	int64_t delay_ns;    /* sim: a client's message arrives this much later */
};

/* Where a client's socket leads. */
struct dialled {
	struct sockaddr_in to;     /* a real one is still to be connected with this */
	struct net *net;           /* borrowed, as the next; NULL: it is a real one */
	struct net_socket *socket; /* a simulated one connects already; this knows what its descriptor does not (net.h) */
};

struct fabric_ops {
	const char *name;
	/* NULL and an error when the world fails. */
	struct fabric *(*open)(const struct cluster *, struct err *);
	/* Starts a node's process (it must be down) and says init to it. */
	int (*start)(struct fabric *, int node, struct err *);
	/* Sends it, now. Returns the message's number, 0 on error. */
	uint64_t (*post)(struct fabric *, const struct parcel *, struct err *);
	int (*fault)(struct fabric *, const struct fault *, struct err *);
	/* 1: *event is the next one. 0: nothing before until_ns, and that is the time now. -1: the world failed. */
	int (*next)(struct fabric *, int64_t until_ns, struct event *, struct err *);
	int64_t (*now)(const struct fabric *);
	void (*close)(struct fabric *);
	/* Gives the nodes a moment of real time and looks whether one speaks that must not: NULL where all may speak at any
	 * time. What it finds comes from next(). */
	void (*settle)(struct fabric *);
	/* What an idle node has written since its last newline; borrowed until the next call. NULL where it is not known. */
	struct slice (*unfinished_line)(struct fabric *, int node);
	/* The node's process, or one whose only child it is; 0 while it is down. NULL where there is none. */
	pid_t (*pid)(const struct fabric *, int node);
	/* Sends a signal to the node's process; nothing when it is down. NULL where there is none. */
	void (*signal)(struct fabric *, int node, int signal_number);
	/* CLUSTER_SOCKETS: a TCP socket that does not block, standing where the clients stand, and its way to the node. Owned
	 * by the caller; -1: errno says why. */
	int (*dial)(struct fabric *, int node, struct dialled *);
	/* CLUSTER_SOCKETS: adds the ports on which the node waits for connections or datagrams (listening_ports.h). */
	void (*list_ports)(struct fabric *, int node, struct listening_ports *);
	/* For the end of a run: what next() has not told yet of messages, then a DROP for one that is still under way. False:
	 * there is no more. NULL where the trace says by itself what was under way:
	 * there is no kernel that may have dropped it. */
	bool (*under_way)(struct fabric *, struct event *);
	/* For the end of a failed run, before under_way: the next line that a node has logged and next() has not returned.
	 * False: there is no more. */
	bool (*last_log)(struct fabric *, struct event *);
	/* From now on it is known what these nodes write to their disks (writes.h). NULL where a node may be killed at any
	 * moment, also between two files. */
	void (*watch_writes)(struct fabric *, lane_set);
	/* The node has written several files in its last step. */
	bool (*wrote_several)(struct fabric *, int node);
	/* It was killed: of those, the first is there, and the others are as they were. Returns the type of the note
	 * on that; NOTE_PLAIN if nothing was torn. */
	enum note_type (*tear)(struct fabric *, int node, struct buf *what);
	/* Replaces cluster.traitors from now on. NULL where they are fixed at the start. */
	void (*set_traitors)(struct fabric *, const struct traitors *);
	/* Whether the messages between nodes are captured packets. Those are a sample that depends on the machine, so no
	 * check may count them. NULL where they never are. */
	bool (*samples_traffic)(const struct fabric *);
	/* Offers the event of a fault that is about to be injected. True if next() will return that event, once the fault
	 * holds. NULL where faults take effect immediately. */
	bool (*defer_fault)(struct fabric *, const struct event *);
	/* The time for an event of the grader. After a deferred fault, now() is ahead of events that next() has yet to
	 * return. NULL where it never is. */
	int64_t (*trace_ns)(const struct fabric *);
	/* How long the node's process has run; 0 while it is still being started. NULL where start() waits for that. */
	int64_t (*uptime_ns)(const struct fabric *, int node);
	/* The bytes in the node's data folder; -1 if they cannot be read. NULL where the folder is in cluster.data_root. */
	int64_t (*stored_bytes)(struct fabric *, int node);
	/* Appends which tool injects each kind of network fault. NULL where dlab injects them all. */
	void (*print_tools)(struct buf *, const struct fabric *);
	/* next() returns 0 early while this descriptor is readable; -1: none. NULL where it cannot be woken. */
	void (*wake_on)(struct fabric *, int fd);
	/* Replaces cluster.arena, and copies every text that is still needed, so that the old arena can be freed. Messages
	 * from before cannot be redelivered. NULL where that is not possible. */
	void (*move_texts)(struct fabric *, struct arena *);
	unsigned can;        /* FAULT_BITs */
	bool deterministic;  /* same seed, same trace */
	bool in_containers;  /* nodes run in cluster.image, so this machine's programs and folders do not apply */
};

extern const struct fabric_ops fabric_sim, fabric_proc, fabric_docker;

static inline bool fabric_samples_traffic(const struct fabric_ops *ops, const struct fabric *f)
{
	return ops->samples_traffic && ops->samples_traffic(f);
}

/* NULL for a name that nobody has. */
const struct fabric_ops *fabric_find(const char *name);
/* 0 if the fabric can inject that kind of fault into this cluster; otherwise -1 and the reason. */
int fabric_check_fault(const struct fabric_ops *, const struct cluster *, int kind, struct err *);
/* The same for cluster.has_disks. */
int fabric_check_disks(const struct fabric_ops *, struct err *);

#endif

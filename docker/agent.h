/* agent.h - the agent of a pod: what its parts share. Its protocol is in pod.h.
 *
 *   DOWN --its container has connected, and its first line is known--> INIT --the node says init_ok--> READY
 *   its container ends: back to DOWN
 *
 * One loop (agent.c) waits for the harness, the node, the peers, timers and a tool. Messages that the agent delays and
 * the node's timers stand in a struct link. What waits for the node's init_ok is held. */
#ifndef DLAB_AGENT_H
#define DLAB_AGENT_H

#include <netinet/in.h>

#include "fabric/link.h"
#include "fabric/node_clock.h"
#include "fabric/traitor.h"
#include "process/child.h"
#include "trace/proto.h"
#include "report.h"
#include "tool.h"

enum agent_phase { AGENT_DOWN, AGENT_INIT, AGENT_READY };

/* A body under way, shared by the copies of a message. */
struct parcel_body {
	int refs;
	uint64_t k;
	size_t n;
	char s[];
};

/* What waits for init_ok. */
struct held {
	int src;     /* lane; the node itself: a timer, and body is its name */
	uint64_t k;
	char *body;  /* owned */
	size_t n;
};

struct agent {
	struct lanes lanes;
	int me;
	uint64_t token;
	int64_t began_ns;
	uint64_t seed;            /* of the node's next life */
	struct link *link;
	size_t under_way;         /* bytes of bodies in the link */
	struct sockaddr_in peer[NODES_MAX];
	struct report report;     /* to the harness */
	struct tool tool;
	struct line_buf control;  /* from the harness */
	int udp, listener;
	int harness;              /* the clients' pod: whom sockets are passed to; -1: none */
	int capture;              /* the netlink socket for logged packets; -1: none */
	int capture_timer;        /* for reports of its progress; -1: none */
	int capture_batches;      /* under heavy traffic: for so many periods, only the timer reads that socket */
	bool capture_overflowed;  /* since the last such report */
	/* the node */
	enum agent_phase phase;
	int connection;           /* to PID 1 of its container; -1: none */
	int in, out, err;         /* its pipes; -1: closed */
	struct line_buf out_buf, err_buf;
	struct buf backlog;       /* what it has not read */
	size_t backlog_at;
	struct buf init;          /* the line that it is given first */
	struct buf config;        /* its DLAB_CONFIG */
	int serve_port;           /* it is a server of raw sockets, which is to accept connections there; 0: it is none */
	int64_t log_due_ns;       /* when to report the node's unfinished line of stderr; 0: there is none */
	int64_t knock_ns;         /* when to try whether it does; 0: not */
	uint64_t silent_bytes;    /* since its last whole line */
	struct node_clock clock;  /* survives restarts */
	bool unfit;               /* said so */
	struct held *held;        /* owned */
	size_t held_n, held_cap;
	uint64_t sent;            /* its messages to nodes */
	struct traitors byzantine; /* lies is NULL for an honest node */
	struct arena byzantine_arena; /* holds the rules until the agent exits */
	struct buf line;          /* under construction */
};

/* --- agent_node.c: the node's side --- */
void node_connect(struct agent *);
void node_go(struct agent *);
void node_read_connection(struct agent *);
void node_read_out(struct agent *);
void node_read_err(struct agent *);
void node_flush(struct agent *);
void node_signal(struct agent *, int signal_number);
/* Tries the port of a server of raw sockets, when that is due. */
void node_report_ports(struct agent *);
void node_knock(struct agent *);
/* A node that hangs never finishes its line, so the line is reported after a while. */
void node_report_unfinished_log(struct agent *);
/* Takes a line with its newline. If the node's clock is faulty, the time is added to it. */
void node_give(struct agent *, struct buf *line);
/* A message or a timer for the node, now or when it has answered init. */
void node_deliver(struct agent *, int src, uint64_t k, struct slice body);

/* --- agent_net.c: the peers' side --- */
int net_open(struct agent *, int port);
void net_read(struct agent *);
/* Takes over a message of the node to a node. */
void net_send(struct agent *, int dst, struct slice body, uint64_t k, int64_t extra_delay_ns);
/* Does what is due: sends delayed messages, tells the node of its timers. */
void net_due(struct agent *);

/* --- agent_byzantine.c --- */
void byzantine_configure(struct agent *, struct slice encoded_rules);
/* Sends the variants that the rules produce instead of the original message. */
void byzantine_send(struct agent *, int dst, const struct envelope *original);

/* --- agent_abort.c --- */
void agent_abort(struct agent *, struct slice address);

/* --- agent_capture.c --- */
void capture_open(struct agent *, int log_group);
void capture_read(struct agent *);
/* Tells the harness that no earlier packet is still to be reported. */
void capture_report_progress(struct agent *);

/* --- agent_reset.c --- */
#define AGENT_LISTENER_VARIABLE "DLAB_LISTENER" /* set after a reset: the inherited descriptor of POD_SOCKET */
_Noreturn void agent_reset(struct agent *, struct slice id);

/* --- agent_clients.c: the clients' pod --- */
void clients_open(struct agent *);
void clients_serve(struct agent *);

#endif

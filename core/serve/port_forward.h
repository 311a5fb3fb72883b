/* port_forward.h - gives each socket server a loopback port, and copies bytes between it and the node unchanged.
 *
 * The node's end is a socket from the fabric's `dial`. So Docker publishes no port, nodes get no route to the host, and
 * network faults do not touch the clients. If a node is down, its port accepts a connection and then resets it. */
#ifndef DLAB_PORT_FORWARD_H
#define DLAB_PORT_FORWARD_H

#include "docker/compose_project.h"
#include "judge/play/play.h"
#include "trace/decode/packet_record.h"

struct port_forward;

/* Listens on `first_port` plus each node's lane, or on free ports if it is 0. NULL and an error if one is in use. */
struct port_forward *port_forward_open(lane_set nodes, int first_port, struct err *);
/* Without any port yet, for port_forward_add. */
struct port_forward *port_forward_new(struct err *);
/* Takes over a listening socket. Its connections go to `*engine_port` on loopback, where the engine has published a
 * port of the node. That number is borrowed, and is read at each connection. */
void port_forward_add(struct port_forward *, int listener, int node, const int *engine_port);
void port_forward_close(struct port_forward *); /* NULL is harmless */
/* The number of the index'th port, in the order in which they were opened. */
int port_forward_port(const struct port_forward *, int index);
/* Readable when a step has work to do. */
int port_forward_fd(const struct port_forward *);
/* Makes port_forward_fd readable whenever this descriptor is, for a caller that can wait for only one. */
void port_forward_also_wake_on(struct port_forward *, int fd);
/* Never blocks. Returns true if it should be called again without waiting. */
bool port_forward_step(struct port_forward *, struct play *);
/* The connections on which the node has not spoken since the client did. */
int port_forward_waiting(const struct port_forward *);

/* --- client_traffic.c: puts the traffic of forwarded connections into the trace. A packet that completes a message
 * becomes a CALL or a REPLY, whose body is its label: {"type":"SET","wire_text":"x 7"}. Heavy traffic is sampled --- */

/* All zero at first. */
struct client_traffic {
	struct packet_recorder recorder;
	uint64_t recorded;
	int64_t second_ends_ns;
	int in_second; /* messages */
	int64_t notice_due_ns;
};

/* Call it for every packet, in order. */
void client_traffic_add(struct client_traffic *, struct play *, const struct packet_summary *);
/* The node has closed a connection on which the client still waits for its first reply. */
void client_traffic_add_hangup(struct client_traffic *, struct play *, int node, int client);
void client_traffic_done(struct client_traffic *);

/* --- published_ports.c: the ports that a Compose project publishes. dlab listens on them itself, so that it can record
 * what the user's clients say --- */

/* Before the pods are created, because it leaves privileged ports to the engine (compose_port.is_direct). The project
 * must outlive the result. NULL and an error if a port is in use. */
struct port_forward *published_ports_open(struct compose_project *, struct err *);
/* Prints the nodes with their ports, and appends a summary of one line. */
void published_ports_announce(const struct port_forward *, const struct compose_project *, struct buf *summary);

#endif

/* port_forward.h - gives each socket server a loopback port, and copies bytes between it and the node unchanged.
 *
 * The node's end is a socket from the fabric's `dial`. So Docker publishes no port, nodes get no route to the host, and
 * network faults do not touch the clients. If a node is down, its port accepts a connection and then resets it. */
#ifndef DLAB_PORT_FORWARD_H
#define DLAB_PORT_FORWARD_H

#include "play.h"

struct port_forward;

/* Listens on consecutive ports, or on any free ones if `first_port` is 0. NULL and an error if one is in use. */
struct port_forward *port_forward_open(int nodes, int first_port, struct err *);
/* Without any port yet, for port_forward_add. */
struct port_forward *port_forward_new(struct err *);
/* Takes over a listening socket. Its connections go to `*engine_port` on loopback, where the engine has published a
 * port of the node. That number is borrowed, and is read at each connection. */
void port_forward_add(struct port_forward *, int listener, int node, const int *engine_port);
void port_forward_close(struct port_forward *); /* NULL is harmless */
/* The number of the index'th port. After port_forward_open, the index is the node. */
int port_forward_port(const struct port_forward *, int index);
/* Readable when a step has work to do. */
int port_forward_fd(const struct port_forward *);
/* Makes port_forward_fd readable whenever this descriptor is, for a caller that can wait for only one. */
void port_forward_also_wake_on(struct port_forward *, int fd);
/* Never blocks. Returns true if it should be called again without waiting. */
bool port_forward_step(struct port_forward *, struct play *);
/* The connections on which the node has not spoken since the client did. */
int port_forward_waiting(const struct port_forward *);

#endif

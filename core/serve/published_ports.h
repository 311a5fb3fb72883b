/* published_ports.h - the ports that a Compose project publishes. dlab listens on them itself, so that it can record
 * what the user's clients say. */
#ifndef DLAB_PUBLISHED_PORTS_H
#define DLAB_PUBLISHED_PORTS_H

#include "compose_project.h"
#include "port_forward.h"

/* Before the pods are created, because it leaves privileged ports to the engine (compose_port.is_direct). The project
 * must outlive the result. NULL and an error if a port is in use. */
struct port_forward *published_ports_open(struct compose_project *, struct err *);
/* Prints the nodes with their ports, and appends a summary of one line. */
void published_ports_announce(const struct port_forward *, const struct compose_project *, struct buf *summary);

#endif

/* listening_ports.h - the ports on which a node waits for connections or datagrams, for the advice when it does not
 * start. The docker agent links this file too. */
#ifndef DLAB_LISTENING_PORTS_H
#define DLAB_LISTENING_PORTS_H

#include <netinet/in.h>
#include <sys/types.h>

#include "base/base.h"

enum { LISTENING_PORTS_MAX = 16 };

/* Whose connections or datagrams its address lets in. */
enum port_scope { PORT_OPEN, PORT_LOOPBACK, PORT_IPV6 };

struct listening_port {
	bool is_tcp;
	enum port_scope scope;
	int number;
};

/* TCP first, and then by number. All zero: none. */
struct listening_ports {
	struct listening_port at[LISTENING_PORTS_MAX];
	int n;
};

void listening_ports_insert(struct listening_ports *, struct listening_port);
/* An IPv4 address is given as ::ffff:a.b.c.d. */
void listening_ports_add(struct listening_ports *, bool is_tcp, struct in6_addr, int number);
/* Adds those of a process and its descendants; with the pid 0, all in this network namespace. */
void listening_ports_of_process(struct listening_ports *, pid_t);
/* "TCP port 5002 and UDP port 53 of localhost" */
void listening_ports_print(struct buf *, const struct listening_ports *);

#endif

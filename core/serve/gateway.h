/* gateway.h - the HTTP routes of a served cluster: /, /TYPE and /NODE/TYPE. They can only send client requests. */
#ifndef DLAB_GATEWAY_H
#define DLAB_GATEWAY_H

#include "audience.h"

struct gateway {
	struct served_requests requests;
	struct cluster_client *client; /* owned */
	struct http_server *server;    /* owned */
	struct audience *audience;     /* owned */
	char *local_host;              /* owned: "localhost:PORT" */
	char *forwarded_url;           /* owned, or NULL; see listener.h */
	char *refused_origin;          /* owned, or NULL; of the first web page that was refused */
	int ipv6_listener;             /* owned, or -1 */
	size_t calls;                  /* HTTP requests so far */
};

/* Once the nodes are ready. The listening socket is borrowed. NULL and an error. */
struct gateway *gateway_open(struct live_commands *, int listener, bool is_shared, struct err *);
/* Passes on requests and replies, without waiting. True if it must be called again immediately. */
bool gateway_step(struct gateway *);
/* Answers the pending requests. The run may be over already, and must not go on. The gateway may be NULL. */
void gateway_close(struct gateway *);

#endif

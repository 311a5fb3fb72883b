/* client_traffic.h - puts the traffic of forwarded connections into the trace. A packet that completes a message
 * becomes a CALL or a REPLY, whose body is its label: {"type":"SET","wire_text":"x 7"}. Heavy traffic is sampled. */
#ifndef DLAB_CLIENT_TRAFFIC_H
#define DLAB_CLIENT_TRAFFIC_H

#include "packet_record.h"
#include "play.h"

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

#endif

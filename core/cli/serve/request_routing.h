/* request_routing.h - which node gets a request when the client has not chosen one. */
#ifndef DLAB_REQUEST_ROUTING_H
#define DLAB_REQUEST_ROUTING_H

#include "served_requests.h"

struct request_route {
	int target;       /* a node, ALL_NODES, or ANY_NODE if there is a choice */
	lane_set servers; /* the nodes that serve this type */
	lane_set refused; /* in this round */
	int not_leader;   /* the error code with which the lab's table has a follower refuse it; 0: none */
	bool has_leader;  /* if every node refuses, an election may be in progress */
};

/* `target` is the client's choice. */
struct request_route request_route_of(const struct served_requests *, const json_t *body, int target);
/* Begins a round at the preferred node, or the next one that is up. The result is down only if all servers are. */
int request_route_first(struct request_route *, const struct play *, int preferred);
/* The node that a refusal names as the leader, or LANE_NONE. */
int request_named_leader(const struct play *, struct slice refusal);
/* After a node's refusal: the leader that it names, or else the next node. LANE_NONE at the end of the round. */
int request_route_next(struct request_route *, const struct play *, int node, struct slice refusal);

#endif

/* request_routing.h - which node gets a request when the client has not chosen one. */
#ifndef DLAB_REQUEST_ROUTING_H
#define DLAB_REQUEST_ROUTING_H

#include "served_requests.h"

struct request_route {
	int target;       /* a node, ALL_NODES, or ANY_NODE if there is a choice */
	lane_set servers; /* the nodes that serve this type */
	lane_set refused; /* in this round */
	lane_set waiting; /* have the request, and have not replied yet */
	int not_leader;   /* the error code with which the lab's table has a follower refuse it; 0: none */
	bool has_leader;  /* if every node refuses, an election may be in progress */
	bool may_repeat;  /* the lab declares that it only reads, so it can go elsewhere while its outcome is unknown */
};

/* `target` is the client's choice. If that is only a wish, the node that the request's fields select comes first. */
struct request_route request_route_of(const struct served_requests *, const json_t *body, int target, bool is_wish);
/* Begins a round at the preferred node, or the next one that is up. The result is down only if all servers are.
 * LANE_NONE if they all have the request already. */
int request_route_first(struct request_route *, const struct play *, int preferred);
/* The node that a refusal names as the leader, or LANE_NONE. */
int request_named_leader(const struct play *, struct slice refusal);
/* After a refusal or silence: the leader that the node names, or else the next node. LANE_NONE ends the round. */
int request_route_next(struct request_route *, const struct play *, int node, struct slice refusal);

#endif

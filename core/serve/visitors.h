/* visitors.h - who uses a served cluster: each visitor's node and rate limits. None of this is stored.
 *
 * A browser identifies itself with a random string. Anyone can invent more of those, so a full room takes a seat from
 * the network address that has the most. Addresses have no other limit, because a whole class may share one. */
#ifndef DLAB_VISITORS_H
#define DLAB_VISITORS_H

#include "play.h"

enum { VISITORS_MAX = 120, VISITOR_ID_BYTES = 32, VISITOR_ABSENT_S = 60 };

struct visitor {
	char id[VISITOR_ID_BYTES + 1];
	uint64_t peer;   /* http_peer */
	int node;
	int64_t seen_ns; /* in real time, like the two below; 0: the seat has never been used */
	int64_t requests_ns, refreshes_ns; /* when each allowance is full again */
	int pending;     /* requests; they stay with the seat if it changes hands */
};

/* All zero but for the nodes. */
struct visitors {
	lane_set nodes; /* over which they are spread; not empty */
	struct visitor seat[VISITORS_MAX];
};

/* Finds or seats the visitor; NULL if the room is full. Someone who comes back keeps `former_node`; or LANE_NONE. */
struct visitor *visitors_admit(struct visitors *, const char *id, uint64_t peer, int former_node);
/* Frees every seat. */
void visitors_dismiss(struct visitors *);
int visitors_at(const struct visitors *, int node);
/* Each uses up a part of the visitor's allowance, and is false if none is left. */
bool visitor_may_request(struct visitor *);
bool visitor_may_refresh(struct visitor *);

#endif

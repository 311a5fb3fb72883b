/* cluster_client.h - sends outside requests into a live run, as the lab's own client would. It knows nothing of HTTP.
 *
 * A call is one request to a given node, or as many as it takes to find a node that accepts it. A write is repeated
 * only after a definite refusal, and a declared read also if its node is silent for a second. Each request is recorded
 * like a typed one, so checks, forks and `save` include it.
 *
 * A call borrows a client number for each request. That joins no sessions, because the live checks follow the tokens
 * and contexts inside of requests. A call without a session gets one that no other pending call has. */
#ifndef DLAB_CLUSTER_CLIENT_H
#define DLAB_CLUSTER_CLIENT_H

#include "served_requests.h"

enum { PENDING_CALLS_MAX = 160 }; /* the remaining clients are for typed requests */

/* Borrowed for the callback. */
struct call_result {
	enum op_status status; /* OP_OK; OP_FAILED: it did not take effect; OP_MAYBE: the outcome is unknown */
	int code;              /* of an error */
	struct slice reply;    /* the node's, or else an error from dlab; always a JSON object */
	const char *node;      /* that was asked last; or NULL */
	uint64_t call_seq, return_seq; /* the last request and its reply in the trace; 0: none */
};

typedef void call_ended(void *ctx, const struct call_result *);

struct cluster_client;

/* The requests are borrowed. */
struct cluster_client *cluster_client_new(const struct served_requests *);
/* Ends the pending calls. The run may be over already. */
void cluster_client_free(struct cluster_client *);
/* `node` is a node, ALL_NODES or ANY_NODE. Takes the body. `ended` is called exactly once, perhaps immediately. */
void cluster_client_call(struct cluster_client *, int node, json_t *body, call_ended *ended, void *ctx);
/* The same, but the request goes to the node that stores its key, or next to the leader that a refusal names. */
void cluster_client_call_through(struct cluster_client *, int node, json_t *body, call_ended *ended, void *ctx);
/* Like cluster_client_call_through, for a read that no person has asked for (ORIGIN_REFRESH). */
void cluster_client_refresh(struct cluster_client *, int node, json_t *body, call_ended *ended, void *ctx);
/* Of the call that is using one of the run's clients; or NULL. */
call_ended *cluster_client_callback(const struct cluster_client *, int client);
/* Ends or repeats the calls whose request has ended. */
void cluster_client_step(struct cluster_client *);
int cluster_client_pending(const struct cluster_client *);
/* It has succeeded, or failed because of the data, as when a key is missing. */
bool call_was_executed(const struct call_result *);
/* Appends an error in the form that nodes use. */
void call_error_print(struct buf *, int code, const char *text);

/* --- request_routing.c: which node gets a request when the client has not chosen one --- */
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

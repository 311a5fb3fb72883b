/* audience.h - the people who use a served cluster's page: it admits them, sends their requests, and counts the
 * outcomes for each node. In a shared run, every HTTP client is such a visitor. */
#ifndef DLAB_AUDIENCE_H
#define DLAB_AUDIENCE_H

#include "http_server.h"
#include "page_feeds.h"

/* --- visitors.c: who uses a served cluster: each visitor's node and rate limits. None of this is stored.
 *
 * A browser identifies itself with a random string. Anyone can invent more of those, so a full room takes a seat from
 * the network address that has the most. Addresses have no other limit, because a whole class may share one. */

enum { VISITORS_MAX = 120, VISITOR_ID_BYTES = 32, VISITOR_ABSENT_S = 60 };

struct visitor {
	char id[VISITOR_ID_BYTES + 1];
	uint64_t peer;   /* http_peer */
	int node;
	int64_t seen_ns; /* in real time, like the two below; 0: the seat has never been used */
	int64_t requests_ns, refreshes_ns; /* when each allowance is full again */
	int pending;     /* requests; they stay with the seat if it changes hands */
	int64_t last_tag;       /* the header Dlab-Tag of the last request that has ended; a reload loses its reply */
	uint64_t last_call_seq; /* that request in the trace */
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

/* --- audience.c --- */
struct outcome_counts {
	int64_t second; /* of real time; unused in a total */
	int count[VISITOR_OUTCOMES];
};

struct audience {
	const struct served_requests *requests; /* borrowed */
	struct cluster_client *client;          /* borrowed */
	bool is_shared;
	struct visitors visitors;
	struct page_feeds *feeds; /* owned */
	json_t *violation;        /* owned; {rule, seen, evidence, excuse}, or NULL */
	int run_id;               /* a process ID would repeat in a container */
	int64_t run_ns, moved_ns; /* the run's time, and the real time at which that last changed */
	struct outcome_counts total[NODES_MAX], recent[NODES_MAX][AUDIENCE_RECENT_S];
};

struct audience *audience_new(const struct served_requests *, struct cluster_client *, bool is_shared);
/* After the client has been freed. */
void audience_free(struct audience *);
bool audience_is_paused(const struct audience *);
/* Call it at each step of the run. */
void audience_see_clock(struct audience *);
/* Virtual time has stopped, as when the dashboard is paused or has a menu open. */
bool audience_clock_is_stopped(const struct audience *);
/* The request's sender. NULL if the room is full; the request has then been answered. */
struct visitor *audience_admit(struct audience *, struct http_request *);
/* Sends the body, which is borrowed, within the visitor's limits, and answers the request. A request from the page goes
 * to page_target, and follows a redirect. */
void audience_call(struct audience *, struct http_request *, int node, json_t *body, bool is_from_page);
/* Takes note of the violation in a report of live_report.h, which may be NULL. */
void audience_see_report(struct audience *, const json_t *report);
/* The member "audience" of STORE_SERVING, which the caller owns. NULL if the run is private and no page is open. */
json_t *audience_status(const struct audience *);

/* --- visitor_policy.c: what the visitors of a shared run may send: the lab's data requests, as declared, and
 * short --- */

enum { VISITOR_TEXT_CHARACTERS = 140, VISITOR_REQUEST_BYTES = 1000 };

/* The lab declares it, and not as CALL_PRIVATE. */
bool visitor_may_send(const struct served_requests *, const char *type);
/* For a type that visitors may send. `node` is a node, ALL_NODES or ANY_NODE. 0, or -1 and an error for the visitor. */
[[nodiscard]] int visitor_check_request(const struct served_requests *, int node, json_t *body, struct err *);

#endif

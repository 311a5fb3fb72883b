/* audience.h - the people who use a served cluster's page: it admits them, sends their requests, and counts the
 * outcomes for each node. In a shared run, every HTTP client is such a visitor. */
#ifndef DLAB_AUDIENCE_H
#define DLAB_AUDIENCE_H

#include "http_server.h"
#include "page_feeds.h"
#include "serve_options.h"
#include "visitors.h"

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

#endif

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
	char *forwarded_url;           /* owned, or NULL; see listener.c */
	char *refused_origin;          /* owned, or NULL; of the first web page that was refused */
	int ipv6_listener;             /* owned, or -1 */
	size_t calls;                  /* HTTP requests so far */
};

/* Once the nodes are ready. The listening socket is borrowed. NULL and an error. */
struct gateway *gateway_open(struct live_commands *, int listener, const struct serve_options *, struct err *);
/* Passes on requests and replies, without waiting. True if it must be called again immediately. */
bool gateway_step(struct gateway *);
/* Answers the pending requests. The run may be over already, and must not go on. The gateway may be NULL. */
void gateway_close(struct gateway *);

/* --- page_routes.c: what a browser gets: the page (client_page.html, .css and .js), and below /page/ its data.
 *
 *   /page/lab     the nodes, and the forms, reads and types of page_requests.c
 *   /page/state   the visitor's node, its feeds (page_feeds.h) and any broken rule; with ?all, every node's feeds.
 *                 The header Dlab-Events names the visitor's own requests.
 *
 * The page sends its requests to /page/NODE/TYPE. All of its links are relative, so they keep a shared run's token. */

#define PAGE_PREFIX "/page/"

/* Answers a GET request. False if it is for none of these routes. */
bool page_serve(struct audience *, struct http_request *);

/* --- http_json.c: the gateway's responses: a node's reply with its HTTP status, or an error of dlab's own --- */
enum {
	HTTP_OK = 200, HTTP_REDIRECT = 307,
	HTTP_BAD_REQUEST = 400, HTTP_FORBIDDEN = 403, HTTP_NOT_FOUND = 404, HTTP_WRONG_METHOD = 405,
	HTTP_CONFLICT = 409, HTTP_TOO_LARGE = 413, HTTP_TOO_MANY = 429, HTTP_UNAVAILABLE = 503, HTTP_OUTCOME_UNKNOWN = 504
};

/* `json` must be valid. Characters that would harm a terminal are escaped. `headers` is as for http_respond. */
void http_respond_json(struct http_request *, int status, struct slice json, const char *const *headers);
/* The body has the same form as a node's error. */
void http_refuse(struct http_request *, int status, const char *fmt, ...) PRINTF_LIKE(3, 4);
/* A call_ended whose context is an http_request. */
void http_respond_with_result(void *request, const struct call_result *);

#endif

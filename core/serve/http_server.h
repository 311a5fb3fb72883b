/* http_server.h - an HTTP server inside the caller's event loop, on libmicrohttpd. It knows nothing about clusters. */
#ifndef DLAB_HTTP_SERVER_H
#define DLAB_HTTP_SERVER_H

#include "serve_options.h"
#include "served_requests.h"

enum {
	HTTP_BODY_BYTES = 100000, /* a form needs up to three bytes for each byte of a request */
	HTTP_CONNECTIONS = 2000,  /* a further one replaces the connection that has been idle for longest */
	HTTP_IDLE_S = 60
};

/* Valid until it has been answered, even if the client has left. */
struct http_request {
	const char *method, *path;
	const char *host;         /* with its port; or NULL */
	struct slice query, body; /* as sent; the query without its "?" */
	bool is_too_large;        /* the body is incomplete */
	/* The handler may set these, for the response's headers. */
	const char *allowed_origin;  /* of a web page that may read the response (CORS) */
	const char *allowed_methods; /* "GET, HEAD, POST" */
};

/* It must answer each request exactly once, immediately or later. */
typedef void http_handler(void *ctx, struct http_request *);

struct http_server;

/* The listening sockets are borrowed, and the second may be -1. Call libmicrohttpd_load first. NULL and an error. */
struct http_server *http_server_open(int listener, int second_listener, http_handler *, void *ctx, struct err *);
/* Reads, calls the handler and writes, without waiting. True if it must be called again immediately. */
bool http_server_step(struct http_server *);
/* Readable when there is work for http_server_step. */
int http_server_fd(const struct http_server *);
/* Every request must have been answered. */
void http_server_close(struct http_server *);

/* NULL if the request does not have it. */
const char *http_header(const struct http_request *, const char *name);
/* It comes from a browser's address bar or from a link. */
bool http_wants_html(const struct http_request *);
/* A number that is the same for all requests from one network address. */
uint64_t http_peer(const struct http_request *);
/* Copies everything. `headers` has names and values in turn and ends with NULL; it may be NULL. */
void http_respond(struct http_request *, int status, const char *content_type, struct slice body,
	const char *const *headers);

/* --- listener.c: the port of a served run.
 *
 * With --watch, the run is a child of the dashboard, and each undo or fork replaces that child. The dashboard therefore
 * keeps the socket, and its runs take turns with it, so the port never changes or refuses a connection. */

/* In the dashboard, before it starts a served run: creates the socket that its runs will bind. */
void listener_share_with_children(const char *address_or_null);
/* Frees the port. It does nothing if there is no such socket. */
void listener_stop_sharing(void);
/* This process is a run of a dashboard. */
bool listener_is_inherited(void);
/* A listening socket that does not block, which the caller owns; or -1 and an error. */
[[nodiscard]] int listener_open(const struct serve_options *, struct err *);
/* The same for an additional port, which is never shared with the dashboard or with other machines. */
[[nodiscard]] int listener_open_loopback(int port, struct err *);
/* The same port on ::1, which some clients take for localhost. It belongs to this run. -1 if the machine has no such
 * address, or if the port is in use, which it prints. */
int listener_open_ipv6(int port);
/* The same for an IP address that the user has chosen. -1: errno says why. */
int listener_open_at(const char *address, int port);
int listener_port(int listener);
/* Where a browser outside the course container or the codespace finds this port. NULL if the port is not forwarded, or
 * dlab runs elsewhere. The caller frees it. */
char *listener_forwarded_url(int port);

/* --- request_body.c: turns the query and the body of an HTTP request into a message for a node --- */
/* The body is a JSON object or a form. The caller owns the result, which has the type and fits the lab's table.
 * NULL and an error for the client. */
json_t *request_body_read(const struct served_requests *, const char *type, const struct http_request *, struct err *);

#endif

/* http_server.h - an HTTP server inside the caller's event loop, on libmicrohttpd. It knows nothing about clusters. */
#ifndef DLAB_HTTP_SERVER_H
#define DLAB_HTTP_SERVER_H

#include "base.h"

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

#endif

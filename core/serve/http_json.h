/* http_json.h - the gateway's responses: a node's reply with its HTTP status, or an error of dlab's own. */
#ifndef DLAB_HTTP_JSON_H
#define DLAB_HTTP_JSON_H

#include "cluster_client.h"
#include "http_server.h"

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

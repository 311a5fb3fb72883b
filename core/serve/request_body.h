/* request_body.h - turns the query and the body of an HTTP request into a message for a node. */
#ifndef DLAB_REQUEST_BODY_H
#define DLAB_REQUEST_BODY_H

#include "http_server.h"
#include "served_requests.h"

/* The body is a JSON object or a form. The caller owns the result, which has the type and fits the lab's table.
 * NULL and an error for the client. */
json_t *request_body_read(const struct served_requests *, const char *type, const struct http_request *, struct err *);

#endif

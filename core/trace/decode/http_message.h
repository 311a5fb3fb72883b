/* http_message.h - the label of a request or response in HTTP/1 or HTTP/2, whose body may come in pieces.
 *
 * A title is "PUT /x" or "200 OK for /x". A successful response puts its text first, as in `term=2 (200 OK for /vote)`,
 * because a narrow view has room for little else.
 *
 * A message is reported when its body ends. A stream may never end, though, so a body that outlasts its packet is also
 * shown on the way: its beginning as a part, and each later piece as a chunk. */
#ifndef DLAB_HTTP_MESSAGE_H
#define DLAB_HTTP_MESSAGE_H

#include "framing.h"

/* All zero: empty. */
struct http_body {
	struct assembly bytes;
	bool is_deferred; /* it is unlikely to be a stream, so its first packet is not shown */
	bool has_grown;   /* in this packet */
	bool is_shown;
};

void http_body_add(struct http_body *, struct unit piece, struct decoded *);
void http_body_end_packet(struct http_body *, const char *title, struct decoded *);
/* The capture has missed its continuation. This and the next function clear the body. */
void http_body_lose(struct http_body *, const char *title, struct decoded *);
void http_body_report(struct http_body *, const char *name, const char *title, struct decoded *);
void http_body_clear(struct http_body *);

void http_print_label(struct buf *, const char *title, struct unit body);
/* The method that an XML-RPC call names; or empty. */
struct slice http_xml_rpc_method(struct slice body);

#endif

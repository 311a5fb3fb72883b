/* visitor_policy.h - what the visitors of a shared run may send: the lab's data requests, as declared, and short. */
#ifndef DLAB_VISITOR_POLICY_H
#define DLAB_VISITOR_POLICY_H

#include "served_requests.h"

enum { VISITOR_TEXT_CHARACTERS = 140, VISITOR_REQUEST_BYTES = 1000 };

/* The lab declares it, and not as CALL_PRIVATE. */
bool visitor_may_send(const struct served_requests *, const char *type);
/* For a type that visitors may send. `node` is a node, ALL_NODES or ANY_NODE. 0, or -1 and an error for the visitor. */
int visitor_check_request(const struct served_requests *, int node, json_t *body, struct err *);

#endif

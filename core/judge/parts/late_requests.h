/* late_requests.h - a request to a service that takes effect long after its sender has stopped waiting for it.
 *
 * The node's requests of one type are held, retries included, and later arrive in order. Its other requests pass, so a
 * read still shows the old value. A node must conclude nothing from that read, or from its timeout. */
#ifndef DLAB_LATE_REQUESTS_H
#define DLAB_LATE_REQUESTS_H

#include "judge/lab/lab.h"

enum { LATE_REQUEST_MS = 7000 }; /* a hold that outlasts the usual timeouts */

struct late_requests {
	struct fault fault;
	uint64_t since; /* the place in the trace at which the hold began */
};

/* `type` is a request that changes the service, such as "cas". play_heal ends the hold too. */
struct late_requests late_requests_hold(struct play *, int node, const char *service, const char *type);
/* Runs until the node has sent such a request. False if it has not within the limit. */
bool late_requests_await(struct play *, struct late_requests, int64_t limit_ms);
/* Delivers the requests, and returns when the service has handled them. */
void late_requests_release(struct play *, struct late_requests);

#endif

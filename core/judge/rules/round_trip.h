/* round_trip.h - whether a node consulted another before it replied to a client, in any message format. */
#ifndef DLAB_ROUND_TRIP_H
#define DLAB_ROUND_TRIP_H

#include "judge/play/kit.h"

/* Between the request and its reply, a chain of messages may have led from the request's node to `node` and back.
 * The operation must have a reply. True wherever the order of the trace is not exact. */
bool may_have_consulted(struct play *, const struct op *, int node);

#endif

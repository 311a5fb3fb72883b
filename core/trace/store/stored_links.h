/* stored_links.h - links replies to requests for a reader that pages through a run file instead of loading its trace.
 *
 * It applies the trace's own rules (exchanges.h), and gives events the `request` that the trace would. */
#ifndef DLAB_STORED_LINKS_H
#define DLAB_STORED_LINKS_H

#include "trace/exchanges.h"
#include "store.h"

/* All zero: it has seen no event. */
struct stored_links {
	struct exchanges exchanges;
	uint64_t seen; /* the events up to this one are linked */
};

void stored_links_done(struct stored_links *);
/* Sets the event's `request`. It stays 0 unless all earlier events were passed here before. */
void stored_links_set(struct stored_links *, struct store_run *, struct event *);
/* As trace_is_request, for an event that was passed to stored_links_set. */
bool stored_links_is_request(const struct stored_links *, const struct event *);

#endif

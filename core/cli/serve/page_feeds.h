/* page_feeds.h - what each node currently returns. One read a second serves all of a node's viewers, and a node without
 * viewers gets none. These are ordinary requests, so the live checks judge them too. */
#ifndef DLAB_PAGE_FEEDS_H
#define DLAB_PAGE_FEEDS_H

#include "cluster_client.h"

enum { FEEDS_PENDING_MAX = 40 };

struct page_feeds;

/* Both are borrowed. Free the client first, because that ends the pending reads. */
struct page_feeds *page_feeds_new(const struct served_requests *, struct cluster_client *);
void page_feeds_free(struct page_feeds *);
/* Sends the reads that are due. */
void page_feeds_step(struct page_feeds *);
/* Someone looks at this node. Returns [{request, reply, omitted, from, age_ms, error, waiting_ms}], which the caller
 * owns. `reply` is the last answer, and `error` is there if a later read has failed. */
json_t *page_feeds_view(struct page_feeds *, int node);
/* The node whose viewers were shown the recent read with this event, or LANE_NONE. */
int page_feeds_node_of(const struct page_feeds *, uint64_t seq);
/* The run's client is waiting for such a read. */
bool page_feeds_use_client(const struct page_feeds *, int client);

#endif

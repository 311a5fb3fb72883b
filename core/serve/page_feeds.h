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
/* Someone looks at this node. Returns [{request, reply, omitted, from, events, age_ms, error, waiting_ms, places}],
 * which the caller owns. `reply` is the last answer, and `error` is there if a later read has failed. `waiting_ms` is
 * in the run's time, which may be paused.
 *
 * `posts` has the events of the viewer's own requests, separated by spaces; or NULL. For those that add to the feed's
 * list, `places` has the index in the whole list, or -1 if the item is not there (page_posts.h). */
json_t *page_feeds_view(struct page_feeds *, int node, const char *posts);
/* The run's client is waiting for such a read. */
bool page_feeds_use_client(const struct page_feeds *, int client);

#endif

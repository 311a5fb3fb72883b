/* page_posts.h - finds the item that a request has added to a list, such as a visitor's message in a chat.
 *
 * Equal items look alike, so their text does not say whose they are. The trace does: it has every request that carried
 * the text, and the order in which nodes acknowledged them, even after the client had given up. */
#ifndef DLAB_PAGE_POSTS_H
#define DLAB_PAGE_POSTS_H

#include "lab_page.h"
#include "served_requests.h"

enum { POST_IS_ABSENT = -1, POST_IS_UNCERTAIN = -2 };

struct page_posts {
	const struct play *play;             /* borrowed */
	const struct page_request *declared; /* the lab's request with `appends_to`; NULL if it has none */
	struct post *post;                   /* owned; in the order in which they were sent */
	size_t count, capacity;
	uint64_t scanned;                    /* the last event that has been looked at */
};

/* What a node has returned to the read `appends_to`. */
struct posted_list {
	const json_t *items; /* borrowed */
	int node;
	uint64_t reply_seq;
};

void page_posts_init(struct page_posts *, const struct served_requests *);
void page_posts_done(struct page_posts *);
/* The index of the item that the request with this event has added, POST_IS_ABSENT or POST_IS_UNCERTAIN. */
int64_t page_posts_find(struct page_posts *, uint64_t call_seq, const struct posted_list *);

#endif

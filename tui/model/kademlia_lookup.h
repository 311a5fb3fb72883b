/* kademlia_lookup.h - follows the Kademlia lookup for a client's request, from the messages alone.
 *
 * A node's ID is the `id` of its `join` request. A `lookup`, `put` or `get` starts a lookup. The node's requests with
 * the same `target` are its queries, and the `contacts` in their replies are what it learns. One lookup is followed at
 * a time. */
#ifndef DLAB_KADEMLIA_LOOKUP_H
#define DLAB_KADEMLIA_LOOKUP_H

#include "source.h"

enum contact_state { CONTACT_UNUSED, CONTACT_LEARNED, CONTACT_ASKED, CONTACT_REPLIED, CONTACT_FOUND, CONTACT_STORE };

struct lookup_contact {
	int32_t id;      /* -1: it has not joined */
	uint32_t query;  /* the seq of the first query that it was sent */
	uint8_t state;   /* enum contact_state */
	int8_t via;      /* the node whose reply named it before it was asked; -1: none */
};

struct kademlia_lookup {
	int origin;      /* the node that does the lookup; -1: there has been none */
	int client;
	int32_t target;
	int64_t began_ns;
	bool finished;   /* the client has its reply */
	struct lookup_contact contact[NODES_MAX];
};

void kademlia_lookup_init(struct kademlia_lookup *);
/* The next event, in order. */
void kademlia_lookup_apply(struct kademlia_lookup *, struct source *, const struct event *);

#endif

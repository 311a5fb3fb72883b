/* shares.h - what is spread over nodes: who keeps which key, how evenly, and how much has moved.
 *
 * Nodes say what they keep, in lists. That is a claim: shares_prove cuts every node off, and asks it for keys of its
 * list. Who keeps them can answer, and nobody else. */
#ifndef DLAB_SHARES_H
#define DLAB_SHARES_H

#include "judge/play/kit.h"

#define PROPERTY_SINGLE_OWNERSHIP "single ownership"
/* The same, if a node that had the key has crashed; or if the key vanished in an acknowledged join or leave. */
#define PROPERTY_CRASH_SAFETY "crash safety"
#define PROPERTY_COMPLETED_CHANGES "completed changes"

struct share {
	const char *key;      /* in the run's arena */
	int node;
};

struct shares {
	struct share *item;   /* by key */
	size_t n;
	size_t kept[NODES_MAX];      /* how many each node has */
	const struct op *list[NODES_MAX]; /* its answer */
};

/* Asks every node: `ask` is the type of the request, `list` the key of the answer, a list of texts. */
const struct shares *shares_look(struct play *, const char *ask, const char *list);
/* The same of answers that are there: one for each node. */
const struct shares *shares_read(struct play *, const struct op *const *answered, const char *list);
/* The node that keeps a key; -1: none does. */
int shares_keeper(const struct shares *, const char *key);

/* The message has this key anywhere in its body. Only for explanations. */
bool message_names_key(struct play *, const struct event *, const char *key);

/* Each of these keys is kept by one node, which belongs to `members`; and nobody keeps anything else. */
void need_shares(struct play *, const struct shares *, const char *const *keys, size_t n, lane_set members);
/* The largest share is at most so many times the mean of the members' shares; most 0: it only informs. */
void need_balance(struct play *, const struct shares *, lane_set members, double most);
/* At most so many percent of the keys have another node than before; most 0: it only informs. */
void need_few_moves(struct play *, const struct shares *before, const struct shares *after, double most);
/* Everybody is cut off. A node answers for keys of its list by itself, and not for those of others. `ask` writes the
 * request for a key. */
void need_proof(struct play *, const struct shares *, const char *(*ask)(struct play *, const char *key));

#endif

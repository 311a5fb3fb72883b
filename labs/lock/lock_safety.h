/* lock_safety.h - the safety properties of the lock lab, checked on the replies to znodes, held, enqueue and write.
 *
 * One operation counts as earlier than another only if its reply came before the other's request. No property depends
 * on a duration, so they hold on every fabric and under every fault. */
#ifndef DLAB_LOCK_SAFETY_H
#define DLAB_LOCK_SAFETY_H

#include "kit.h"

enum { LOCK_SERVER = 0, NO_TOKEN = -1 };
enum { USUAL_LOCKS = 3, LOCKS = USUAL_LOCKS + 70 }; /* only one script uses more than the first three */
extern const char *const LOCK_NAMES[LOCKS];

struct znode {
	int lock, owner;
	int64_t token;
};

struct znode_list {
	struct znode *at; /* in the run's arena; in token order */
	size_t n;
};

/* The reply to `znodes`; empty if there is none. A malformed entry fails the test. */
struct znode_list lock_znodes(struct play *, const struct op *);
/* NULL if the list has no such znode. */
const struct znode *lock_find(struct znode_list, int lock, int64_t token);
/* The token in a reply to `held`, or NO_TOKEN. */
int64_t lock_held_token(struct play *, const struct op *, int lock);

/* Checks the history so far. op->key is the lock of a request; for write, op->value is the token. */
void need_lock_safety(struct play *);

#endif

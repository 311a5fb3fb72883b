/* cache_rules.h - checks a cache against the store behind it.
 *
 * The store is the service lin-kv. The trace shows each request that it executes, so the order of a key's values is
 * known, and needs no search. The lab writes each value once, and sets op->key and, in a put, op->value. */
#ifndef DLAB_CACHE_RULES_H
#define DLAB_CACHE_RULES_H

#include "lab.h"

/* The lesson's rules. */
enum {
	RULE_DURABILITY = 1, RULE_VALIDITY = 2, RULE_FRESHNESS = 3, RULE_STATELESS = 4, RULE_CACHING = 5,
	RULE_NEGATIVE_CACHING = 6, RULE_REPLIES = 7, RULE_MEMORY_ONLY = 8, RULE_OVERLAPPING_PUTS = 10,
	RULE_NO_STALE_FILLS = 11, RULE_NO_STAMPEDE = 13, RULE_LEASE_EXPIRY = 14, RULE_BOUNDED_STALENESS = 16,
	RULE_AVAILABILITY = 17, RULE_GUTTER = 18, RULE_RESTARTS = 19, RULE_MALFORMED = 20, RULE_RECOVERY = 21,
};

enum { WEB_SERVERS = 2 }; /* the first nodes; the others are cache servers */

int store_lane(const struct play *);
/* How many reads the store has executed so far. */
size_t store_reads(struct play *);
/* The event that sent the next read after that many; or 0. */
uint64_t store_read_after(struct play *, size_t reads);
/* The store has each put before it is acknowledged. A get returns a value from the store, and none that a put had
 * replaced which was acknowledged more than stale_ms before the get was sent. Web servers keep no values. */
void need_fresh_gets(struct play *, int64_t stale_ms);
/* Each write of a key that clients use comes from a valid put. */
void need_only_valid_writes(struct play *);

/* "n1 returned 5 for key 0 at 0.120 s" */
const char *cache_say_get(struct play *, const struct op *);

#endif

/* kademlia_overlay.h - what the grader of the lab kademlia knows about the network, and its checks.
 *
 * Kademlia's guarantees are probabilistic: routing tables are incomplete, so a correct lookup can miss a close node.
 * Each single lookup is therefore judged only on what its messages told it, and accuracy is judged over many. */
#ifndef DLAB_KADEMLIA_OVERLAY_H
#define DLAB_KADEMLIA_OVERLAY_H

#include "claims.h"
#include "kit.h"
#include "live_check.h"
#include "need_field.h"
#include "phase.h"
#include "query.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_REPLIES = 1, RULE_VALID_CONTACTS = 2, RULE_FIRST_CONTACTS = 3, RULE_BUCKET_SIZE = 4,
	RULE_OLD_CONTACTS_STAY = 5, RULE_EVICTION = 6, RULE_OVERLAY_ROUTING = 7, RULE_SORTED_RESULT = 9,
	RULE_LIVE_RESULT = 10, RULE_CLOSEST_CANDIDATES = 11, RULE_ACCURACY = 12, RULE_CLOSEST_CONTACTS = 13,
	RULE_REPLICATION = 15, RULE_PLACEMENT = 16, RULE_VALIDITY = 17, RULE_RETRIEVAL = 18, RULE_MALFORMED = 19,
	RULE_DURABILITY = 21, RULE_HANDOVER = 22, RULE_NO_SERVICE_WITHOUT_ID = 23,
};

enum { KAD_BITS = 16, KAD_IDS = 1 << KAD_BITS, KAD_K = 4, KAD_MAX_KEYS = 512, KAD_GET_ATTEMPTS = 3 };

/* What the grader knows of one node's routing table. */
struct table {
	const struct op *inspect;  /* the latest; or NULL */
	lane_set kept;             /* the members that it listed */
	lane_set named;            /* the nodes that this one can have learned of while it joined */
	uint64_t heard[NODES_MAX]; /* the first find_node or find_node_ok from each node; 0: none */
};

struct overlay {
	int id[NODES_MAX];
	lane_set members;      /* up, and joined since they last started */
	lane_set ever_joined;  /* including those that are joining now */
	lane_set crashed;      /* at any time */
	uint64_t changed;      /* the last crash or the end of the last join; UINT64_MAX during a join */
	struct table *table;   /* by node; in the run's arena */
	int key[KAD_MAX_KEYS]; /* of the acknowledged puts */
	int keys_n;
	uint64_t inspected[NODES_MAX]; /* each node's latest inspect_ok */
	int bulk_keys;         /* how many of them kad_need_bulk_puts has put */
	bool forbids_naming_asker; /* in find_node_ok */
};

/* --- the network (kademlia_overlay.c) --- */
/* The run's overlay. The first call draws distinct IDs. */
struct overlay *kad_overlay(struct play *);
/* The node closest to the target, in a set that is not empty. */
int kad_closest(struct play *, lane_set nodes, int target);
/* How many nodes of the set are closer to the target than that one. */
int kad_count_closer(struct play *, lane_set nodes, int than, int target);
int kad_bucket_of(int distance);
/* A random key or target. Some are the least or the greatest, or a node's ID. */
int kad_draw_key(struct play *, struct rng *);
/* "n3 (ID 4660)" */
const char *kad_say_node(struct play *, int node);
struct finding_subject kad_node_subject(struct play *, int node);
/* Its origin is the key's first put, if any. */
struct finding_subject kad_key_subject(struct play *, int key);
/* A claim about a key: "left 2 copies". */
const char *kad_say_copies(struct play *, lane_set holders);
/* Waits for a successful reply with the right fields. */
const struct op *kad_ask(struct play *, int node, const char *body);
/* The contacts in a reply to `inspect`. They must have their true IDs and fit into k-buckets. */
lane_set kad_check_table(struct play *, const struct op *inspect);

/* --- messages (kademlia_messages.c) --- */
/* The lab's `watch`. */
void kad_watch(struct play *, const struct event *);
/* A message of `from` that the node has certainly handled arrived at that place. */
void kad_note_heard(struct play *, int node, int from, uint64_t seq);
/* Compares the contacts in a reply to `inspect` with earlier ones, and with the senders that the node has heard. */
void kad_track_table(struct play *, const struct op *inspect, lane_set contacts);

/* --- lookups (kademlia_lookup.c) --- */
struct lookup_summary {
	int first; /* the closest node that it returned */
	int queries, hops;
};
/* The nodes that a lookup has returned, which must be sorted by distance. */
lane_set kad_read_result(struct play *, const struct op *, int target, int *farthest);
/* Checks a successful `lookup` that has just ended. */
struct lookup_summary kad_check_lookup(struct play *, const struct op *);
/* One of the k closest live nodes that the lookup of a `put` has learned of, if it is no holder; otherwise -1. */
int kad_skipped_candidate(struct play *, const struct op *put, lane_set holders);
/* Runs lookups of random targets from random members, and checks their accuracy and cost. */
void kad_need_lookups(struct play *, int count);

/* --- values (kademlia_values.c) --- */
/* A key always has the same value, so that a repeated put is no conflict. */
int64_t kad_value_of(const struct play *, int key);
/* The index of an acknowledged key in the overlay's `key`; or -1. */
int kad_key_index(const struct overlay *, int64_t key);
/* Records an acknowledged put, and checks that a get returns only what was put. */
void kad_check_access(struct play *, const struct op *);
/* The get has returned a value that was not put. */
[[noreturn]] void kad_fail_get(struct play *, const struct op *, bool was_put, int64_t value);
#define kad_fail_get(p, ...) kad_fail_get(CHECK_HERE(p), __VA_ARGS__)
/* Asks all members. holders[i] gets those that store key[i]. A key without holders fails the test. */
void kad_find_holders(struct play *, lane_set holders[KAD_MAX_KEYS]);
/* Puts the key through this node, and waits for the acknowledgement. */
const struct op *kad_put(struct play *, int node, int key);
/* Puts random keys, and checks where they are stored. */
void kad_need_puts(struct play *, int count);
/* Puts the first key again, through one of its holders, and checks that it has k copies. Then the same for another
 * key that has lost a holder, through the node that first put it. */
void kad_need_second_put(struct play *);
/* A node puts a key, one holder crashes, and the node immediately puts it again. */
void kad_need_quick_second_put(struct play *);
/* n1 rejects a put and a join that each have one valid field. Neither may change anything. */
void kad_need_rejections_harmless(struct play *);
/* Crashes a member for good. */
void kad_crash(struct play *, int node);
/* Every member fails to get a key. Then it is put, and must be found. */
void kad_need_get_after_miss(struct play *);
/* Puts the key, and reads it through the members that have no holder among their contacts. */
void kad_need_distant_get(struct play *, int key);
/* Whether one of the readers finds an acknowledged key. */
bool kad_is_found_through(struct play *, int key, lane_set readers);
/* Every member gets the first key, and may fail to find it. */
void kad_get_everywhere(struct play *);
/* Each key can be read through one of three random members, and an unused key cannot. */
void kad_need_gets(struct play *);

/* --- many requests at once (kademlia_bursts.c). On sim only, because in real time they would cause timeouts --- */
/* One member runs lookups of `count` targets concurrently, and then of the same targets again. */
void kad_need_concurrent_lookups(struct play *, int count);
/* One member puts `count` keys next to the first key, many at a time, and reads earlier ones meanwhile. */
void kad_need_bulk_puts(struct play *, int count);

/* --- typed requests (kademlia_live.c) --- */
extern const struct live_check kad_live_checks[];

#endif

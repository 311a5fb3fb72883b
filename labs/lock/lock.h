/* lock.h - what the files of the lock lab share. */
#ifndef DLAB_LOCK_H
#define DLAB_LOCK_H

#include "claims.h"
#include "kit.h"
#include "phase.h"
#include "query.h"

/* --- lock_safety.c: the safety properties of the lock lab, checked on the replies to znodes, held, enqueue and write.
 *
 * One operation counts as earlier than another only if its reply came before the other's request. No property depends
 * on a duration, so they hold on every fabric and under every fault. */

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_ENQUEUE = 1, RULE_ONE_ZNODE = 2, RULE_INCREASING_TOKENS = 3, RULE_RELEASE = 4, RULE_REPLIES = 5,
	RULE_VALIDATION = 6, RULE_EXPIRY = 7, RULE_LIVE_SESSIONS = 8, RULE_NEW_SESSIONS = 9, RULE_EARLY_REQUESTS = 10,
	RULE_MUTUAL_EXCLUSION = 12,
	RULE_NEEDS_ZNODE = 13, RULE_LOCAL_ANSWERS = 14, RULE_PROGRESS = 15, RULE_HANDOVER = 16, RULE_NO_HERD = 17,
	RULE_NO_ORPHANS = 20, RULE_SAFE_LEASES = 22, RULE_CLOCK_TOLERANCE = 23, RULE_FENCING = 25,
	RULE_HOLDER_WRITES = 26, RULE_DURABILITY = 27, RULE_SURVIVING_LOCKS = 28, RULE_OLD_REPLIES = 29
};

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

/* A znode as the subject of a finding. */
struct finding_subject lock_subject(struct play *, const struct znode *);
/* Checks the history so far. op->key is the lock of a request; for write, op->value is the token. */
void need_lock_safety(struct play *);

/* A live check's `request` and `ended`. A reply from a node that has another role is ignored. */
void lock_live_request(struct play *, struct op *);
void lock_live_ended(struct play *, struct op *);

/* --- lock_clients.c: the clients of the lock lab: single requests, a monitor, a random workload and liveness checks.
 *
 * Every check here reports a safety violation first, if the history has one, because that is nearer to the cause. */

enum { LOCK_PROGRESS_MS = 3000 }; /* the lesson's bound on expiry and on handing over a lock */
enum { LOCK_LEASE_MS = 1000 };

/* In play_data. */
struct lock_run {
	struct monitor *monitor;
	struct znode znode; /* the one that a phase leaves for the next */
};

/* Sends an enqueue or a release, and does not wait. */
struct op *lock_send(struct play *, const char *type, int node, int lock);
/* The same, from a client that waits so long. */
struct op *lock_send_patiently(struct play *, const char *type, int node, int lock, int64_t timeout_ms);
/* Waits for its reply, and fails the test without one. The token is that of an enqueue_ok. */
struct znode lock_await(struct play *, struct op *);

/* Each of these waits for its reply, and fails the test without one. */
struct znode lock_enqueue(struct play *, int node, int lock);
void lock_release(struct play *, const struct znode *);
void lock_write(struct play *, const struct znode *); /* error 22 is a reply */
const struct op *lock_list(struct play *);
bool lock_is_held(struct play *, const struct znode *);

/* From now on, n1 is asked for its znodes and the other nodes for their locks, each once in period_ms. */
void lock_monitor(struct play *, int64_t period_ms);
void lock_monitor_stop(struct play *);
/* The node answers `held`, although it is cut off. */
void need_held_answered(struct play *, int node);

/* Fails a test on a property that depends on time. */
[[noreturn]] void lock_fail_liveness(struct play *, struct finding);
#define lock_fail_liveness(p, ...) lock_fail_liveness(CHECK_HERE(p), __VA_ARGS__)
/* In these checks, `rule` is the lesson's rule that a failure breaks.
 * The znode is there now. In real time a busy machine can expire a session, so its absence gives no verdict. */
void need_znode(struct play *, const struct znode *, int rule, const char *hint);
/* The same for several znodes, with one request. */
void need_znodes(struct play *, const struct znode *, size_t n, int rule, const char *hint);
/* The znode is gone within so many ms. */
void need_znode_deleted(struct play *, const struct znode *, int64_t ms, int rule, const char *hint);
/* Its owner holds the lock within LOCK_PROGRESS_MS. */
void need_lock_held(struct play *, const struct znode *, int rule, const char *hint);

/* A part's `next`, without and with writes. */
void lock_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void lock_next_with_writes(struct play *, struct op *, struct rng *, struct buf *body, void *);
/* A part's `judge`: safety; then every queue drains, and every node can take a lock again. */
void lock_judge(struct play *);
/* A phase after lock_judge: idle nodes keep their znodes. */
void lock_stay_idle(struct play *);

/* --- lock_limits.c: phases that exceed a fixed capacity or a time limit in a node. They need four nodes and empty
 * queues for their locks, and EXACT_TIME --- */

enum { LOCK_OUTAGE_MS = 65000 };

/* Two nodes queue for 70 locks at once. Each writes under all of them, and the server restarts. */
void lock_use_many(struct play *);
/* For a minute, n2 is cut off, while n3 holds the lock and n4 waits. The previous phase has left a znode of that
 * lock whose token is fenced off. */
void lock_wait_long(struct play *);

/* --- lock_saves.c: crashes the server at each step of saving the token of a `write` --- */
/* A test's last phase: need_lock_safety does not know the tokens that it uses. */
void lock_interrupt_saves(struct play *);

#endif

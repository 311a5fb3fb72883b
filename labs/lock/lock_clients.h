/* lock_clients.h - the clients of the lock lab: single requests, a monitor, a random workload and liveness checks.
 *
 * Every check here reports a safety violation first, if the history has one, because that is nearer to the cause. */
#ifndef DLAB_LOCK_CLIENTS_H
#define DLAB_LOCK_CLIENTS_H

#include "lock_safety.h"
#include "phase.h"
#include "query.h"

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
_Noreturn void lock_fail_liveness(struct play *, struct finding);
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

#endif

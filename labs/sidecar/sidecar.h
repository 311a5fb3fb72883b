/* sidecar.h - the lesson's settings, the control plane's configurations, and the rules that every run is checked
 * against. In a call's op, `value` says whether it is idempotent. */
#ifndef DLAB_SIDECAR_H
#define DLAB_SIDECAR_H

#include "claims.h"
#include "parts/proxy.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_FORWARDING = 1, RULE_DISCOVERY = 4, RULE_NO_HOSTS = 5, RULE_ROUND_ROBIN = 6, RULE_WEIGHTED = 8,
	RULE_LEAST_CONNECTIONS = 9, RULE_RING_HASH = 10, RULE_SPREAD_OF_KEYS = 11, RULE_ONE_RETRY = 13,
	RULE_AT_MOST_ONCE = 14, RULE_HONEST_ERRORS = 15, RULE_EJECTION = 16, RULE_HALF_IN_USE = 17,
	RULE_TRAFFIC_SPLIT = 19, RULE_NO_RETRY_ON_CANARY = 20, RULE_CANARY_STAYS = 21, RULE_MALFORMED = 22,
};

enum { MAX_ATTEMPTS = 2, ATTEMPT_MS = 500, EJECT_AFTER = 3, EJECT_MS = 1000, HOSTS = 4, MARGIN_MS = 100 };
/* The lesson's parts, in order. */
enum lesson_part { PART_DISCOVER, PART_BALANCE, PART_RETRY, PART_EJECT, PART_CANARY };

enum policy { ROUND_ROBIN, WEIGHTED, LEAST_CONN, RING_HASH, POLICIES };

struct config {
	int64_t epoch;           /* 0: a new one */
	enum policy policy;
	int weights[HOSTS + 1];  /* by node; 0: not listed */
	int canary, percent;     /* canary 0: none */
	bool is_reversed;        /* the order of the hosts in the message */
	const struct op *op;
	const struct config *earlier;
};

/* Checks each attempt's host, duration and outcome. `latest` is the last configuration that was sent. A test demands
 * the mechanisms of its own part and of the earlier ones. Needs exact steps, and does nothing without them. */
void need_sidecar_rules(struct play *, const struct config *latest);

/* --- sidecar_attempts.c: the attempts of a finished run, and what they imply about n1's hidden state.
 *
 * The lesson leaves open whether the count of failures restarts after an ejection, whether a late reply counts, and
 * what n1 remembers of a host after an update. So the functions say what must or may be true of every correct
 * sidecar. Everything is in the run's arena. */

#define MS(n) ((int64_t)(n) * NS_PER_MS)

enum { EARLIEST_TIMEOUT_MS = ATTEMPT_MS - 50 };

struct attempt {
	const struct op *op;
	const struct config *config;   /* in force when it was sent; NULL for a first attempt that an update overtook */
	const struct attempt *first;   /* of a retry; otherwise NULL */
	const struct event *sent;
	const struct event *reply;     /* however late; or NULL */
	const struct event *next;      /* the retry or the reply to the client that ended it; or NULL */
	int host;
	int64_t chosen_ns;             /* n1 chose the host between this time and the sending */
	bool got_work_ok;
	int64_t suspect_until_ns;      /* its failure may keep the host ejected until then; 0: it cannot */
};

struct attempts {
	struct play *p;
	const struct config *latest;
	struct attempt *all;           /* in the order of the trace */
	size_t n;
};

void attempts_read(struct attempts *, struct play *, const struct config *latest);

lane_set listed_in(const struct config *);
/* The hosts that all configurations list, or that any does, of those in force between two places of the trace. */
lane_set always_listed(const struct attempts *, uint64_t from, uint64_t to);
lane_set ever_listed(const struct attempts *, uint64_t from, uint64_t to);

/* Its reply came before n1 could have given up. */
bool is_answered_in_time(const struct attempt *);
/* n1 cannot have known its outcome before this time, and must have known it by that one. */
int64_t earliest_end_ns(const struct attempt *);
int64_t latest_end_ns(const struct attempt *);

/* The hosts that may have been ejected at some moment between these times. */
lane_set possibly_ejected(const struct attempts *, int64_t from_ns, int64_t to_ns);

/* --- sidecar_control.c: the control plane: sends configurations, remembers them in the play's data, and checks each
 * attempt against them as it is sent --- */

/* Every host, with the weight 1. */
struct config all_hosts(const struct play *, enum policy);
/* Sends an update, and waits for its acknowledgement. */
void configure_sidecar(struct play *, struct config);
void write_first_update(struct play *, struct buf *body);
/* For a part's `next`: a random update, which may be stale. */
void write_update(struct play *, struct op *, struct rng *, struct buf *body);
/* The last one that was sent; or NULL. In the run's arena. */
const struct config *latest_config(struct play *);

/* The host and the key that a test's first phase has chosen for the later ones. In the run's arena. */
struct subject { int host; int64_t key; };
struct subject *sidecar_subject(struct play *);

/* The lab's `watch`. Its rules hold on every fabric. */
void sidecar_watch(struct play *, const struct event *);
/* Its safety rule alone: a call that is not idempotent gets one attempt. */
void sidecar_watch_live(struct play *, const struct event *);

#endif

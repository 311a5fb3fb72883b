/* etcd.h - what the files of the etcd lab share. */
#ifndef DLAB_ETCD_H
#define DLAB_ETCD_H

#include "claims.h"
#include "etcd_service.h"
#include "kit.h"

/* --- etcd_observer.c: the etcd lab's operator and its safety checks. It changes the configuration in etcd, samples the
 * election keys, and compares both with what the nodes answer to `config` and `leader` --- */

enum { SETTINGS = 8 };

/* A JSON string with the text in base64; and the fields "key" and "range_end" of a prefix. In the run's arena. */
const char *etcd_quote(struct play *, const char *text);
const char *etcd_prefix(struct play *, const char *prefix);
/* A decoded field of a key-value pair; "" if it is missing. */
const char *etcd_text(struct play *, const json_t *kv, const char *name);
int64_t etcd_number(struct play *, const json_t *object, const char *name);

/* These begin a change of /config/, after the last one has ended. A setting gets a value that none has had,
 * or sometimes an empty one. */
void config_put(struct play *, int setting);
void config_put_again(struct play *, int setting); /* an existing one, with the value that it has */
void config_delete(struct play *, int setting);
/* One transaction puts the setting and deletes the next one. */
void config_move(struct play *, int setting);
/* One transaction adds 70 further settings, with names that are prefixes of each other. */
void config_add_many(struct play *);
/* Deletes all settings in one revision. */
void config_clear(struct play *);
/* Puts a key next to the prefix, and may then compact the history before it. */
void config_put_neighbour(struct play *, bool compacts);
/* Puts a setting, and then compacts the history before it. */
void config_put_and_compact(struct play *, int setting);
bool config_is_changing(struct play *);
void config_await(struct play *);
/* Whether the reply to `config` shows every change so far; and that state, as JSON. */
bool config_is_latest(struct play *, const struct op *);
const char *config_latest(struct play *);

/* From now on, the nodes are asked for `config`, or for `leader` while etcd is read too, once in period_ms. */
enum { OBSERVE_CONFIG = 1, OBSERVE_ELECTION = 2 };
void observe(struct play *, unsigned what, int64_t period_ms);
/* The token in a reply to `leader`; 0: it does not lead. */
int64_t leader_token(struct play *, const struct op *);
/* The body of a publish, whose value names the node. */
const char *publish_body(struct play *, int node);

/* A request for `config` or `leader` has succeeded. Other requests are ignored. */
void need_local_answer(struct play *, const struct op *);
/* Checks the history so far. */
void need_etcd_safety(struct play *);
/* Only its replies to `publish`, and what was written to /result. */
void need_publish_safety(struct play *);
/* That, and the election key under which each write was sent. */
void need_fenced_writes(struct play *);

/* --- etcd_history.c: the exact history of /election/ and /result, and the checks of `publish` against it.
 *
 * Samples miss a value that is soon overwritten. On sim the grader can watch the model instead, and sees every
 * revision. In real time the history stays empty, and nothing is checked. */

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_DISCOVERY = 1, RULE_ONLY_ETCD = 3, RULE_REGISTRATION = 5, RULE_STABILITY = 6, RULE_EXPIRY = 7,
	RULE_REGISTERING_AGAIN = 8, RULE_CONSISTENT_CACHE = 10, RULE_MONOTONIC_READS = 11, RULE_CONVERGENCE = 12,
	RULE_PROMPT_UPDATES = 13, RULE_ONE_LEADER = 16, RULE_ELECTION = 17, RULE_STABLE_LEADERSHIP = 18,
	RULE_PUBLISHING = 19, RULE_FENCING = 20, RULE_REFUSAL = 21, RULE_UNKNOWN_OUTCOMES = 22
};

struct etcd_history; /* in the run's arena */

struct etcd_history *etcd_history_new(struct play *);
/* Asks for the new events, and does not wait. Call it before each compaction. */
void etcd_history_update(struct play *, struct etcd_history *);
/* Only the leader's value is written, and each reply to `publish` says what happened to its value. */
void need_publish_history(struct play *, struct etcd_history *);

#endif

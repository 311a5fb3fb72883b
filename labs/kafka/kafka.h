/* kafka.h - what the files of the kafka lab share. */
#ifndef DLAB_LAB_KAFKA_H
#define DLAB_LAB_KAFKA_H

#include "claims.h"
#include "kafka_clients.h"
#include "live_check.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_ORDERED_POLLS = 3, RULE_VALIDITY = 4, RULE_METADATA = 8, RULE_VISIBLE_VALUES = 9,
	RULE_HIGH_WATERMARK = 10, RULE_MINIMUM_ISR = 11,
	RULE_JOINING = 12, RULE_REAL_TIME_ORDER = 14, RULE_AVAILABILITY = 16, RULE_RECOVERY = 17, RULE_FULL_ISR = 18,
	RULE_EPOCHS = 20, RULE_CLEAN_ELECTIONS = 21, RULE_FAILOVER = 22, RULE_DURABILITY = 23, RULE_TRUNCATION = 24,
	RULE_IDEMPOTENCE = 27, RULE_EQUAL_MESSAGES = 29, RULE_EXCLUSIVE_ASSIGNMENT = 30, RULE_GENERATIONS = 31,
	RULE_FENCING = 32, RULE_AT_LEAST_ONCE = 33, RULE_REBALANCING = 34, RULE_VALIDATION = 35,
};

enum {
	KAFKA_FIRST_VALUE = 7000001, /* no other number in a message is likely to look like a client's value */
	KAFKA_RECOVERY_MS = 5000,    /* the lesson's bound on a failover, an ISR change or a rebalance */
	KAFKA_ATTEMPT_MS = 1000      /* how long the grader waits for a reply before it tries again */
};

/* --- sends (kafka.c) --- */

/* A random key, and a value that no other message has. */
struct op new_message(struct play *);
/* Sends the message's key, value and seq, and waits. A reply must have its fields. */
const struct op *send_as(struct play *, int node, struct op message, int64_t timeout_ms);
/* Polls from the offset of an acknowledged send, and demands no reply. */
void poll_from(struct play *, int node, const struct op *acknowledged);
bool is_in_isr(struct play *, int node);
/* Every broker is back in the ISR, and acknowledges a send. */
void need_recovery(struct play *);

/* --- the partition's metadata in lin-kv (kafka_isr.c) --- */

struct isr_metadata {
	uint64_t written; /* the place in the trace; 0: there is none yet */
	int64_t epoch;
	int leader;
	lane_set isr;
};

/* As it was after that event. */
struct isr_metadata isr_metadata_at(struct play *, uint64_t until);
/* The first change of the leader between two events. */
struct isr_metadata isr_next_leader(struct play *, uint64_t since, uint64_t until);
/* Waits until there is metadata. */
struct isr_metadata isr_await_leader(struct play *);
/* Waits until the ISR holds every broker. */
struct isr_metadata isr_await_all(struct play *);
/* Waits `least_ms`, and then until one of these brokers has left the ISR, for 5 s at most. Demands nothing. */
void isr_await_removal(struct play *, lane_set absent, int64_t least_ms);
/* Waits until the ISR has held every broker for a while, without a change of the metadata, or until the limit. */
void isr_settle(struct play *, int64_t limit_ms);
/* The current metadata in words. */
const char *isr_describe(struct play *);
/* Leaders come from the ISR, and a client sees a message only after it has reached two brokers and the whole ISR. */
void need_isr_rules(struct play *);
/* A commit that raises an offset is acknowledged only after another broker has responded to it. */
void need_replicated_commits(struct play *);
/* No delayed copy of a request to lin-kv could change the metadata again. */
void need_unique_metadata(struct play *);

/* --- four leaders in a row (kafka_truncation.c) --- */

bool has_alternating_leaders(struct play *);
void alternate_leaders(struct play *);
/* Sends a message, and demands nothing. All have one key, so that a wrong entry takes the offset of a right one. */
const struct op *offer_message(struct play *, int broker, int64_t timeout_ms);
/* False if the broker is not the leader within 5 s. */
bool await_takeover(struct play *, int broker);
/* Ends the faults, and waits for as long as they lasted, because brokers may have backed off. */
void calm_after(struct play *, int64_t began_ms);

/* --- messages that arrive again after a truncation (kafka_old_messages.c) --- */

void repeat_old_replies(struct play *);
void repeat_old_fetches(struct play *);

/* --- hints that follow one message (kafka_diagnosis.c) --- */

/* True if the read's broker had the value when a leader took over without it. The finding then says so. */
bool explain_divergent_entry(struct play *, const struct op *read, int64_t value, struct finding *);
/* Likewise, if another broker has ever taken over from this one. */
bool explain_former_leader(struct play *, int broker, uint64_t until, struct finding *);
void explain_log_anomaly(struct play *, const struct kafka_report *, struct finding *);

/* --- consumer groups (kafka_groups.c) --- */

/* A workload's `consume`, and the `commit_group` that may follow it. */
void group_next(struct play *, struct op *, struct rng *, struct buf *body);
int64_t group_again(struct play *, const struct op *);
/* The same as single requests, which wait for their replies. */
const struct op *group_consume(struct play *, int group, int member);
void group_commit(struct play *, const struct op *consume);
/* Commits what a consume has returned, in a generation that the group has not reached. */
void group_commit_ahead(struct play *, const struct op *consume, int64_t generations);
/* A commit_group for a group that no member has joined does not succeed. */
void need_unknown_group_fenced(struct play *);
/* A commit_group with a valid and a malformed offset commits neither. The group must be new. */
void need_no_partial_commit(struct play *, int group);
/* A commit_group of a lower offset does not move the group back. The group must be new. */
void need_lower_commit_ignored(struct play *, int group);
/* Members that call in time keep their generation. The group must be new, and nothing may fail meanwhile. */
void need_stable_group(struct play *, int group);
/* Dozens of members, most of them without a key, agree on a generation. The group must be new. */
void need_large_group(struct play *, int group);
/* These members run until they share the keys evenly and have committed every acknowledged message. */
void need_group_drained(struct play *, int group, int first_member, int members);
/* Assignments are exclusive, stale generations are fenced, and delivery resumes after the committed offset. */
void need_group_rules(struct play *);

/* --- following a message (kafka_values.c) --- */

/* The next integer in a value that is not negative, however it is written, even in a string. *pos starts at 0. */
bool next_integer(struct slice value, size_t *pos, int64_t *out);

/* --- messages that are not integers (kafka_values.c) --- */

/* Any JSON value is a message, and equal ones are appended again. Nothing may fail meanwhile. */
void need_any_message(struct play *);
/* Its two halves. The sends go to one node or ANY_NODE, and are in the run's arena. */
const struct op *const *send_any_messages(struct play *, int node);
void need_any_messages_polled(struct play *, const struct op *const *sends);
/* A poll from the send's offset soon begins with this message, which is JSON. */
void need_polled(struct play *, int node, const struct op *send, const char *key, const char *message,
	const char *hint);

/* --- idempotent producers (kafka_producers.c) --- */

/* Hundreds of producers are remembered, also after a crash of all brokers and a minute of silence. */
void need_many_producers(struct play *);

/* --- typed requests (kafka_live.c) --- */
extern const struct live_check kafka_live_checks[];

#endif

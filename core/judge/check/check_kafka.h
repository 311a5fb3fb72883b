/* check_kafka.h - checks a history of append-only logs, one for each key. Offsets may have gaps, and a poll need not
 * return the latest messages. Each (key, value) pair is one message: sends that share it are retries.
 *
 * By default it looks for the anomalies that make Maelstrom's `kafka` workload invalid. `strict` adds three rules:
 * a poll starts at the requested offset, offsets respect the real-time order of sends, and list_committed_offsets
 * returns the highest committed offset. Pure. */
#ifndef DLAB_CHECK_KAFKA_H
#define DLAB_CHECK_KAFKA_H

#include "history_file.h"

constexpr int64_t KAFKA_NONE = INT64_MIN;

enum kafka_f { KAFKA_SEND, KAFKA_POLL, KAFKA_ASSIGN, KAFKA_COMMIT, KAFKA_LIST };

struct kafka_entry {
	int64_t key, offset, value;
};

struct kafka_entries {
	const struct kafka_entry *at;
	size_t n;
};

/*           asked                   got (only if the outcome is OK)
 *   SEND    one key and value       the same, with its offset
 *   POLL    keys and offsets        messages, grouped by key
 *   ASSIGN  keys                    -        the client keeps its positions only in these keys
 *   COMMIT  keys and offsets        -
 *   LIST    keys                    keys and offsets; it also counts as an ASSIGN */
struct kafka_op {
	enum kafka_f f;
	enum outcome outcome;
	int64_t process;    /* a client between two of its crashes; KAFKA_NONE: this is its only operation */
	uint64_t call, ret; /* event numbers */
	struct kafka_entries asked, got;
	size_t index;       /* the caller's */
};

/* In the order in which they are looked for. */
enum kafka_anomaly {
	KAFKA_VALID, KAFKA_PHANTOM, KAFKA_ABORTED_READ, KAFKA_INCONSISTENT_OFFSETS, KAFKA_DUPLICATE,
	KAFKA_NONMONOTONIC_SEND, KAFKA_NONMONOTONIC_POLL, KAFKA_POLL_SKIP, KAFKA_LOST_WRITE, KAFKA_PHANTOM_COMMIT,
	KAFKA_LOST_COMMIT,
	KAFKA_UNSEEN, /* an acknowledged message was never polled: an error only if clients polled to the end of each log */
	KAFKA_ANOMALIES
};

/* `op` and its `entry` contradict `other` and its `other_entry`. `other` may be NULL. */
struct kafka_report {
	enum kafka_anomaly anomaly;
	const struct kafka_op *op, *other;
	struct kafka_entry entry, other_entry;
};

/* Operations are ordered by call. Returns the first anomaly. */
struct kafka_report kafka_check(struct arena *, const struct kafka_op *, size_t n, bool strict);

/* The anomaly's name, as Jepsen spells it where it has one: "lost-write". Static. */
const char *kafka_anomaly_name(enum kafka_anomaly);
/* What happened, in one sentence, in the arena. `show` turns a key or a value into text. */
const char *kafka_explain(struct arena *, const struct kafka_report *, const char *(*show)(const void *, int64_t),
	const void *ctx);

#endif

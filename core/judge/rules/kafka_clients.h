/* kafka_clients.h - the clients of Maelstrom's `kafka` workload, and the verdict on what they saw (check_kafka.h).
 *
 * A client sends messages, polls the keys assigned to it, commits what it has polled, and sometimes takes other keys,
 * for which it lists the committed offsets. After a timeout, and sometimes at random, it restarts without any state.
 * Keys are decimal strings and messages are integers. Requests with other keys are not checked.
 *
 * With `.day.node = OWN_NODE`, this part demands only what Maelstrom demands:
 *
 *   { .next = kafka_next, .again = kafka_again, .each = kafka_each, .judge = kafka_judge }
 *
 * The clients keep their state in play_data. */
#ifndef DLAB_KAFKA_CLIENTS_H
#define DLAB_KAFKA_CLIENTS_H

#include "judge/check/check_kafka.h"
#include "judge/play/kit.h"

struct kafka_options {
	int keys;            /* in use at a time; 0: 10 */
	int writes_per_key;  /* then a new key replaces it; 0: 16; -1: never */
	int64_t first_value; /* messages count up from here, across keys; 0: each key's messages count from 1 */
	bool strict;         /* clients resume after the committed offset, and every node must serve every message */
	const char *hint[KAFKA_ANOMALIES]; /* where to look; NULL: a hint that fits any design */
	/* May replace the hint and add claims, if the trace shows the cause; or NULL. */
	void (*explain)(struct play *, const struct kafka_report *, struct finding *);
	const struct op *unchecked; /* a request that may get any reply, which the history leaves out; or NULL */
	void *data;          /* the lab's own */
};

/* Optional: call it before the first request to change the defaults. */
void kafka_begin(struct play *, const struct kafka_options *);
struct kafka_options *kafka_options(struct play *);

void kafka_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
int64_t kafka_again(struct play *, struct op *, void *);
void kafka_each(struct play *, const struct op *);
/* Checks the history, polls every log from its start on every node, and checks again. */
void kafka_judge(struct play *);
/* The same in two steps, without the demands of `strict`, for a caller that has other checks between them. */
void kafka_final_polls(struct play *);
void need_complete_logs(struct play *);

/* --- for labs with requests of their own --- */

/* Chooses a key and a new message, and puts them into op->key and op->value. */
void kafka_new_message(struct play *, struct op *, struct rng *);
/* The [offset, message] pairs in a reply's "msgs", in the run's arena. Fails the test if one is malformed. */
struct kafka_entries kafka_messages(struct play *, const struct op *);
/* An object that maps keys to offsets, in the run's arena. */
struct kafka_entries kafka_offsets(struct play *, const json_t *);
/* Appends such an object with the last offset of each key. */
void kafka_print_last_offsets(struct buf *, struct kafka_entries);
/* The history so far, in the run's arena. `index` is the place in play_history. Any reply with "msgs" is a poll. */
size_t kafka_history(struct play *, struct kafka_op **);
/* Fails the test on any anomaly in the history so far, except for messages that are merely not polled yet. */
void need_consistent_logs(struct play *);
/* For a live check's `request`. */
void kafka_live_request(struct play *, struct op *);

#endif

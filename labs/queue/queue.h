/* queue.h - what the queue lab's clients record, and the rules that it is checked against (queue_rules.c). */
#ifndef DLAB_LAB_QUEUE_H
#define DLAB_LAB_QUEUE_H

#include "claims.h"
#include "kit.h"

enum { QUEUE_FIRST_VALUE = 1001, QUEUE_SUBSCRIPTIONS_MAX = 24, QUEUE_NOTHING = -1 };

/* The numbers of the lesson's rules. */
enum {
	RULE_ROUTING = 1, RULE_INTEGRITY = 2, RULE_NO_LOST_MESSAGES = 3, RULE_FIFO = 4, RULE_AT_MOST_ONCE = 5,
	RULE_SHARED_SUBSCRIPTIONS = 6, RULE_UNKNOWN_SUBSCRIPTIONS = 7, RULE_AT_LEAST_ONCE = 9, RULE_ONE_CONSUMER = 10,
	RULE_FINAL_ACKS = 11, RULE_UNIQUE_IDS = 12, RULE_PREFETCH = 13, RULE_DELIVERY_LIMIT = 15, RULE_DEAD_LETTERS = 16,
	RULE_NO_EARLY_DEAD_LETTERS = 17, RULE_WILDCARDS = 18, RULE_BACKLOGS = 19, RULE_NO_BLOCKING = 20,
	RULE_DURABLE_SUBSCRIPTIONS = 21, RULE_DURABLE_PROGRESS = 22, RULE_IN_FLIGHT = 23, RULE_UNSUBSCRIBING = 24,
	RULE_VALIDATION = 25,
};

struct queue_subscription {
	const char *name, *subject;
	int ack_ms, prefetch, max_deliveries; /* 0: the field is left out */
	const char *dead_letter;              /* a subject to which nothing else is published; or NULL */
	bool durable;
};

enum queue_kind { QUEUE_PUBLISH, QUEUE_RECEIVE, QUEUE_SUBSCRIBE, QUEUE_UNSUBSCRIBE, QUEUE_ACK, QUEUE_NACK };

/* In op->data. Operations without one are not checked. */
struct queue_request {
	enum queue_kind kind;
	const struct queue_subscription *subscription; /* NULL in a publish */
	const char *subject;       /* publish */
	int consumer;              /* receive */
	int64_t value, id;         /* the message; value is QUEUE_NOTHING if a receive returned none */
	const struct op *delivery; /* ack, nack: the receive that returned the message */
};

bool queue_matches(const char *pattern, const char *subject);
/* Appends the fields `subject` and `options` of a subscribe request, each after a comma. */
void queue_print_subscribe(struct buf *, const struct queue_subscription *);
/* How long after its deadline a message may still be in flight. */
int64_t queue_slack_ms(const struct play *);
/* Checks every reply to `receive`, `ack` and `nack` so far, and returns the number of deliveries. The published values
 * are QUEUE_FIRST_VALUE and the next `values` - 1. */
size_t need_queue_rules(struct play *, size_t values);

/* queue_claims.c: what the broker's reply to a request says, as a claim. */
struct finding_claim queue_claim(struct play *, const struct op *, bool is_wrong);
/* The rule that extends this one across a restart; the same rule if there is none. */
int queue_rule_after_crash(int rule);
/* The rule by which a subscription with this pattern gets its messages. */
int queue_routing_rule(const char *pattern);

/* --- queue_model.c: an exact model of the broker, for a client that sends one request at a time.
 *
 * queue_rules.c must allow for concurrent and unanswered requests, and so needs fixed subscriptions and distinct
 * messages. This model needs neither. Its client instead stays clear of the times at which a deadline may pass. */

/* One message in one subscription. */
struct model_message {
	const char *value;            /* JSON */
	const struct op *origin;      /* the publish; for a dead letter, its last delivery or its nack */
	const struct op *last;        /* its latest delivery, nack or ack; NULL: none */
	enum { MESSAGE_READY, MESSAGE_IN_FLIGHT, MESSAGE_GONE } state;
	bool is_dead_letter;
	bool moved_by_crash;          /* a dead letter whose last delivery was in flight when the broker crashed */
	bool overtakes;               /* its latest delivery has an earlier deadline than some delivery before it */
	const char *transient;        /* a subscription that is not durable and got a copy too; NULL: none */
	int deliveries;
	const char *consumer;         /* these three are of the latest delivery */
	int64_t id, deadline_ns;
};

struct model_subscription {
	struct queue_subscription is; /* `subject` is NULL while it does not exist */
	const struct op *changed;     /* the request that created or removed it; NULL: none */
	const struct op *repeated;    /* a later subscribe; NULL: none */
	bool reuses_name;             /* an earlier subscription had this name */
	struct model_message *message;
	size_t messages, cap;
};

enum { MODEL_SUBSCRIPTIONS = 4 };

struct model {
	struct play *p;
	struct model_subscription subscription[MODEL_SUBSCRIPTIONS];
	const char *remark; /* begins each hint; or NULL */
	int64_t latest_deadline_ns; /* of all deliveries */
	bool keeps_ids; /* the broker has redelivered a message with the same id */
	bool dead_letters_may_lag; /* a receive need not find one yet */
	bool undecided; /* a reply had two explanations, or came too near a deadline. The model has stopped */
};

/* Each sends the request, checks the reply and updates the model. Strings must be static or in the run's arena, and
 * need no escapes. */
void model_subscribe(struct model *, struct model_subscription *, struct queue_subscription);
void model_unsubscribe(struct model *, struct model_subscription *);
void model_publish(struct model *, const char *subject, const char *value);
/* Returns the delivered message, or NULL. It is borrowed until the next request. */
struct model_message *model_receive(struct model *, struct model_subscription *, const char *consumer);
/* `kind` is QUEUE_ACK or QUEUE_NACK. The message is NULL if the subscription does not exist. */
void model_answer(struct model *, struct model_subscription *, struct model_message *, enum queue_kind kind);

/* Waits until no deadline is near. Returns whether any has passed. Call it before each request. */
bool model_pass_deadlines(struct model *);
/* Crashes and restarts the broker, and waits for all deadlines. `torn`: only the first save of its last step stays. */
void model_crash(struct model *, bool torn);

/* What a part of the lesson adds. Each includes those before it. */
enum queue_feature { QUEUE_ONCE, QUEUE_ACKS, QUEUE_DEAD_LETTERS, QUEUE_WILDCARDS, QUEUE_DURABILITY };

/* Those of the test's part. */
enum queue_feature queue_features(const struct play *);

/* queue_scale.c: large counts, sizes and times. They need EXACT_TIME. */
void queue_play_many_messages(struct play *);
void queue_play_many_deliveries(struct play *);
void queue_play_many_subscriptions(struct play *);
/* Messages that are 0, false or empty become dead letters. */
void queue_play_empty_dead_letters(struct play *);
/* The newest messages are acknowledged before a crash, so the queue no longer shows the highest ID. */
void queue_play_newest_acknowledged(struct play *);

/* queue_saves.c: crashes in the middle of a save. It needs EXACT_TIME. */
void queue_play_interrupted_saves(struct play *);

/* queue_session.c: random subscriptions, messages and requests, with the features of the test's part. */
void queue_play_session(struct play *, int requests);

#endif

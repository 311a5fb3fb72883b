/* queue_model.h - an exact model of the broker, for a client that sends one request at a time.
 *
 * queue_rules.c must allow for concurrent and unanswered requests, and so needs fixed subscriptions and distinct
 * messages. This model needs neither. Its client instead stays clear of the times at which a deadline may pass. */
#ifndef DLAB_QUEUE_MODEL_H
#define DLAB_QUEUE_MODEL_H

#include "queue.h"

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

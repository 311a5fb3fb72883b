/* live_check.h - the safety rules of a lab that are checked without a test: in live runs, demos, forks and saved runs.
 *
 *     .live = LIVE_CHECKS({ "linearizability", .requests = "read write", .judge = need_linearizable }),
 *
 * A check calls the same functions as the lab's tests. It only observes, so it cannot send a request, inject a fault or
 * let time pass. It has its own play_data and its own history, in which a pending request is OP_MAYBE.
 * A request ends when its client times out, and ends a second time if its reply arrives after that.
 * A request to all nodes is one request for each, except in a lab whose clients wait for matching replies.
 *
 * FAIL reports a broken rule, and the run goes on. play_unknown stops this check, and its text says why.
 * day_is_whole is false, and need_answers and need_at_most demand nothing. */
#ifndef DLAB_LIVE_CHECK_H
#define DLAB_LIVE_CHECK_H

#include "lab.h"

/* For `assumes`: the rules rely on timers that fire on time, and on clocks that are accurate. */
#define ASSUMES_TIMERS (FAULT_BIT(FAULT_FIRE) | FAULT_BIT(FAULT_MANUAL) | FAULT_BIT(FAULT_DRIFT))
#define ASSUMES_CLOCKS (FAULT_BIT(FAULT_SKEW) | FAULT_BIT(FAULT_JUMP) | FAULT_BIT(FAULT_DRIFT))

/* Only `rules` is required. */
struct live_check {
	const char *rules;    /* the properties, by their standard names: "agreement, validity" */
	const char *requests; /* the types that enter its history, separated by spaces; NULL: all of the lab's calls */
	const char *part;     /* the id of the part that play_test has, for the lab's `rules` */
	const char *restart_part; /* the id of the part that teaches a node to survive a restart */
	bool (*applies)(struct play *); /* to this cluster and its settings */

	void (*begin)(struct play *);
	/* Reads what a well-formed request means, as a workload's `next` would have set it: op->key and so on. */
	void (*request)(struct play *, struct op *);
	/* Reads the outcome, as a workload's `done` would. A successful reply has the fields that the lab's calls name. */
	void (*ended)(struct play *, struct op *);
	/* Then checks what that one request can show, as a part's `each`. */
	void (*each)(struct play *, const struct op *);
	/* As the lab's `watch`. */
	void (*watch)(struct play *, const struct event *);
	/* Checks the whole history so far. It runs in a copy of the process, so what it changes is forgotten. */
	void (*judge)(struct play *);

	/* A violation is not the node's fault if the run had a fault that the lab's scenario-limits.json excludes, or one
	 * of these kinds (FAULT_BIT). */
	unsigned assumes;
	/* Kinds that these rules survive, although the lab's scenario-limits.json excludes them. */
	unsigned tolerates;
	/* Any other broken assumption, as a clause: "R + W is not greater than N"; or NULL. */
	const char *(*broken_assumption)(struct play *);

	/* The rules that remain if the nodes start with the data of an earlier run (live_has_old_data); NULL: none.
	 * `watch` is then not called, because it has missed the events of that run. */
	const char *with_old_data;

	/* A correct node may round a number from 2^53 on, which then excuses a violation. These two limit that doubt. */
	const char *key;        /* the field that names a request's key: a value says nothing about other keys; or NULL */
	const char *any_values; /* the fields that the check reads with live_value_of, separated by spaces; or NULL */
};

#define LIVE_CHECKS(...) (const struct live_check[]){ __VA_ARGS__, { 0 } }

/* A live check is running. A shared checker then leaves out whatever needs a deadline or a final read. */
bool play_is_live(const struct play *);
/* The nodes have started with saved state, so a reply may show updates that are not in the history. False in a test. */
bool live_has_old_data(const struct play *);
/* For `judge`: an earlier call has passed this request's reply, and no request that began before that reply has ended
 * since. A checker that examines each reply on its own can skip it. False in a test. */
bool live_is_judged(const struct play *, const struct op *);
/* From now on, a correct node may seem to break the rules. The check continues, and a violation stops it with `why`. */
void live_doubt(struct play *, const char *why);
/* For `request`: tells the user that the checker leaves this key out from now on, and still checks the others. */
void live_skip_key(struct play *, const char *key, const char *why);
/* For `request`, if the checker tells requests apart by what they write, such as "the value 5". Stops the check if an
 * earlier request had the same text, unless that one was definitely refused. */
void live_need_unique(struct play *, struct op *, const char *what);
/* The same test, but it leaves the consequences to the caller. */
bool live_is_unique(struct play *, struct op *, const char *what);
/* For `request`, if the contract does not say what a node does with this request, as when it goes to the wrong node.
 * It leaves the history, and `why` stops the check unless the node definitely refuses it. NULL: it changes nothing. */
void live_exclude(struct play *, struct op *, const char *why);
/* The same, but a request that is not refused only causes live_doubt. */
void live_exclude_in_doubt(struct play *, struct op *, const char *why);
/* Numbers the distinct texts of a check from 0, for a checker whose keys are numbers. live_text_at is the inverse. */
int64_t live_index_of(struct play *, const char *text);
const char *live_text_at(struct play *, int64_t index);
/* Likewise for a checker whose values are numbers: a whole number stands for itself, and any other JSON value gets a
 * number near INT64_MIN. live_say is the inverse, and prints any number in a test. */
int64_t live_number_of(struct play *, const json_t *);
/* The same for a value that a node stores and returns. However it is written, it gets the same number: the members of
 * an object may have any order, and a large number may be rounded to a double. */
int64_t live_value_of(struct play *, const json_t *);
/* A number near INT64_MIN, which live_say prints as this text. */
int64_t live_name_number(struct play *, const char *text);
const char *live_say(struct play *, int64_t number);
/* A setting in the nodes' config, or NULL. */
const json_t *live_setting(struct play *, const char *name);
/* For `broken_assumption`: a third of the nodes or more have lied. */
const char *live_too_many_liars(struct play *);

#endif

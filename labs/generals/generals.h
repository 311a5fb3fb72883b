/* generals.h - what the files of the generals lab share. */
#ifndef DLAB_GENERALS_H
#define DLAB_GENERALS_H

#include "kit.h"
#include "live_check.h"

/* --- generals_campaign.c: runs instances of Byzantine agreement, and checks them against the messages of the run.
 *
 * The model is synchronous. Outside virtual time, the machine may be too slow for it. A campaign in which that happened
 * is not judged. Everything here lives in the run's arena. */

enum { ROUND_MS = 400, HEAD_START_MS = 30, GENERALS_MAX = 7, FAULTS_MAX = 2 };

/* The numbers of the lesson's rules. */
enum {
	RULE_TERMINATION = 1, RULE_AGREEMENT = 2, RULE_VALIDITY = 3, RULE_PATHS = 4, RULE_RELAY = 5, RULE_MAJORITY = 6,
	RULE_MALFORMED = 7, RULE_DEFAULT = 9, RULE_TIES = 10, RULE_INVALID_ORDERS = 11, RULE_LATE_ORDERS = 12,
	RULE_RECURSIVE_RELAY = 13, RULE_RECURSIVE_MAJORITY = 14, RULE_BEYOND_BOUND = 15,
	RULE_VERIFICATION = 17, RULE_ROUNDS = 18, RULE_SIGNED_RELAY = 19, RULE_CHOICE = 20,
};

struct campaign {
	int64_t id;
	int commander, faults;
	bool sign, attack;
	struct op *ops[GENERALS_MAX];
	uint64_t since; /* its messages follow this place in the trace */
};

/* Sends the node its request, and sets its entry of `ops`. */
void campaign_ask(struct play *, struct campaign *, int node);
/* Runs campaigns with equal `faults` concurrently, until each node has replied or is overdue. Sets ops, and
 * numbers the campaigns without an id from 1. */
void campaigns_run(struct play *, struct campaign *, size_t n);
/* Termination, validity (IC2), agreement (IC1), and the rules of the algorithm. */
void campaigns_check(struct play *, const struct campaign *, size_t n);
/* Only IC2 and IC1, once every loyal node has replied. */
void campaign_need_consistency(struct play *, const struct campaign *);
/* Fails the test if the node has not replied with an order. */
bool decided_attack(struct play *, const struct campaign *, int node);

/* --- generals_history.c: generated histories (generated.h) of SM(m) for one loyal lieutenant --- */
/* The test's traitors are the Byzantine nodes. Needs exact time, since it places orders near the ends of rounds. */
void generals_play_history(struct play *);

/* --- generals_live.c: the live check of the lab generals. It assembles campaigns from typed requests.
 *
 * The model is synchronous, so it judges only a campaign that all generals begin together, as they do in a test. */

bool generals_live_applies(struct play *);
void generals_live_request(struct play *, struct op *);
void generals_live_each(struct play *, const struct op *);
const char *generals_broken_assumption(struct play *);

/* --- generals_staggered.c: campaigns that begin at different times and differ in m, while the Byzantine generals add
 * random oral orders to those of their own processes --- */

/* Needs exact time, since it places orders near the ends of rounds. */
void generals_play_staggered(struct play *);

#endif

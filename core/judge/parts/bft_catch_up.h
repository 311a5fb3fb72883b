/* bft_catch_up.h - variants of `storm` in which a replica misses decisions, and catches up without further requests.
 *
 * The learner chooses the messages for catching up, so both the replica that is behind and its helper are real. */
#ifndef DLAB_BFT_CATCH_UP_H
#define DLAB_BFT_CATCH_UP_H

#include "bft.h"

/* The phases of `storm`, and those of its variant with a backlog. `miss` calls bft_play_missed_request. */
#define BFT_STORM_PHASES(miss) .phases = PHASES(BFT_FAULTS(NULL, miss))
#define BFT_BACKLOG_PHASES(miss) .limit_ms = 900000, .phases = PHASES(BFT_FAULTS(bft_has_no_backlog, miss), \
	{ "absence", "n4 misses 270 requests and more than a minute", .play = bft_play_backlog, .needs = EXACT_TIME, \
		.when = bft_has_backlog }, \
	{ "missed-again", "n4 then misses one more read", .play = (miss), .when = bft_misses_after_backlog })
#define BFT_FAULTS(condition, miss) \
	{ "faults", "clients send requests during random faults", .play = day_play, .when = (condition) }, \
	{ "missed", "n4 misses a read, and the others become idle", .play = (miss), .needs = EXACT_TIME, \
		.slot = AFTER_JUDGE, .when = bft_misses_request }
bool bft_misses_request(struct play *);
bool bft_has_backlog(struct play *);
bool bft_has_no_backlog(struct play *);
bool bft_misses_after_backlog(struct play *);

/* The hint for a replica that has not caught up with the others. */
#define BFT_HINT_BEHIND "the other replicas are idle. What does the one that is behind send them, and what do they " \
	"answer?"
/* By the replies of the correct replicas: "n2 has executed request number 5, and n3 has not", and n3. */
struct bft_lag {
	const char *text; /* NULL: they are level */
	int behind;
};
struct bft_lag bft_find_lag(struct play *);

/* n4 misses a read, and must catch up while the others are idle. */
void bft_play_missed_request(struct play *, const char *hint);
/* In one run of five, n4 misses hundreds of requests and more than a minute. The others run the row's workload. */
void bft_play_backlog(struct play *);

/* A script in which the grader plays only n1 and n2. n3 gets the requests too, but is cut off. */
struct bft_script bft_script_without_n3(struct play *);
/* Reconnects n3, which must reply to this request. The first attempt to catch up is interrupted, and the
 * Byzantine n1 sends altered copies of n4's messages. n4 must have decided `newer` first. `forgery_hint` is for an n3
 * that believes a copy. */
void bft_need_n3_reply(struct bft_script *, const char *value, const char *hint, const char *forgery_hint);

#endif

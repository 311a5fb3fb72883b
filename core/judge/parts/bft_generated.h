/* bft_generated.h - generated histories (generated.h) for the labs that order a ledger: pbft, tendermint and hotstuff.
 *
 * n4 is the subject. Of n1 to n3, one is Byzantine, and two follow the protocol. The three are a quorum, so they make
 * progress without n4, and whatever a correct n4 adds cannot break safety. Only safety is checked, apart from a first
 * vote, since any later message may be lost. */
#ifndef DLAB_BFT_GENERATED_H
#define DLAB_BFT_GENERATED_H

#include "bft.h"
#include "generated.h"

/* Request k is the first one of client k. No client sends UNKNOWN_REQUEST. */
enum { NO_VALUE, GENERATED_REQUESTS = 5, UNKNOWN_REQUEST = 99 };

struct generated *bft_generated_begin(struct play *);
int bft_byzantine(const struct generated *);
/* The first (0) or second (1) of the correct replicas that the grader plays. */
int bft_played(const struct generated *, int which);

/* "c2-1" for request 2, and "nil" for NO_VALUE. */
const char *bft_value(struct play *, int request);
const char *bft_request_body(struct play *, int request);
/* Adds the steps of these requests. */
void bft_add_requests(struct generated *, int first, int last);
/* A message with these members, `by` and `sig`. */
const char *bft_signed(struct play *, const char *members, int author, const char *sig);

/* Delivers the steps so far, which end with a valid first proposal, and waits for n4's vote. Then returns NULL, or else
 * the proposal. */
const struct event *bft_await_first_vote(struct generated *, const char *type);
[[noreturn]] void bft_fail_first_vote(struct play *, const struct event *proposal, const char *type);
#define bft_fail_first_vote(p, ...) bft_fail_first_vote(CHECK_HERE(p), __VA_ARGS__)
/* Both of the above. */
void bft_need_first_vote(struct generated *, const char *type);
/* Delivers the other steps in a random order, and lets n4 finish. */
void bft_generated_finish(struct generated *);

/* The forged or invalid message to which this event is a node's direct reaction; or NULL. The history may be
 * NULL. */
const struct event *bft_forged_trigger(struct play *, const struct generated *, const struct event *);
/* n4 had been sent the request with this value before that event. */
bool bft_had_request(const struct generated *, const char *value, const struct event *);
/* The request that n4 answers in this event, or NO_VALUE. */
int bft_answered_request(struct play *, const struct event *);
/* n4 executes each request once, and each sum covers exactly the requests that it has answered up to that number. */
void bft_need_own_sums(const struct generated *);

#endif

/* paxos.h - what the files of the paxos lab share. */
#ifndef DLAB_PAXOS_H
#define DLAB_PAXOS_H

#include "lab.h"

/* --- paxos_rules.c: the safety rules of Paxos, checked on the four messages that the lesson prescribes.
 *
 *   prepare {ballot, slot}          prepare_ok {ballot, slot, accepted: [{slot, ballot, value}]}
 *   accept {ballot, slot, value}    accept_ok {ballot, slot}
 *
 * Slot 0 is the single decree. The log begins at slot 1, and a promise for a log slot covers all later slots too.
 * A node sends these messages to itself as well, so every vote is in the trace. The grader may act as a proposer.
 *
 * Each rule is local to one node, so a bug fails long before it makes two nodes disagree. A value is chosen when a
 * majority has accepted it in one ballot. Clients may be told only of chosen values. */

#define PAXOS_PAPER "Lamport: Paxos Made Simple (2001), section "

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_FORMAT = 1, RULE_INCREASING_PROMISES = 2, RULE_KEPT_PROMISES = 3, RULE_GRANTING = 4,
	RULE_REPORTED_VOTES = 5, RULE_DURABILITY = 6, RULE_VISIBLE_VOTES = 8, RULE_UNIQUE_BALLOTS = 9,
	RULE_ONE_VALUE = 10, RULE_PHASE_1_QUORUM = 11, RULE_ADOPTION = 12, RULE_VALIDITY = 13, RULE_AGREEMENT = 14,
	RULE_TERMINATION = 15, RULE_NO_LIVELOCK = 17, RULE_NO_REUSE = 18, RULE_LINEARIZABILITY = 20, RULE_SLOTS = 21,
	RULE_CHOSEN_FIRST = 22, RULE_GAPS = 28, RULE_EXACTLY_ONCE = 31
};

enum { PAXOS_DECREE_SLOT = 0, PAXOS_BUCKETS = 256 };

/* Everything is in the run's arena. A zeroed struct is ready for use. */
struct paxos {
	struct paxos_proposal *proposals[PAXOS_BUCKETS]; /* hashed by slot */
	struct paxos_promise *promises;
	struct paxos_ballot *ballots;
	struct paxos_input *inputs;           /* the values that clients proposed for the decree */
	uint64_t request[CLIENTS_MAX];        /* each client's latest request */
	uint64_t started[NODES_MAX];          /* where each node's present incarnation began */

	/* For tests to read. They count what nodes sent, and are up to date on every fabric. */
	uint64_t prepares, accepts;
	int64_t top_ballot;                   /* the highest in any prepare */
	int64_t leading_ballot;               /* the highest in an accept for the log; 0: none */
	int leader;                           /* the sender of that accept */
};

/* Call for every event. Fails the test at the first broken rule. */
void paxos_watch(struct paxos *, struct play *, const struct event *);
/* Call once at the end. Where the trace's order across nodes is not exact, the rules are checked only here. */
void paxos_finish(struct paxos *, struct play *);
/* The acceptor crashed before its accept_ok for the decree could leave, so it need not remember that vote. */
void paxos_retract_vote(struct paxos *, int acceptor, int64_t ballot);
/* The first log slot that has no chosen value although a later slot has one; 0: there is no gap. */
int64_t paxos_first_gap(const struct paxos *);
/* Whether the chosen values of two slots contain this number. */
bool paxos_is_chosen_twice(const struct paxos *, struct slice digits);

/* --- paxos_old_votes.c: a leader of the log receives votes from one of its earlier ballots --- */
/* For five connected nodes. One acceptor votes for several slots, and its replies are held. The leader is replaced,
 * leads again, and proposes those slots to one other acceptor. With the held replies, that looks like a majority. */
void paxos_deliver_old_votes(const struct paxos *, struct play *, lane_set leader);
/* The same, but the replies arrive in their own ballot, so a leader may still remember them in the next. */
void paxos_outlive_votes(const struct paxos *, struct play *, lane_set leader);

/* --- paxos_takeover.c: explains why the log made no progress after the leader crashed.
 *
 * A takeover has three stages: until a node sends prepare, until the new leader sends accept, and until a client gets
 * its reply. The hint is about the stage that took longest. */

/* The trace position of the last crash, if that node was the last to send an accept and is still down; otherwise 0. */
uint64_t paxos_leader_crash(struct play *);
/* A hint about the takeover between these two trace positions. In the run's arena. */
const char *paxos_takeover_hint(struct play *, uint64_t crash, uint64_t end);

#endif

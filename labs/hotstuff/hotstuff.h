/* hotstuff.h - the protocol's rules as the messages show them, and the scripted tests (bft.h). */
#ifndef DLAB_HOTSTUFF_H
#define DLAB_HOTSTUFF_H

#include "parts/bft_generated.h"

#define HOTSTUFF_PAPER "Yin and others (2019), "

enum { VIEWS_PER_TURN = 10 };
enum { HOTSTUFF_COPIES_MS = 50 }; /* the copies of one message need not leave in one handler */

/* The numbers of the lesson's rules. */
enum {
	RULE_VOTE = 1, RULE_NO_EQUIVOCATION = 2, RULE_VALIDITY = 3, RULE_VALID_PROPOSALS = 4, RULE_PROOF_OF_VIEW = 5,
	RULE_MALFORMED = 6, RULE_LOCK = 8, RULE_THREE_CHAIN = 9, RULE_EXECUTION = 10, RULE_ANCESTORS = 11,
	RULE_COLLECTING = 12, RULE_PROPOSING = 13, RULE_TIMEOUT = 20, RULE_NEXT_LEADER = 21, RULE_TAKING_OVER = 22,
	RULE_BROADCAST = 24, RULE_CATCHING_UP = 25,
};

struct hotstuff_block {
	int64_t view;
	const char *value, *parent; /* parent: a block's ID */
};
#define HOTSTUFF_GENESIS ((struct hotstuff_block){ 0, BFT_NIL, BFT_NIL })

/* In the run's arena. */
const char *hotstuff_id(struct play *, struct hotstuff_block);
int hotstuff_leader(struct play *, int64_t view);

/* Every vote and reply of a correct replica is justified by messages sent before it. */
void hotstuff_need_rules(struct play *);

/* The proposals and new_view messages of these replicas carry valid certificates, and their votes go to the leader. */
void hotstuff_need_valid_messages(struct play *, lane_set replicas);
/* The view of the message's "qc" or "tc"; 0 if it has none. */
int64_t hotstuff_view_in(const struct event *, const char *key);
/* Of a certificate that is made from messages of this type. */
int hotstuff_valid_signatures(struct play *, struct slice certificate, const char *type);

/* The content of a generated step. A block without a value is absent. */
struct hotstuff_content {
	struct hotstuff_block proposed, in_qc;
	bool is_from_leader, has_valid_qc;
	int64_t tc_view; /* of a valid TC; 0: none */
};

/* The same rules for n4 in a generated history, where it is known exactly what it has received. */
void hotstuff_check_history(const struct generated *);
void hotstuff_play_history(struct play *);

/* The signed members of a message about this block. */
const char *hotstuff_members(struct play *, const char *type, struct hotstuff_block);

/* A hint if a correct replica has passed on a QC that a Byzantine one forged; otherwise NULL. */
const char *hotstuff_forgery_hint(struct play *);

/* For scripts: certificates signed by n1 to n3, of which the TC has n3's signature made by `third`. */
const char *hotstuff_qc(struct play *, struct hotstuff_block);
const char *hotstuff_tc(struct play *, int64_t view, int third);
/* Signed by n1, n2 and, under `name`, by `third`. */
const char *hotstuff_certificate(struct play *, const char *type, struct hotstuff_block, const char *name, int third);
/* The members of a proposal. `tc` may be NULL. */
const char *hotstuff_proposal(struct play *, struct hotstuff_block, const char *qc, const char *tc);
/* Delivers the leader's proposal with these certificates. `tc` may be NULL. */
void hotstuff_deliver(struct bft_script *, struct hotstuff_block, const char *qc, const char *tc);
/* Delivers a well-formed proposal, and returns its block. */
struct hotstuff_block hotstuff_propose(struct bft_script *, struct hotstuff_block parent, int64_t view,
	const char *value);

void hotstuff_play_pacemaker(struct play *);
void hotstuff_play_catch_up(struct play *);
void hotstuff_play_missed_blocks(struct play *);
void hotstuff_play_missed_qc(struct play *);
void hotstuff_play_forged_sync(struct play *);
void hotstuff_play_vote(struct play *);
void hotstuff_play_vote_once(struct play *);
void hotstuff_play_late_request(struct play *);
void hotstuff_play_forgery(struct play *);
void hotstuff_play_malformed(struct play *);
void hotstuff_play_lock(struct play *);
void hotstuff_play_lock_without_vote(struct play *);
void hotstuff_play_broken_chain(struct play *);
void hotstuff_play_commit_before_request(struct play *);
void hotstuff_play_commit_together(struct play *);
void hotstuff_play_lead(struct play *);
void hotstuff_play_next_view(struct play *);

#endif

/* tendermint.h - the protocol's rules as the messages show them, and the scripted tests (bft.h). */
#ifndef DLAB_TENDERMINT_H
#define DLAB_TENDERMINT_H

#include "parts/bft_generated.h"

#define TENDERMINT_PAPER "Buchman, Kwon and Milosevic (2018), Algorithm 1"

/* The numbers of the lesson's rules. */
enum {
	RULE_PREVOTE = 1, RULE_VALIDITY = 2, RULE_NO_EQUIVOCATION = 3, RULE_PRECOMMIT = 4, RULE_DECISION = 5,
	RULE_AUTHENTICATION = 6, RULE_MALFORMED = 7, RULE_PROPOSAL = 8, RULE_PROPOSE_TIMEOUT = 15,
	RULE_PREVOTE_TIMEOUT = 16, RULE_PRECOMMIT_TIMEOUT = 17, RULE_SYNCHRONIZATION = 18, RULE_LOCK = 19,
	RULE_VALID_ROUND = 20, RULE_LOCKED_PREVOTE = 21, RULE_VALID_VALUE = 22, RULE_GOSSIP = 23, RULE_RELAYED = 24,
	RULE_CONFLICTING_VOTES = 25,
};

/* Every vote and reply of a correct validator is justified by messages sent before it. */
void tendermint_need_rules(struct play *);

enum tendermint_kind { PROPOSAL, PREVOTE, PRECOMMIT, KINDS };
extern const char *const tendermint_kind_names[KINDS];

/* The content of a generated step is a list of its validly signed messages, ended by one without a value. */
struct tendermint_message {
	enum tendermint_kind kind;
	int64_t height, round;
	const char *value;
	int author;
};

int tendermint_proposer(struct play *, int64_t height, int64_t round);
/* The same rules for n4 in a generated history, where it is known exactly what it has received. */
void tendermint_check_history(const struct generated *);
void tendermint_play_history(struct play *);

/* The signed members of a message. */
const char *tendermint_members(struct play *, const char *type, int height, int round, const char *value);
/* For scripts: a vote at height 1, and a proposal by the round's proposer. */
void tendermint_vote(struct bft_script *, int author, const char *type, int round, const char *value);
void tendermint_propose(struct bft_script *, int height, int round, const char *value, int valid_round);
#define IN_ROUND(type, round, value) BFT_MATCH(type, "round", round, value)
/* Begins a script after a workload, and sets `height` to the first one without precommits. */
struct bft_script tendermint_take_over(struct play *, int *height);

void tendermint_play_timeouts(struct play *);
void tendermint_play_nil_round(struct play *);
void tendermint_play_forged_gossip(struct play *);
void tendermint_play_catch_up(struct play *);
void tendermint_play_prevote(struct play *);
void tendermint_play_quorum(struct play *);
void tendermint_play_invalid_values(struct play *);
void tendermint_play_early_messages(struct play *);
void tendermint_play_far_heights(struct play *);
void tendermint_play_forgery(struct play *);
void tendermint_play_malformed(struct play *);
void tendermint_play_lock(struct play *);
void tendermint_play_nil_polka(struct play *);
void tendermint_play_after_nil(struct play *);
void tendermint_play_late_decision(struct play *);
void tendermint_play_unlock(struct play *);
void tendermint_play_renewed_lock(struct play *);
void tendermint_play_valid_value(struct play *);
void tendermint_play_far_round(struct play *);

#endif

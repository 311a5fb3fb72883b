/* hotstuff.h - the protocol's rules as the messages show them, and the scripted tests (bft.h). */
#ifndef DLAB_HOTSTUFF_H
#define DLAB_HOTSTUFF_H

#include "parts/bft.h"

#define HOTSTUFF_PAPER "Yin and others (2019), "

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

/* A hint if a correct replica has passed on a QC that a Byzantine one forged; otherwise NULL. */
const char *hotstuff_forgery_hint(struct play *);

void hotstuff_play_vote(struct play *);
void hotstuff_play_vote_once(struct play *);
void hotstuff_play_forgery(struct play *);
void hotstuff_play_lock(struct play *);
void hotstuff_play_broken_chain(struct play *);
void hotstuff_play_lead(struct play *);

#endif

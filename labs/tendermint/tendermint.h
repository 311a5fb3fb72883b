/* tendermint.h - the protocol's rules as the messages show them, and the scripted tests (bft.h). */
#ifndef DLAB_TENDERMINT_H
#define DLAB_TENDERMINT_H

#include "parts/bft.h"

#define TENDERMINT_PAPER "Buchman, Kwon and Milosevic (2018), Algorithm 1"

/* Every vote and reply of a correct validator is justified by messages sent before it. */
void tendermint_need_rules(struct play *);

void tendermint_play_prevote(struct play *);
void tendermint_play_quorum(struct play *);
void tendermint_play_forgery(struct play *);
void tendermint_play_lock(struct play *);
void tendermint_play_unlock(struct play *);
void tendermint_play_valid_value(struct play *);

#endif

/* paxos_old_votes.h - a leader of the log receives votes from one of its earlier ballots. */
#ifndef DLAB_PAXOS_OLD_VOTES_H
#define DLAB_PAXOS_OLD_VOTES_H

#include "paxos_rules.h"

/* For five connected nodes. One acceptor votes for several slots, and its replies are held. The leader is replaced,
 * leads again, and proposes those slots to one other acceptor. With the held replies, that looks like a majority. */
void paxos_deliver_old_votes(const struct paxos *, struct play *, lane_set leader);
/* The same, but the replies arrive in their own ballot, so a leader may still remember them in the next. */
void paxos_outlive_votes(const struct paxos *, struct play *, lane_set leader);

#endif

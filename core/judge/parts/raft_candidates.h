/* raft_candidates.h - several candidates in one term, whose requests a voter gets at chosen moments.
 *
 * Each candidate stands while it is isolated, and then crashes. Its requests are delivered later (redelivery.h), so the
 * fabric must be sim. The nodes must report their state. */
#ifndef DLAB_RAFT_CANDIDATES_H
#define DLAB_RAFT_CANDIDATES_H

#include "judge/search/redelivery.h"
#include "raft.h"

struct raft_candidacy {
	int64_t term;                  /* -1: the node did not stand */
	struct past_messages requests; /* for the voter */
};

/* The isolated node starts one election, which no other node hears of, and crashes. With pre-vote it needs helpers. */
struct raft_candidacy raft_stand_unheard(struct raft *, struct play *, int node, lane_set helpers, int voter);
/* A voter refuses one candidate, votes for a second, and must refuse a third. It restarts between them. Needs five
 * nodes with equal logs. `propose` sends a command that may go unanswered. */
void raft_meet_three_candidates(struct raft *, struct play *, int leader, void (*propose)(struct play *, int node));
/* A voter elects `winner`, saves a snapshot, restarts, and must refuse `rival`. These are all the nodes. The voter must
 * be down and have applied less than the winner's snapshot covers, and the other two must have equal logs. False if the
 * run went another way: with pre-vote, a voter whose log is complete may win the election itself. */
bool raft_meet_rival_after_snapshot(struct raft *, struct play *, int winner, int rival, int voter);

#endif

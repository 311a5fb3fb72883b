/* undecided_vote.h - keeps the labs of release 0.6.0 compiling. It adds nothing: stall.h explains a blocked request. */
#ifndef DLAB_UNDECIDED_VOTE_H
#define DLAB_UNDECIDED_VOTE_H

#define claim_undecided_vote(p, blocked, participants, finding) ((void)(finding))

#endif

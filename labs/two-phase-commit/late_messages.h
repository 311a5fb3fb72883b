/* late_messages.h - schedules in which the messages of one transfer are lost, late, or repeated after it has ended.
 *
 * They need no knowledge of the nodes' message types. Each is a phase that needs at least EXACT_TIME. The caller checks
 * the resulting history with bank_judge. */
#ifndef DLAB_LATE_MESSAGES_H
#define DLAB_LATE_MESSAGES_H

#include "lab.h"

/* Delivers the messages of a finished transfer again: while the bank is idle, and during each phase of another transfer
 * between the same accounts. The phase's number is the set of nodes that restart in between. */
void repeat_old_messages(struct play *);
/* A participant gets a transfer's first message only after n1 has given up waiting for its vote. */
void prepare_after_abort(struct play *);
/* One vote is held until the other participant has asked for the decision. */
void ask_before_decision(struct play *);
/* Crashes n1 at each step of a transfer, alone and with a participant. The nodes must then resolve it on their own,
 * without a new request to n1. */
void recover_while_idle(struct play *);
/* Crashes n1 before a decision, and then loses one. Each transfer must be resolved while other accounts stay busy. */
void recover_while_busy(struct play *);
/* A transfer's first message is briefly delayed, and a later transfer on the same nodes finishes meanwhile. */
void overtake_prepare(struct play *);
/* Asks for both balances of a transfer while its decision has reached only the payer. */
void read_between_decisions(struct play *);
/* Delays each message of a transfer in turn, for less and for more than a coordinator usually waits for a vote. */
void stall_each_step(struct play *);

#endif

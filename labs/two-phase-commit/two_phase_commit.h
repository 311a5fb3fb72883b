/* two_phase_commit.h - what the files of the two-phase-commit lab share. */
#ifndef DLAB_TWO_PHASE_COMMIT_H
#define DLAB_TWO_PHASE_COMMIT_H

#include "phase.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_ROLES = 2, RULE_REPLIES = 7, RULE_ISOLATION = 10, RULE_IDEMPOTENCE = 11, RULE_DURABILITY = 14,
	RULE_RESOLUTION = 16, RULE_SERVICE = 17, RULE_AGREEMENT = 19,
};

/* --- the latency by which phases place a fault between two steps of a transfer --- */
/* A real fault takes some milliseconds, and may still miss its step. The checks hold wherever it strikes. */
static inline int64_t link_ms(struct play *p)
{
	return play_supports(p, EXACT_TIME, "the exact step at which each fault strikes") ? 10 : 30;
}

/* --- late_messages.c: schedules in which the messages of one transfer are lost, late, or repeated after it has ended.
 *
 * They need no knowledge of the nodes' message types. Each is a phase that needs at least EXACT_TIME. The caller checks
 * the resulting history with bank_judge. */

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

/* --- overlapping_transfers.c: schedules in which several transfers are at different steps when nodes crash.
 *
 * They need no knowledge of the nodes' message types. Each is a phase that needs EXACT_TIME. The caller checks
 * the resulting history with bank_judge. */

/* n1 crashes twice without a commit in between. */
void crash_before_first_commit(struct play *);
/* n1, and then a participant, restarts twice with an unfinished transfer. A new one comes between the restarts. */
void restart_twice(struct play *);
/* A restart of n1, and then of the participant, interrupts a transfer with only one participant. */
void interrupt_local_transfers(struct play *);
/* A participant restarts in doubt about a transfer between its own accounts, and is asked for both balances. */
void read_recovered_accounts(struct play *);
/* One participant misses two decisions, while a third transfer commits without it, and nodes restart twice. */
void overlap_directed(struct play *);
/* The same with random accounts, steps, faults and crashes. */
void overlap_randomly(struct play *);
/* n1 is down for a minute, while one participant has missed a commit and others wait for an undecided transfer. */
void outlast_doubt(struct play *);

/* --- waiting_requests.c: checks that requests are served while others, or crashes, keep coming --- */
/* Two streams of transfers overlap, so that the accounts are never all unlocked. */
void read_among_transfers(struct play *);

/* After a workload with crashes: the transfers without a reply do not outnumber the requests with one. */
void need_service_between_crashes(struct play *);

#endif

/* bank.h - a bank whose accounts lie on several nodes: what its clients ask, and whether the answers are those of a
 * bank on one machine. For the labs on transactions.
 *
 * Six accounts begin with 10,000 each: account 0 lies on n2, 1 on n3, and so on, round and round. n1 moves money and
 * reads all accounts (`transfer`, `read`); the node that keeps an account is also asked directly (`balance`). */
#ifndef DLAB_BANK_H
#define DLAB_BANK_H

#include "judge/lab/live_check.h"
#include "judge/play/kit.h"

extern const struct call bank_calls[];
#define BANK_EXAMPLE_LOAD "n1 transfer from=0 to=1 amount=1; n1 transfer from=1 to=0 amount=1"

/* For struct part. Every second client only looks. In tests with a time limit of their own, which kill nodes, transfers
 * are alike: the money is there, and most have a part on two nodes. */
void bank_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
/* A row of LIVE_WORKLOADS: transfers between the six accounts, and balance requests. */
#define BANK_BENCH_WORKLOAD .is_for_bench = true, .min_nodes = 2, .next = bank_next_access, .keys = 6, \
	.reads_percent = 50, .day.answer_ms = 5000
void bank_next_access(struct play *, struct op *, struct rng *, struct buf *body, void *);
void bank_each(struct play *, const struct op *);
void bank_judge(struct play *);
/* A row of LIVE_CHECKS. */
#define BANK_LIVE_CHECK .rules = "atomicity, isolation, linearizability", .applies = bank_has_participants, \
	.request = bank_live_request, .judge = bank_judge
bool bank_has_participants(struct play *);
bool bank_has_usual_nodes(struct play *);
void bank_live_request(struct play *, struct op *);
/* For the row's `broken_assumption`: a participant was asked to coordinate. */
const char *bank_second_coordinator(struct play *);
/* Once the faults have ended and all transactions are resolved: each account must serve a balance request and a
 * transfer, and then a read must succeed. Call bank_judge afterwards, to check the results. */
void bank_audit(struct play *);
/* Single requests of that kind. */
int64_t bank_need_balance(struct play *, int account);
void bank_need_transfer(struct play *, int from, int to, int64_t amount);
void bank_need_read(struct play *);
/* For a part's `unanswered`: why an account may still be locked. */
const char *bank_lock_hint(struct play *, const struct op *);
/* Dozens of requests wait for a locked account, and then at n1. All must succeed. Does nothing in real time. */
void bank_need_queues(struct play *);
/* True for the few storms that call bank_many_transfers. */
bool bank_run_is_long(struct play *);
/* Over a thousand transfers between accounts 3 and 4, to overflow tables and the low part of a transaction ID.
 * It demands nothing, and stops at the first that does not succeed, or after most_ms. */
void bank_many_transfers(struct play *, int64_t most_ms);
/* Requires error 12 for transfers that have exactly one defect each (validation.h). The generated malformed transfers
 * cannot show that the amount is checked, because their two accounts are the same. */
void bank_need_validation(struct play *);

#endif

/* ledger.h - a sum that several nodes keep, although some of them may lie: what clients ask, and whether the answers
 * fit. For the labs on replicas that do not trust one another.
 *
 *   add {amount:int}   ->  add_ok {number:int sum:int}      the number at which it was executed, the sum after it
 *   read {}            ->  read_ok {number:int sum:int}
 *
 * Every node answers every client (voices.h), so each says by itself what it has executed, and where. From these
 * answers follow the rules, of which traitors are excused (lie.h): one number has one request at all nodes; a request
 * has one number; the sum is that of all requests up to that number; and who asks after an answer has come gets a later
 * number. */
#ifndef DLAB_LEDGER_H
#define DLAB_LEDGER_H

#include "judge/play/kit.h"

/* For struct lab. */
extern const struct call ledger_calls[];
/* A bad amount gets error 12. A request without a msg_id is ignored: the replicas survive it, and answer the next. */
void ledger_need_validation(struct play *);
/* For struct part. One request in four only looks. */
void ledger_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
/* The same as a row of LIVE_WORKLOADS, and the usual sweep of `dlab bench`. */
#define LEDGER_BENCH_WORKLOAD .is_for_bench = true, .next = ledger_next_access, .keys = 1, .reads_percent = 25, \
	.day = { .node = ALL_NODES, .answer_ms = 5000 }
#define LEDGER_BENCH .nodes = "4,7", .clients = "8"
void ledger_next_access(struct play *, struct op *, struct rng *, struct buf *body, void *);
/* Every correct replica replies to the last request, if that has succeeded. Waits for those that are behind, and does
 * nothing without exact time. */
void ledger_need_all_replies(struct play *, int64_t limit_ms, const char *hint);
/* With more traitors than any protocol can bear, it blames nobody, and tells how many numbers have two requests. */
void ledger_judge(struct play *);
/* A row of LIVE_CHECKS, without its `judge`. Too many traitors do not stop it, but excuse a violation. */
#define LEDGER_LIVE_CHECK .rules = "agreement, exactly-once semantics, linearizability", \
	.request = ledger_live_request, .broken_assumption = live_too_many_liars
void ledger_live_request(struct play *, struct op *);

/* The step that has led to a disagreement, and the lesson's rule that it breaks. All zero: none is known. */
struct ledger_cause {
	int lesson_rule;
	struct finding_claim claim;
};
typedef struct ledger_cause (*ledger_cause_finder)(struct play *, int64_t number);
/* ledger_judge for a lab that can read the protocol's messages. */
void ledger_judge_with_causes(struct play *, ledger_cause_finder);

#endif

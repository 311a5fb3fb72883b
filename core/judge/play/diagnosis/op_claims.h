/* op_claims.h - subjects and claims (claims.h) for findings about clients' reads and writes.
 *
 * `key` names a field of the request or the reply. All strings are in the run's arena. */
#ifndef DLAB_OP_CLAIMS_H
#define DLAB_OP_CLAIMS_H

#include "judge/lab/claims.h"

const char *say_number(struct play *, int64_t);

/* The request's field, whose name is the subject's kind. */
struct finding_subject subject_in_request(struct play *, const struct op *, const char *key);

/* "acknowledged 5", "rejected 5", or "was asked to write 5" if the outcome is unknown. A NULL write gives no claim. */
struct finding_claim claim_write(struct play *, const struct op *write, const char *key);
/* "returned 5", "replied with error 11" or "did not reply". A NULL operation gives no claim. */
struct finding_claim claim_result(struct play *, const struct op *, const char *key);
/* The same, as the claim that breaks the rule. A node that only relayed the result does not get it. */
struct finding_claim claim_wrong_result(struct play *, const struct op *, const char *key);

/* The operation's reply, or else its request. If nodes only relayed that reply, the message in which it began. */
uint64_t serving_event(struct play *, const struct op *);

#endif

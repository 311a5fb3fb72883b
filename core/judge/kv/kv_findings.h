/* kv_findings.h - the properties, subjects and claims of the checks on a replicated key-value store (claims.h).
 *
 * A lab maps each property to a rule of its lesson. If the lesson has a rule for special circumstances, such as a
 * snapshot or a shard that has moved, the lab also sets `narrower_rule` in struct kv. */
#ifndef DLAB_KV_FINDINGS_H
#define DLAB_KV_FINDINGS_H

#include "judge/lab/claims.h"
#include "kv.h"

#define PROPERTY_LINEARIZABILITY "linearizability"
#define PROPERTY_FRESH_READS "fresh reads" /* a leader that is deposed or new answers from an outdated state */
#define PROPERTY_DURABLE_WRITES "durable writes" /* an acknowledged write is gone after a crash */
#define PROPERTY_MAJORITY_WRITES "majority writes" /* a write is acknowledged that no majority has committed */
#define PROPERTY_EXACTLY_ONCE "exactly once"
#define PROPERTY_SAME_REPLY "same reply"
#define PROPERTY_DEFINITE_ERRORS "definite errors"
#define PROPERTY_ERROR_CODES "error codes"
#define PROPERTY_PROGRESS "progress"
#define PROPERTY_NO_SESSION "requests without a session"

/* The lab's narrower rule for a violation that lies between the event `since` and the reply `wrong`; or 0. */
int kv_narrower_rule(struct play *, const char *property, uint64_t since, uint64_t wrong);

/* The sender of the reply has led, and has not heard of the node that has replaced it. Only leaders send messages of
 * this type, and `key` is their term, ballot or epoch. */
bool kv_is_deposed(struct play *, const struct event *reply, const char *type, const char *key);

/* The request's key, or else the request itself. */
struct finding_subject kv_subject(struct play *, const struct op *);
/* What the node made of a request: "acknowledged 3012", "returned 104", "did not answer read". */
struct finding_claim kv_claim(struct play *, const struct op *);
struct finding_claim kv_wrong_claim(struct play *, const struct op *);
/* The same for a reply that no client may have waited for. */
const char *kv_say_reply(struct play *, const struct event *reply);

#endif

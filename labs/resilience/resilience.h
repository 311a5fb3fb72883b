/* resilience.h - the lesson's settings, and the rules that are checked on the trace of every run.
 *
 * The rules depend on no script. They need exact time, so they do nothing on the other fabrics. In a call's op, `key`
 * is the backend and `value` the timeout. */
#ifndef DLAB_RESILIENCE_H
#define DLAB_RESILIENCE_H

#include "claims.h"
#include "need_field.h"
#include "parts/proxy.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_INJECTED_FAILURES = 1, RULE_ONE_JOB = 2, RULE_FORWARDING = 3, RULE_VALIDITY = 4, RULE_DEADLINE = 5,
	RULE_PROPAGATION = 6, RULE_AVAILABILITY = 7, RULE_RETRIES = 10, RULE_BOUNDED_RETRIES = 11,
	RULE_RETRY_BUDGET = 12, RULE_OPENING = 13, RULE_FAILING_FAST = 14, RULE_ONE_PROBE = 15, RULE_CLOSING = 16,
	RULE_BULKHEAD = 17, RULE_RATE_LIMIT = 18, RULE_SHEDDING = 19, RULE_GOODPUT = 20, RULE_METASTABILITY = 21,
};

enum {
	ATTEMPT_MS = 300, BACKOFF_MS = 50, MAX_ATTEMPTS = 3, RETRY_TOKENS = 10, CALLS_PER_TOKEN = 10,
	LEAST_FAILURES = 5, MOST_FAILURES = 10, LEAST_OPEN_MS = 500, MOST_OPEN_MS = 1000,
	SLOTS = 8, TENANT_BURST = 10, TENANT_RATE = 20,
	TOLERANCE_MS = 20
};

/* The lesson's parts, in order. A test demands the mechanisms of its own part and of the earlier ones. */
enum lesson_part { PART_DEADLINE, PART_RETRY, PART_BREAKER, PART_LIMIT, PART_OVERLOAD };

/* Retries and their budget, the circuit breaker, the bulkhead and the rate limit. */
void need_gateway_rules(struct play *, enum lesson_part);
/* Injected failures, one job at a time, and load shedding. */
void need_backend_rules(struct play *, enum lesson_part);

#endif

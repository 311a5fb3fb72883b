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

/* --- resilience_calls.c: the calls to the gateway and their attempts, as the trace of a finished run shows them.
 *
 * The gateway's state is hidden, and the lesson leaves it some freedom. So the functions here say what must or may be
 * true of every correct gateway. Everything is in the run's arena. */

#define MS(n) ((int64_t)(n) * NS_PER_MS)

/* A gateway may refuse or give up a call that has less time left. */
enum { SHORT_TIMEOUT_MS = 100 };

struct gateway_call {
	const struct op *op;
	const char *tenant;                 /* or NULL */
	const struct event *first, *last;   /* its attempts; NULL: there was none */
	int attempts;
	bool got_work_ok;
	bool may_be_admitted;               /* by the rate limit and the bulkhead; set by need_gateway_rules */
};

struct attempt {
	const struct gateway_call *call;
	const struct event *sent;
	int64_t ended_ns;                   /* the gateway knew its outcome by then */
};

/* A message that can move the breaker, or that shows its state. */
struct gateway_event {
	enum { GATEWAY_ATTEMPT, GATEWAY_WORK_OK, GATEWAY_REFUSAL } kind;
	const struct event *e;
	const struct gateway_call *call;
};

/* All lists are in the order of the trace. */
struct gateway {
	struct play *p;
	struct gateway_call *calls;
	struct attempt *attempts;
	struct gateway_event *events;
	size_t calls_n, attempts_n, attempts_cap, events_n, events_cap;
};

/* False if the run is outside the lesson's model: n1 was stopped, or it forwarded a call that the workload does not
 * know. */
bool gateway_read(struct gateway *, struct play *);

static inline int backend_of(const struct gateway_call *call) { return (int)call->op->key; }
static inline int64_t deadline_of(const struct gateway_call *call) { return call->op->call_ns + MS(call->op->value); }
static inline bool is_retry(const struct attempt *a) { return a->sent != a->call->first; }

/* Whether the rate limit, the bulkhead or a short timeout can explain why a call got no attempt. */
bool may_be_limited(const struct gateway *, const struct gateway_call *);
/* Whether the gateway must have taken the attempt for a success. */
bool has_succeeded(const struct attempt *);
/* The other attempts at a backend that may have ended between these times. */
int possible_failures(const struct gateway *, int backend, int64_t since_ns, int64_t until_ns);

/* --- resilience_timing.c --- */

void need_timing(const struct gateway *, enum lesson_part);

/* --- resilience_breaker.c --- */

bool breaker_may_be_open(const struct gateway *, int backend, int64_t t_ns);
void need_breaker(const struct gateway *, int backend);

#endif

/* resilience_gateway.c - the gateway's limits, from both sides: it exceeds none, and refuses nothing without one. */
#include "phase.h"
#include "resilience.h"

/* --- no limit is exceeded --- */

static int calls_between(const struct gateway *g, int backend, int64_t since_ns, int64_t until_ns)
{
	int n = 0;
	for (const struct gateway_call *call = g->calls; call < g->calls + g->calls_n; call++)
		n += backend_of(call) == backend && call->may_be_admitted && call->op->call_ns <= until_ns &&
			call->op->return_ns >= since_ns;
	return n;
}

/* An earlier retry of another call to the same backend, sent within one backoff of this one; or NULL. */
static const struct attempt *concurrent_retry(const struct gateway *g, const struct attempt *retry)
{
	for (const struct attempt *a = retry; a-- > g->attempts && a->sent->t_ns >= retry->sent->t_ns - MS(BACKOFF_MS);)
		if (is_retry(a) && a->call != retry->call && backend_of(a->call) == backend_of(retry->call) &&
			a->sent->t_ns >= retry->call->first->t_ns)
			return a;
	return NULL;
}

static const char *overdraft_hint(const struct gateway *g, const struct attempt *last)
{
	static const char usual[] = "how many tokens did the budget hold at each retry? Does each retry take a token from "
		"the budget, also after a timeout? Is it capped at 10 tokens? Does only an admitted call add to it, and only "
		"once?";
	const struct attempt *other = concurrent_retry(g, last);
	return !other ? usual : play_text(g->p, "two concurrent calls were retried at %s and %s. Does n1 check for a "
		"token and take it in one step? If so: %s", say_time(g->p, other->sent->t_ns), say_time(g->p, last->sent->t_ns),
		usual);
}

/* Over any period, a token bucket gives at most its cap and what was added. One more token allows for rounding. */
static void check_budget(const struct gateway *g, const struct attempt *last)
{
	struct play *p = g->p;
	int backend = backend_of(last->call), retries = 0;
	for (const struct attempt *first = last + 1; first-- > g->attempts;) {
		if (!is_retry(first) || backend_of(first->call) != backend || ++retries <= RETRY_TOKENS)
			continue;
		int calls = calls_between(g, backend, first->sent->t_ns - MS(BACKOFF_MS + TOLERANCE_MS), last->sent->t_ns);
		int most = RETRY_TOKENS + calls / CALLS_PER_TOKEN + 1;
		if (retries > most)
			FAIL(p, .kind = FINDING_COST, .rule = "retry budget: retries add a bounded share to the load",
				.expected = play_text(p, "at most %d retries at %s during %d admitted calls", most,
					play_node_name(p, backend), calls),
				.seen = play_text(p, "n1 sent %d retries from %s to %s", retries, say_time(p, first->sent->t_ns),
					say_time(p, last->sent->t_ns)),
				.hint = overdraft_hint(g, last),
				.nodes = lane_bit(PROXY), .t_ns = last->sent->t_ns, .evidence = { first->sent->seq, last->sent->seq },
				.lesson_rule = RULE_RETRY_BUDGET, .subject = SUBJECT("backend", play_node_name(p, backend), 0),
				.claims = { CLAIM(first->sent->seq, "sent it retry 1"),
					CLAIM_WRONG(last->sent->seq, play_text(p, "sent it retry %d", retries)) });
	}
}

static void check_bulkhead(const struct gateway *g, const struct gateway_call *call)
{
	struct play *p = g->p;
	int others = 0;
	for (const struct gateway_call *other = g->calls; other < g->calls + g->calls_n; other++)
		others += other->attempts && backend_of(other) == backend_of(call) && other->first->seq < call->first->seq &&
			other->op->return_ns > call->first->t_ns;
	if (others >= SLOTS)
		FAIL(p, .kind = FINDING_COST, .rule = "bulkhead: each backend has eight slots",
			.expected = play_text(p, "error 11 for %s, because %d calls to %s were in progress",
				play_quote(p, call->op->request), others, play_node_name(p, backend_of(call))),
			.seen = say_event(p, call->first->seq), .nodes = lane_bit(PROXY), .t_ns = call->first->t_ns,
			.hint = "does a call hold its slot until it is answered, also between two attempts? "
				"Is a slot released only once?", .evidence = { call->op->call_seq, call->first->seq },
			.lesson_rule = RULE_BULKHEAD, .subject = proxy_subject(p, call->op),
			.claims = { CLAIM_WRONG(call->first->seq, play_text(p, "admitted it beside %d", others)) });
}

static const char *why_admitted(const struct gateway *g, const struct gateway_call *first,
	const struct gateway_call *last)
{
	bool has_other_backend = false, has_failure = false, has_other_tenant = false;
	for (const struct gateway_call *call = first; call < last; call++) {
		bool is_own = call->tenant && strcmp(call->tenant, last->tenant) == 0;
		has_other_tenant |= call->tenant && !is_own;
		has_other_backend |= is_own && call->attempts && backend_of(call) != backend_of(last);
		has_failure |= is_own && call->attempts && call->op->status != OP_OK;
	}
	return play_text(g->p, "does each call take a token%s?%s%s", has_failure ? ", whatever its outcome" : "",
		has_other_backend ? " Does a tenant have one bucket for all backends?" : "",
		has_other_tenant ? " Is every bucket kept, however many tenants there are?" : "");
}

static void check_rate(const struct gateway *g, const struct gateway_call *last)
{
	struct play *p = g->p;
	int admitted = 0;
	for (const struct gateway_call *first = last + 1; last->tenant && first-- > g->calls;) {
		if (!first->attempts || !first->tenant || strcmp(first->tenant, last->tenant) != 0)
			continue;
		int64_t period_ns = last->first->t_ns - first->op->call_ns;
		int most = TENANT_BURST + (int)(period_ns * TENANT_RATE / NS_PER_S) + 1;
		if (++admitted > most)
			FAIL(p, .kind = FINDING_COST, .rule = "rate limit: a tenant gets 20 calls per second, and a burst of 10",
				.expected = play_text(p, "at most %d calls of \"%s\" are admitted in %lld ms", most, last->tenant,
					(long long)(period_ns / NS_PER_MS)),
				.seen = play_text(p, "n1 admitted %d from %s to %s", admitted, say_time(p, first->op->call_ns),
					say_time(p, last->first->t_ns)),
				.hint = why_admitted(g, first, last),
				.nodes = lane_bit(PROXY), .t_ns = last->first->t_ns,
				.evidence = { first->op->call_seq, last->first->seq },
				.lesson_rule = RULE_RATE_LIMIT, .subject = SUBJECT("tenant", last->tenant, first->op->call_seq),
				.claims = { CLAIM(first->first->seq, "admitted its call 1"),
					CLAIM_WRONG(last->first->seq, play_text(p, "admitted its call %d", admitted)) });
	}
}

/* --- nothing is refused without a reason --- */

/* The lesson allows "up to" three attempts. A retry is owed only with as much time left as in `retry-transient`. */
enum { RETRY_OWED_MS = 1700 };

static void check_refusal(const struct gateway *g, const struct gateway_call *call)
{
	struct play *p = g->p;
	if (!may_be_limited(g, call) && !breaker_may_be_open(g, backend_of(call), call->op->return_ns))
		fail_reply(p, call->op, (struct finding){ .kind = FINDING_LIVENESS,
			.rule = "availability: a call is refused only for a reason",
			.expected = play_text(p, "an attempt for %s: it is within the rate limit, a slot is free, and no recent "
				"failures of %s can keep its breaker open", play_quote(p, call->op->request),
				play_node_name(p, backend_of(call))),
			.seen = say_answer(p, call->op),
			.hint = play_text(p, "which check refused it?%s%s",
				calls_between(g, backend_of(call), 0, call->op->return_ns) >= SLOTS ?
				" Does every call release its slot?" : "",
				possible_failures(g, backend_of(call), 0, call->op->return_ns) >= LEAST_FAILURES ?
				" Does a success reset the breaker's count, and does every probe end, also one that times out?" : ""),
			.lesson_rule = RULE_AVAILABILITY });
}

/* The time that was left when the call's last attempt failed, at least. */
static int64_t ms_left_to_retry(const struct gateway_call *call)
{
	int64_t replied_ns = call->op->return_ns, timeout_ns = call->last->t_ns + MS(ATTEMPT_MS);
	return (deadline_of(call) - (replied_ns < timeout_ns ? replied_ns : timeout_ns)) / NS_PER_MS;
}

/* A gateway may take a token, and then drop the retry because of its breaker, the deadline or a late work_ok. */
static int possible_tokens(const struct gateway *g, const struct gateway_call *call)
{
	bool may_have_dropped = call->op->status == OP_OK ?
		call->op->return_ns - call->last->t_ns >= MS(ATTEMPT_MS - TOLERANCE_MS) :
		ms_left_to_retry(call) < RETRY_OWED_MS || breaker_may_be_open(g, backend_of(call), call->op->return_ns);
	return call->attempts - 1 + (may_have_dropped && call->attempts < MAX_ATTEMPTS);
}

/* The budget was last full at some moment. Since then, calls have added to it, and retries have taken from it. With
 * concurrent calls, a token may be taken later than this supposes, so only scripts count the additions. One token
 * allows for rounding. */
static bool has_retry_token(const struct gateway *g, const struct gateway_call *call)
{
	int tenths = (RETRY_TOKENS - 1) * CALLS_PER_TOKEN;
	bool is_directed = !play_test(g->p)->storms && !play_test(g->p)->day.garbage;
	for (const struct gateway_call *other = g->calls + g->calls_n; other-- > g->calls;) {
		if (!other->attempts || backend_of(other) != backend_of(call) || other->op->call_ns > call->op->return_ns)
			continue;
		tenths -= CALLS_PER_TOKEN * (other == call ? call->attempts - 1 : possible_tokens(g, other));
		if (tenths < CALLS_PER_TOKEN)
			return false;
		tenths += is_directed && other->op->return_ns < call->last->t_ns;
	}
	return true;
}

static const char *why_not_retried(const struct gateway *g, const struct gateway_call *call)
{
	int own = 0, others = 0;
	for (const struct attempt *a = g->attempts; a < g->attempts + g->attempts_n; a++)
		if (is_retry(a) && a->sent->seq < call->op->return_seq)
			*(backend_of(a->call) == backend_of(call) ? &own : &others) += 1;
	bool timed_out = call->op->return_ns - call->last->t_ns >= MS(ATTEMPT_MS - TOLERANCE_MS);
	return play_text(g->p, "does n1 retry after %s?%s%s", timed_out ? "300 ms without a reply" : "an error",
		others ? " Does each backend have its own budget?" : "",
		own ? " Does every admitted call add to the budget, and only a retry take from it?" :
		" Does the budget start full?");
}

static void check_giving_up(const struct gateway *g, const struct gateway_call *call)
{
	struct play *p = g->p;
	int64_t replied_ns = call->op->return_ns, left_ms = ms_left_to_retry(call);
	if (call->attempts < MAX_ATTEMPTS && left_ms >= RETRY_OWED_MS &&
		!breaker_may_be_open(g, backend_of(call), replied_ns) &&
		(possible_failures(g, backend_of(call), 0, replied_ns) < RETRY_TOKENS || has_retry_token(g, call)))
		fail_reply(p, call->op, (struct finding){ .kind = FINDING_LIVENESS,
			.rule = "availability: a failed attempt is retried",
			.expected = play_text(p, "attempt %d for %s: %lld ms were left, the budget had a token, and the breaker "
				"was closed", call->attempts + 1, play_quote(p, call->op->request), (long long)left_ms),
			.seen = say_answer(p, call->op), .evidence = { call->last->seq },
			.hint = why_not_retried(g, call),
			.lesson_rule = RULE_RETRIES });
}

static void check_call(const struct gateway *g, const struct gateway_call *call, enum lesson_part part)
{
	bool has_failed = call->op->answer.n && call->op->status != OP_OK;
	if (has_failed && !call->attempts)
		check_refusal(g, call);
	if (has_failed && call->attempts && part >= PART_RETRY)
		check_giving_up(g, call);
	if (call->attempts && part >= PART_LIMIT) {
		check_bulkhead(g, call);
		check_rate(g, call);
	}
}

/* The breaker comes last, because its model takes an unexplained refusal for proof that it is open. */
void need_gateway_rules(struct play *p, enum lesson_part part)
{
	struct gateway g;
	if (!play_supports(p, EXACT_TIME, "the check of each attempt against the contract"))
		return;
	if (!gateway_read(&g, p)) {
		if (!play_test(p)->day.garbage) /* there, a random request may be a valid call that the model does not know */
			play_skip(p, "the check of each attempt against the contract",
				"n1 was stopped, or a `work` or `work_ok` has no call's id in the field `id`");
		return;
	}
	need_timing(&g, part);
	for (struct gateway_call *call = g.calls; call < g.calls + g.calls_n; call++) {
		check_call(&g, call, part);
		call->may_be_admitted = call->attempts || call->op->value < SHORT_TIMEOUT_MS ||
			breaker_may_be_open(&g, backend_of(call), call->op->return_ns);
	}
	for (size_t i = 0; i < g.attempts_n && part >= PART_RETRY; i++)
		if (is_retry(&g.attempts[i]))
			check_budget(&g, &g.attempts[i]);
	for (int backend = 1; backend < play_nodes(p) && part >= PART_BREAKER; backend++)
		need_breaker(&g, backend);
}

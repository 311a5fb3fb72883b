/* resilience.c - a gateway that survives slow and failing backends: deadlines, retry budgets, circuit breakers,
 * bulkheads, rate limits and load shedding.
 *
 * n1 is the gateway, and each other node is a different service. In a call's op, `key` is the backend and `value` the
 * timeout. A bound that a stalled machine could break is relaxed, or only reported, in real time. */
#include "costs.h"
#include "live_check.h"
#include "live_setup.h"
#include "phase.h"
#include "parts/elective_pictures.h"
#include "query.h"
#include "resilience.h"
#include "situation.h"
#include "swarm.h"

enum { N2 = 1, N3 = 2, PATIENT_MS = 2000, MARGIN_MS = 100, JOB_MS = 50 };

static int64_t slack_ms(const struct play *p)
{
	return play_time_is_exact(p) ? TOLERANCE_MS : 1500;
}

static int64_t ms_since_call(const struct op *op, int64_t t_ns)
{
	return (t_ns - op->call_ns) / NS_PER_MS;
}

/* --- rules for every test --- */

static void check_route(struct play *p, const struct proxied_call *call, const struct event *e)
{
	const struct op *op = call->op;
	if (e->dst != op->key)
		fail_attempt(p, call, (struct finding){ .rule = "routing: a call goes to the backend that it names",
			.expected = play_text(p, "work for %s", play_node_name(p, (int)op->key)), .seen = say_event(p, e->seq),
			.hint = "each backend is a different service. Where does n1 get the destination from?",
			.kind = FINDING_OTHER, .lesson_rule = RULE_FORWARDING });
}

static void check_attempt(struct play *p, const struct proxied_call *call, const struct event *e)
{
	const struct op *op = call->op;
	int64_t left_ms = op->value - ms_since_call(op, e->t_ns);
	int64_t passed_ms = need_int_field(p, e, "timeout_ms");
	check_route(p, call, e);
	if (call->attempts > MAX_ATTEMPTS)
		fail_attempt(p, call, (struct finding){ .kind = FINDING_COST,
			.rule = "bounded retries: a call has few attempts",
			.expected = play_text(p, "at most %d attempts for %s", MAX_ATTEMPTS, play_quote(p, op->request)),
			.seen = play_text(p, "%s, as attempt %d", say_event(p, e->seq), call->attempts),
			.hint = "what ends the retries of a call whose backend keeps failing?",
			.lesson_rule = RULE_BOUNDED_RETRIES });
	if (passed_ms > left_ms + slack_ms(p) || left_ms < -slack_ms(p))
		fail_attempt(p, call,
			(struct finding){ .rule = "deadline propagation: an attempt gets only the time that is left",
			.expected = left_ms > 0 ? play_text(p, "work with a timeout_ms of at most %lld", (long long)left_ms) :
				"no attempt after the call's deadline", .kind = FINDING_OTHER,
			.seen = play_text(p, "%s: %s", say_event(p, e->seq), play_quote(p, e->text)),
			.hint = "does n1 compute the deadline when the call arrives, "
				"and the remaining time before each attempt?", .lesson_rule = RULE_PROPAGATION });
}

static void watch(struct play *p, const struct event *e)
{
	const struct proxied_call *call = proxy_watch(p, e);
	if (call)
		check_attempt(p, call, e);
}

static void need_deadlines_met(struct play *p)
{
	for (size_t i = 0; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (proxied(op) && op->answer.n && ms_since_call(op, op->return_ns) > op->value + slack_ms(p))
			fail_reply(p, op, (struct finding){ .kind = FINDING_LIVENESS,
				.rule = "deadline: a call is answered within its timeout",
				.expected = play_text(p, "call_ok or error 11 within %lld ms", (long long)op->value),
				.seen = play_text(p, "%s, after %lld ms", say_answer(p, op),
					(long long)ms_since_call(op, op->return_ns)),
				.hint = "does n1 wait for a reply, or for a retry, longer than the time that is left?",
				.lesson_rule = RULE_DEADLINE });
	}
}

/* The lesson does not say whether a timeout of 0 is well-formed. */
static bool is_rejected_as_expired(const struct op *op)
{
	return op->value == 0 && op->code == ERROR_MALFORMED;
}

static void need_error_11(struct play *p)
{
	for (size_t i = 0; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (proxied(op) && op->answer.n && op->status != OP_OK && op->code != ERROR_REFUSED &&
			!is_rejected_as_expired(op))
			fail_reply(p, op, (struct finding){ .rule = "error codes: a call that does not succeed gets error 11",
				.kind = FINDING_OTHER, .expected = "error 11",
				.seen = say_answer(p, op), .hint = "does n1 pass on the error of a timeout instead of its own?",
				.lesson_rule = RULE_VALIDITY });
	}
}

static void check(struct play *p)
{
	need_deadlines_met(p);
	need_error_11(p);
	need_backend_rules(p, (enum lesson_part)lesson_part(p));
	need_gateway_rules(p, (enum lesson_part)lesson_part(p));
}

/* --- calls --- */

static const char *call_fields(struct play *p, int backend, int64_t timeout_ms, const char *tenant)
{
	return play_text(p, "\"backend\":\"%s\",\"timeout_ms\":%lld%s", play_node_name(p, backend), (long long)timeout_ms,
		tenant ? play_text(p, ",\"tenant\":\"%s\"", tenant) : "");
}

static const struct op *call_as(struct play *p, const char *tenant, int backend, int64_t timeout_ms)
{
	struct op *op = send_call(p, call_fields(p, backend, timeout_ms, tenant));
	op->key = backend;
	op->value = timeout_ms;
	return op;
}

static const struct op *call(struct play *p, int backend, int64_t timeout_ms)
{
	return call_as(p, NULL, backend, timeout_ms);
}

static void call_healthy(struct play *p, int backend, int count, const char *hint)
{
	for (int i = 0; i < count; i++)
		need_success(p, call(p, backend, PATIENT_MS), "this backend is healthy", hint);
}

/* Sends calls to n2 at a fixed rate, whatever the replies, and does not wait. Returns the mark before them. */
static size_t offer_load(struct play *p, int count, int64_t gap_ms, int64_t timeout_ms)
{
	size_t mark = proxy_mark(p);
	for (int i = 0; i < count; i++) {
		call(p, N2, timeout_ms);
		if (gap_ms)
			play_for(p, gap_ms);
	}
	return mark;
}

static uint64_t first_attempt_beyond(struct play *p, int64_t since_ns, int most)
{
	return first_message_beyond(p, (struct counted_messages){ since_ns, lane_bit(PROXY), lane_bit(N2), "work" }, most);
}

static uint64_t first_retry_beyond(struct play *p, uint64_t since, int most)
{
	FOR_EVENTS(e, p, since, EVENT_SEND, "work") {
		const struct proxied_call *call = e->src == PROXY ? proxy_call_in(p, e->text) : NULL;
		if (call && e->seq != call->first_sent && most-- == 0)
			return e->seq;
	}
	return 0;
}

/* Of the tenant's calls since the mark, or of all with NULL: the attempt of the first success beyond the limit. */
static uint64_t first_admission_beyond(struct play *p, size_t mark, const char *tenant, int most)
{
	for (size_t i = mark; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (proxied(op) && op->status == OP_OK && (!tenant || field_is(op->request, "tenant", tenant)) && most-- == 0)
			return proxied(op)->first_sent;
	}
	return 0;
}

/* The first call since the mark that got an error without an attempt; or NULL. */
static const struct op *first_refusal(struct play *p, size_t mark)
{
	const struct op *first = NULL;
	for (size_t i = mark; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		bool is_refused = proxied(op) && op->status != OP_OK && op->return_seq && !proxied(op)->attempts;
		if (is_refused && (!first || op->return_seq < first->return_seq))
			first = op;
	}
	return first;
}

/* Concurrent calls to n2. Returns their attempts. */
static int burst(struct play *p, int count, int64_t timeout_ms)
{
	size_t mark = offer_load(p, count, 0, timeout_ms);
	need_replies(p, mark);
	return attempts_since(p, mark, N2);
}

/* --- deadlines --- */

/* A `tune` that repeats the current settings arrives between two jobs. */
static void tune_while_busy(struct play *p)
{
	const struct op *first = send_work(p, N2, PATIENT_MS);
	tune_backend(p, N2, JOB_MS, 0);
	const struct op *second = send_work(p, N2, PATIENT_MS);
	need_success_under(p, RULE_ONE_JOB, first, "no job was to fail",
		"a tune arrived while this job ran. Does it leave the queue unchanged?");
	need_success_under(p, RULE_ONE_JOB, second, "no job was to fail", "does tune only set its two variables?");
	int64_t gap_ms = (second->return_ns - first->return_ns) / NS_PER_MS;
	if (play_supports(p, EXACT_TIME, "the check that a tune keeps the queue") && gap_ms < JOB_MS - TOLERANCE_MS)
		FAIL_OPS(p, OPS(first, second), .rule = "a backend runs one job at a time, in order", .kind = FINDING_OTHER,
			.expected = play_text(p, "the second job ends at least %lld ms after the first", (long long)JOB_MS),
			.seen = play_text(p, "%s, %lld ms after the first", say_answer(p, second), (long long)gap_ms),
			.hint = "a tune with the same values arrived between the two jobs. Does it leave the queue unchanged?",
			.lesson_rule = RULE_ONE_JOB, .subject = proxy_subject(p, second),
			.claims = { CLAIM(first->return_seq, "ended the job before it"),
				CLAIM_WRONG(second->return_seq, play_text(p, "ended it %lld ms later", (long long)gap_ms)) });
}

static void play_backend(struct play *p)
{
	enum { JOBS = 4 };
	const struct op *jobs[JOBS];
	need_injected_failure(p, N2, JOB_MS);
	for (int i = 0; i < JOBS; i++)
		jobs[i] = send_work(p, N2, PATIENT_MS);
	for (int i = 0; i < JOBS; i++) {
		need_success_under(p, RULE_INJECTED_FAILURES, jobs[i], "only one job was to fail",
			"does each failure count fail_next down?");
		int64_t took_ms = ms_since_call(jobs[0], jobs[i]->return_ns), due_ms = (int64_t)(i + 1) * JOB_MS;
		if (play_time_is_exact(p) ? took_ms < due_ms - 10 || took_ms > due_ms + 20 : took_ms < due_ms / 2)
			FAIL_OPS(p, OPS(jobs[0], jobs[i]), .rule = "a backend runs one job at a time, in order",
				.kind = FINDING_OTHER, .expected = play_text(p, "job %d ends after %lld ms", i + 1, (long long)due_ms),
				.seen = play_text(p, "it ended after %lld ms", (long long)took_ms),
				.hint = "does a job begin when the one before it ends, and take service_ms?",
				.lesson_rule = RULE_ONE_JOB, .subject = proxy_subject(p, jobs[i]),
				.claims = { CLAIM_WRONG(jobs[i]->return_seq, play_text(p, "ended it after %lld ms",
				(long long)took_ms)) });
	}
}

static void play_forward(struct play *p)
{
	tune_backend(p, N3, 100, 0);
	for (int i = 0; i < 6; i++)
		call_healthy(p, i % 2 ? N3 : N2, 1,
			"does n1 send work to the named backend, and wait long enough for work_ok?");
}

static void play_expire(struct play *p)
{
	play_kill(p, N2);
	const struct op *expired = call(p, N2, 0);
	size_t mark = proxy_mark(p);
	call(p, N2, 100);
	call(p, N2, 450);
	call(p, N2, 800);
	call_healthy(p, N3, 1, "does a call that waits for n2 hold up the others?");
	need_replies(p, mark);
	if (!is_rejected_as_expired(expired))
		need_reply(p, expired);
	play_for(p, 400); /* for attempts that outlive their call */
}

/* --- retries --- */

static void play_transient(struct play *p)
{
	tune_backend(p, N2, 0, MAX_ATTEMPTS - 1);
	need_success_under(p, RULE_RETRIES, call(p, N2, PATIENT_MS), "the third attempt would succeed",
		"does n1 retry after an error, twice?");
}

static void lose_attempt(struct play *p)
{
	play_cut_one_way(p, lane_bit(PROXY), lane_bit(N3));
	const struct op *op = call(p, N3, PATIENT_MS);
	play_for(p, MARGIN_MS);
	play_heal(p);
	need_success_under(p, RULE_RETRIES, op, "only the first attempt was lost",
		"does one attempt use up the call's whole timeout?");
}

static void fail_every_attempt(struct play *p)
{
	tune_backend(p, N2, 0, FAIL_ALL);
	burst(p, 1, PATIENT_MS);
	play_for(p, MARGIN_MS);
}

static const char budget_hint[] = "which check refused this call? Does a success reset the count of consecutive "
	"failures? Does a first attempt need a token?";

/* A success follows each failing call, so that a circuit breaker stays closed. The pauses around it let the breaker's
 * model see that too. Returns the number of retries. */
static int fail_every_other(struct play *p, int rounds, int failures)
{
	int retries = 0;
	for (int i = 0; i < rounds; i++) {
		tune_backend(p, N2, 0, failures);
		retries += burst(p, 1, PATIENT_MS) - 1;
		tune_backend(p, N2, 0, 0);
		if (play_time_is_exact(p))
			play_for(p, ATTEMPT_MS + 2 * TOLERANCE_MS);
		call_healthy(p, N2, 1, budget_hint);
		play_for(p, 1);
	}
	return retries;
}

/* Each round earns one token, for which concurrent calls compete. Too few of them fail to open a circuit breaker. */
static void compete_for_tokens(struct play *p)
{
	enum { ROUNDS = 8, CONCURRENT = 3 };
	for (int i = 0; i < ROUNDS; i++) {
		call_healthy(p, N2, CALLS_PER_TOKEN - CONCURRENT, budget_hint);
		play_for(p, 1);
		tune_backend(p, N2, 0, CONCURRENT);
		burst(p, CONCURRENT, PATIENT_MS);
		tune_backend(p, N2, 0, 0);
		play_for(p, ATTEMPT_MS + 2 * TOLERANCE_MS);
	}
}

static void play_budget(struct play *p)
{
	enum { ROUNDS = 20 };
	call_healthy(p, N2, 10 * CALLS_PER_TOKEN, budget_hint);
	uint64_t since = trace_count(play_trace(p));
	int retries = fail_every_other(p, ROUNDS, MAX_ATTEMPTS - 1), most = RETRY_TOKENS + 2 * ROUNDS / CALLS_PER_TOKEN + 1;
	need_few_calls(p, RULE_RETRY_BUDGET, first_retry_beyond(p, since, most), "retries in 40 calls", retries, most,
		"retry budget: retries add a bounded share to the load",
		"does each retry take a token from the budget? Is the budget capped at 10 tokens?");
	tune_backend(p, N3, 0, MAX_ATTEMPTS - 1);
	need_success_under(p, RULE_RETRY_BUDGET, call(p, N3, PATIENT_MS), "only n2's budget is used up",
		"does each backend have its own budget?");
}

/* need_gateway_rules checks the budget from both sides, and needs many calls to see an error of a tenth. */
static void fail_for_long(struct play *p)
{
	fail_every_other(p, 100, MAX_ATTEMPTS);
}

static void refill_budget(struct play *p)
{
	call_healthy(p, N2, 3 * CALLS_PER_TOKEN, budget_hint);
	tune_backend(p, N2, 0, MAX_ATTEMPTS - 1);
	need_success_under(p, RULE_RETRY_BUDGET, call(p, N2, PATIENT_MS), "30 calls have earned three retries",
		"does each call refill the budget?");
}

/* --- circuit breaker --- */

static void play_open(struct play *p)
{
	tune_backend(p, N2, 0, FAIL_ALL);
	int64_t began_ms = play_elapsed_ms(p), began_ns = play_now(p);
	int attempts = 0;
	for (int i = 0; i < 30; i++) {
		attempts += burst(p, 1, PATIENT_MS);
		play_for(p, 10);
	}
	int most = MOST_FAILURES + (int)((play_elapsed_ms(p) - began_ms) / LEAST_OPEN_MS);
	need_few_calls(p, RULE_OPENING, first_attempt_beyond(p, began_ns, most), "attempts at a failing backend", attempts,
		most, "circuit breaker: calls to a failing backend fail fast",
		"does the breaker open after at most ten consecutive failures?");
	call_healthy(p, N3, 1, "only n2 fails. Does each backend have its own breaker?");
}

/* One job is still running while the calls after it open the breaker. need_gateway_rules checks what follows. */
static void succeed_late(struct play *p)
{
	enum { SERVICE_MS = 250, CALLS = 35, GAP_MS = 10 };
	tune_backend(p, N2, SERVICE_MS, 0);
	const struct op *slow = call(p, N2, PATIENT_MS);
	play_for(p, GAP_MS);
	tune_backend(p, N2, SERVICE_MS, FAIL_ALL);
	size_t mark = offer_load(p, CALLS, GAP_MS, PATIENT_MS);
	need_reply(p, slow);
	need_replies(p, mark);
	play_sometimes(p, slow->status == OP_OK, "an attempt succeeds after later ones have opened the breaker");
}

/* One call to each backend at a fixed rate. */
static void call_both(struct play *p, int64_t ms)
{
	enum { GAP_MS = 40 };
	size_t mark = proxy_mark(p), oldest = mark;
	for (int64_t left_ms = ms; left_ms > 0; left_ms -= GAP_MS) {
		while (oldest < proxy_mark(p) && play_free_clients(p) < 2)
			need_reply(p, history_at(play_history(p), oldest++));
		call(p, N2, PATIENT_MS);
		call(p, N3, PATIENT_MS);
		play_for(p, GAP_MS);
	}
	need_replies(p, mark);
}

static const struct op *probe(struct play *p, int backend)
{
	return call(p, backend, PATIENT_MS);
}

static void close_breakers(struct play *p, const char *hint)
{
	for (int backend = 1; backend < play_nodes(p); backend++)
		need_service_restored(p, probe, backend, 3 * MOST_OPEN_MS, hint);
}

static const char stuck_hint[] = "which check refused this call? Is a breaker stuck, open or waiting for a probe that "
	"has ended? Has a failed call kept its slot?";

static void open_breaker(struct play *p)
{
	tune_backend(p, N2, 0, FAIL_ALL);
	for (int i = 0; i < MOST_FAILURES; i++)
		burst(p, 1, PATIENT_MS);
}

/* Both backends fail for several open periods: one with errors, and one silently. */
static void fail_both(struct play *p)
{
	close_breakers(p, stuck_hint);
	play_for(p, MOST_OPEN_MS);
	tune_backend(p, N2, 0, FAIL_ALL);
	play_kill(p, N3);
	call_both(p, 5 * MOST_OPEN_MS);
	play_start(p, N3);
}

/* The probe's success resets the count, so one more failure leaves the breaker closed. Time does not reset it. */
static void fail_rarely(struct play *p)
{
	enum { PAUSE_MS = 11000 };
	close_breakers(p, stuck_hint);
	tune_backend(p, N2, 0, 1);
	burst(p, 1, PATIENT_MS);
	call_healthy(p, N2, 1,
		"only one attempt has failed since the probe. Does its success reset the count of failures?");
	tune_backend(p, N2, 0, FAIL_ALL);
	for (int i = 0; i < MOST_FAILURES / 2 + 1; i++) {
		play_for(p, PAUSE_MS);
		burst(p, 2, PATIENT_MS);
	}
}

/* The retry budget is used up before the breaker opens, and again after it has closed. */
static void retry_after_closing(struct play *p)
{
	for (int round = 0; round < 3; round++) {
		if (round)
			open_breaker(p);
		close_breakers(p, stuck_hint);
		fail_every_other(p, RETRY_TOKENS / 2, MAX_ATTEMPTS - 1);
	}
}

static void play_recover(struct play *p)
{
	enum { CALLS = 6, HASTY_MS = 200 };
	play_kill(p, N2);
	burst(p, CALLS, HASTY_MS);
	burst(p, CALLS, HASTY_MS);
	play_for(p, MOST_OPEN_MS + MARGIN_MS);
	int64_t began_ns = play_now(p);
	int probes = burst(p, CALLS, HASTY_MS);
	probes += burst(p, CALLS, HASTY_MS);
	if (play_supports(p, EXACT_TIME, "the limit of one probe"))
		need_few_calls(p, RULE_ONE_PROBE, first_attempt_beyond(p, began_ns, 1), "probes of a dead backend", probes, 1,
			"circuit breaker: a half-open breaker sends one probe",
			"are other calls refused while the probe is in flight? Does a timeout count as a failure, and open the "
			"breaker again?");
	play_start(p, N2);
	tune_backend(p, N2, 10, 0);
	play_for(p, MOST_OPEN_MS + MARGIN_MS);
	need_success_under(p, RULE_ONE_PROBE, probe(p, N2), "this backend is healthy",
		"does an open breaker let a probe through after a second, even if an earlier probe failed?");
	size_t mark = offer_load(p, CALLS, 0, PATIENT_MS);
	for (size_t i = mark; i < mark + CALLS; i++)
		need_success_under(p, RULE_CLOSING, history_at(play_history(p), i), "the probe has succeeded",
			"does a successful probe close the breaker?");
}

/* --- limits --- */

static void play_bulkhead(struct play *p)
{
	const char *rule = "bulkhead: each backend has eight slots";
	tune_backend(p, N2, 0, MAX_ATTEMPTS);
	burst(p, 1, PATIENT_MS);
	tune_backend(p, N2, 0, 0);
	delay_backend(p, N2, 80);
	for (int round = 0; round < 2; round++) {
		size_t mark = offer_load(p, 3 * SLOTS, 0, PATIENT_MS);
		call_healthy(p, N3, 1, "only n2 is slow. Does each backend have its own slots?");
		need_replies(p, mark);
		int admitted = successes_since(p, mark) - 1;
		const char *what = round ? "admitted of 24 more calls" : "admitted of 24 concurrent calls";
		if (play_supports(p, EXACT_TIME, "the exact number of slots"))
			need_few_calls(p, RULE_BULKHEAD, first_admission_beyond(p, mark, NULL, SLOTS), what, admitted, SLOTS, rule,
				"does n1 count the calls in progress, and refuse a call when the backend's slots are taken?");
		need_many_calls(p, RULE_BULKHEAD, first_refusal(p, mark), what, admitted, play_time_is_exact(p) ? SLOTS : 1,
			rule, "does every call release its slot, also when it fails?");
	}
}

static void refuse_without_budget(struct play *p)
{
	fail_every_other(p, RETRY_TOKENS / 2, MAX_ATTEMPTS - 1);
	burst(p, 6 * SLOTS, PATIENT_MS); /* the refused calls earn no retries */
	fail_every_other(p, RETRY_TOKENS / 2, MAX_ATTEMPTS - 1);
}

static void exhaust_tenant(struct play *p, const char *tenant, int backend)
{
	for (int i = 0; i < TENANT_BURST + 5; i++)
		need_reply(p, call_as(p, tenant, backend, PATIENT_MS));
}

/* Hundreds of tenants call once, while one whose name begins theirs stays over its limit. */
static void call_as_many_tenants(struct play *p)
{
	enum { TENANTS = 270 };
	exhaust_tenant(p, "t1", N2);
	for (int i = 0; i < TENANTS; i++) {
		need_success_under(p, RULE_RATE_LIMIT, call_as(p, i ? play_text(p, "t1%d", i) : "t", N2, PATIENT_MS),
			"this is the tenant's first call",
			"does each tenant have its own bucket, which starts full, however many there are? "
			"Are whole names compared?");
		if (i % 4 == 0)
			need_reply(p, call_as(p, "t1", N2, PATIENT_MS));
	}
	exhaust_tenant(p, "t1", N2);
	exhaust_tenant(p, "newcomer", N2);
}

/* The first calls after the open period get no attempt, so none of them can be the probe. */
static void refuse_probe(struct play *p)
{
	open_breaker(p);
	play_for(p, MOST_OPEN_MS + MARGIN_MS);
	exhaust_tenant(p, "greedy", N3);
	for (int i = 0; i < 2; i++)
		call_as(p, "greedy", N3, PATIENT_MS);
	need_reply(p, call_as(p, "greedy", N2, PATIENT_MS));
	play_wait(p, call(p, N2, 0));
	close_breakers(p, "after the open period, one call was over its rate limit, and one had no time left. "
		"Does the breaker wait for a probe that was never sent?");
}

static void play_rate(struct play *p)
{
	enum { CALLS = 100, GAP_MS = 10 };
	const char *rule = "rate limit: a tenant gets 20 calls per second, and a burst of 10";
	need_reply(p, call_as(p, "greedy", N2, PATIENT_MS));
	play_for(p, 1000);
	int64_t began_ms = play_elapsed_ms(p);
	size_t mark = proxy_mark(p);
	int admitted = 0;
	for (int i = 0; i < CALLS; i++) {
		const struct op *op = call_as(p, "greedy", N2, PATIENT_MS);
		need_reply(p, op);
		admitted += op->status == OP_OK;
		if (i % 20 == 19)
			need_success_under(p, RULE_RATE_LIMIT, call_as(p, "modest", N2, PATIENT_MS),
				"this tenant is within its limit",
				"which check refused this call? Does each tenant have its own bucket? Does a refused call count as a "
				"failure of the backend?");
		play_for(p, GAP_MS);
	}
	int most = TENANT_BURST + (int)((play_elapsed_ms(p) - began_ms) * TENANT_RATE / 1000) + 1;
	need_few_calls(p, RULE_RATE_LIMIT, first_admission_beyond(p, mark, "greedy", most), "admitted of 100 calls",
		admitted, most, rule,
		"how many tokens did the bucket hold at each call? Does each call take a token? Does the bucket stop filling "
		"at 10 tokens while the tenant is idle?");
	need_many_under(p, RULE_RATE_LIMIT, "admitted of 100 calls", admitted, TENANT_BURST + TENANT_RATE - 3, rule,
		"does the bucket refill continuously? Are fractions of a token lost when calls come every 10 ms?");
}

/* --- overload --- */

/* Each job has time for its wait, so none may be shed. need_backend_rules checks when they end. */
static void queue_many_jobs(struct play *p)
{
	enum { JOBS = 68, SERVICE_MS = 30 };
	tune_backend(p, N3, SERVICE_MS, 0);
	size_t mark = proxy_mark(p);
	for (int i = 0; i < JOBS; i++)
		send_work(p, N3, 2 * JOBS * SERVICE_MS);
	for (size_t i = mark; i < mark + JOBS; i++)
		need_success_under(p, RULE_SHEDDING, history_at(play_history(p), i), "this job can end in time",
			"does the backend queue every job that fits into its timeout, however many are waiting?");
}

static void play_shed(struct play *p)
{
	enum { JOBS = 10, FITTING = 3, SERVICE_MS = 100, TIMEOUT_MS = 350 };
	const struct op *jobs[JOBS];
	tune_backend(p, N2, SERVICE_MS, 0);
	for (int i = 0; i < JOBS; i++)
		jobs[i] = send_work(p, N2, TIMEOUT_MS);
	for (int i = 0; i < JOBS; i++) {
		if (i < FITTING)
			need_success_under(p, RULE_SHEDDING, jobs[i], "this job can end in time",
				"how does the backend compute when a job would end?");
		need_reply(p, jobs[i]);
		bool is_shed = jobs[i]->status != OP_OK && ms_since_call(jobs[i], jobs[i]->return_ns) <= slack_ms(p);
		if (i >= FITTING && !is_shed && play_supports(p, EXACT_TIME, "the check that late jobs are refused"))
			fail_reply(p, jobs[i], (struct finding){ .kind = FINDING_COST,
				.rule = "load shedding: a job that would end late is refused",
				.expected = play_text(p, "error 11 immediately: job %d would end after its timeout of 350 ms", i + 1),
				.seen = say_answer(p, jobs[i]),
				.hint = "does the backend compare its backlog with the job's timeout_ms?",
				.lesson_rule = RULE_SHEDDING });
	}
	need_success_under(p, RULE_SHEDDING, send_work(p, N2, TIMEOUT_MS), "the backend is idle",
		"does a refused job add to the backlog?");
}

enum { LOADED_SERVICE_MS = 20, LOADED_TIMEOUT_MS = 1000 };

static void need_goodput(struct play *p, int lesson_rule, size_t mark, const char *what, int least, const char *hint)
{
	need_replies(p, mark);
	need_many_under(p, lesson_rule, what, successes_since(p, mark), play_supports(p, EXACT_TIME,
		"the bound on goodput") ? least : 0,
		"goodput: a backend's capacity goes to calls that succeed", hint);
}

static void play_goodput(struct play *p)
{
	tune_backend(p, N2, LOADED_SERVICE_MS, 0);
	need_goodput(p, RULE_GOODPUT, offer_load(p, 140, 7, LOADED_TIMEOUT_MS), "successes at three times the capacity", 40,
		"do the calls that the bulkhead refuses count as failures, and open the breaker? "
		"Do jobs wait until they time out?");
}

/* The load is 80 % of the capacity throughout. With three attempts for each call it is 240 %. */
static void play_metastable(struct play *p)
{
	enum { GAP_MS = 25, PER_SECOND = 1000 / GAP_MS };
	tune_backend(p, N2, LOADED_SERVICE_MS, 0);
	play_pause(p, N2);
	offer_load(p, PER_SECOND, GAP_MS, LOADED_TIMEOUT_MS);
	play_resume(p, N2);
	offer_load(p, PER_SECOND * 3 / 2, GAP_MS, LOADED_TIMEOUT_MS);
	need_goodput(p, RULE_METASTABILITY, offer_load(p, PER_SECOND, GAP_MS, LOADED_TIMEOUT_MS),
		"successes of 40 calls after the pause", 36,
		"is this a retry storm, in which n2 runs only jobs that have timed out? If n2 is idle, "
		"is the breaker still open?");
	need_replies(p, 0);
}

/* --- random workloads --- */

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const char *const tenants[] = { NULL, NULL, "red", "blue" };
	if (rng_below(rng, 8) == 0) {
		write_backend_request(p, op, rng, body);
		return;
	}
	op->key = random_backend(p, rng);
	op->value = rng_between(rng, 1, swarm_range(p, "timeout", 100, 700, 1000));
	if (op->value % 2 && swarm_option(p, "patient calls"))
		op->value += PATIENT_MS;
	const char *tenant = tenants[rng_below(rng, ARRAY_LEN(tenants))];
	if (tenant && swarm_option(p, "one tenant"))
		tenant = "red";
	if (tenant && swarm_option(p, "long names"))
		tenant = play_text(p, "%070d-%s", 0, tenant);
	write_call(p, op, body, call_fields(p, (int)op->key, op->value, tenant));
}

/* A slot that was lost during the faults, or released twice, shows only when all slots are needed. */
static void fill_bulkheads(struct play *p)
{
	play_for(p, MOST_OPEN_MS);
	for (int backend = 1; backend < play_nodes(p); backend++) {
		need_reply(p, probe(p, backend));
		play_for(p, 1);
		size_t mark = proxy_mark(p);
		for (int i = 0; i <= SLOTS; i++)
			probe(p, backend);
		need_replies(p, mark);
	}
	check(p);
}

static bool fills_bulkheads(struct play *p)
{
	return swarm_option(p, "full bulkheads") && play_seed(p) % 2;
}

static void recover(struct play *p)
{
	need_replies(p, 0);
	check(p);
	close_breakers(p, stuck_hint);
}

static void judge(struct play *p)
{
	if (!day_is_whole(p)) /* the phase has been left out */
		recover(p);
	need_backends_validate(p);
	need_odd_refused(p);
}

/* --- tables --- */

static const struct call calls[] = {
	BACKEND_CALLS,
	{ "call {id:int backend:text timeout_ms:int tenant?:text}", "call_ok {}", "has the gateway run a job on a backend",
		"11: the call was refused or has failed", CALL_WRITES, .to = "n1" },
	{ 0 },
};

static const struct part
	deadline = { .id = "deadline", .title = "deadlines" },
	retry = { .id = "retry", .title = "retries on a budget" },
	breaker = { .id = "breaker", .title = "the circuit breaker" },
	limit = { .id = "limit", .title = "bulkheads and rate limits" },
	overload = { .id = "overload", .title = "overload", .next = next_request, .settle_ms = 1, .judge = judge };

#define IN(group) .part = &(group), .nodes = 3
#define DIRECTED .check = check, .needs = MAY_MISS, STEADY_NETWORK
#define PLAY(function) .play = (function), DIRECTED

static const struct test tests[] = {
	{ .id = "deadline-backend", .title = "a backend runs jobs in order", .points = 6, IN(deadline), DIRECTED,
		.phases = PHASES(
		{ "queue", "one job fails, and four run in order", .play = play_backend },
		{ "tune", "a tune with the same values arrives between two jobs", .play = tune_while_busy }) },
	{ .id = "deadline-forward", .title = "the gateway forwards calls", .points = 6, IN(deadline), PLAY(play_forward) },
	{ .id = "deadline-expire", .title = "calls to a dead backend end in time", .points = 8, IN(deadline),
		PLAY(play_expire) },
	{ .id = "retry-transient", .title = "retries hide brief failures", .points = 8, IN(retry), DIRECTED,
		.phases = PHASES(
		{ "errors", "two attempts get errors", .play = play_transient },
		{ "loss", "an attempt is lost", .play = lose_attempt },
		{ "give-up", "every attempt fails", .play = fail_every_attempt }) },
	{ .id = "retry-budget", .title = "half of the calls fail", .points = 12, IN(retry), DIRECTED,
		.phases = PHASES(
		{ "drain", "40 calls may cause 15 retries; n3 keeps its own budget", .play = play_budget },
		{ "long", "200 more calls live on the tokens that they earn", .play = fail_for_long, .needs = EXACT_TIME },
		{ "compete", "concurrent calls compete for the last token", .play = compete_for_tokens,
			.needs = EXACT_TIME },
		{ "refill", "30 successful calls refill the budget", .play = refill_budget }) },
	{ .id = "breaker-open", .title = "a failing backend is left alone", .points = 8, IN(breaker), PLAY(play_open) },
	{ .id = "breaker-recover", .title = "a dead backend comes back", .points = 12, IN(breaker), DIRECTED,
		.phases = PHASES(
		{ "probe", "a dead backend gets one probe, and then restarts", .play = play_recover },
		{ "late-success", "an earlier attempt succeeds while the breaker is open", .play = succeed_late },
		{ "both", "both backends fail for 5 s", .play = fail_both, .needs = EXACT_TIME },
		{ "rare-failures", "failures come 11 s apart", .play = fail_rarely, .needs = EXACT_TIME },
		{ "budget", "the breaker closes while the retry budget is empty", .play = retry_after_closing,
			.needs = EXACT_TIME }) },
	{ .id = "limit-bulkhead", .title = "a slow backend gets eight slots", .points = 8, IN(limit), DIRECTED,
		.phases = PHASES(
		{ "slots", "eight of 24 concurrent calls are admitted, twice", .play = play_bulkhead },
		{ "budget", "calls are refused while the retry budget is empty", .play = refuse_without_budget,
			.needs = EXACT_TIME }) },
	{ .id = "limit-rate", .title = "one tenant sends too much", .points = 8, IN(limit), DIRECTED,
		.phases = PHASES(
		{ "greedy", "one tenant sends 100 calls per second, and another five", .play = play_rate },
		{ "tenants", "270 more tenants call once each", .play = call_as_many_tenants, .needs = EXACT_TIME },
		{ "probe", "calls are refused when a probe is due", .play = refuse_probe, .needs = EXACT_TIME }) },
	{ .id = "overload-shed", .title = "a backend refuses hopeless jobs", .points = 6, IN(overload), DIRECTED,
		.phases = PHASES(
		{ "shed", "ten jobs arrive, and three fit into their timeout", .play = play_shed },
		{ "long-queue", "68 jobs arrive, and all fit", .play = queue_many_jobs, .needs = EXACT_TIME }) },
	{ .id = "overload-goodput", .title = "three times the capacity", .points = 4, IN(overload), PLAY(play_goodput) },
	{ .id = "overload-recovery", .title = "goodput returns after a pause", .points = 6, IN(overload),
		PLAY(play_metastable) },
	{ .id = "overload-garbage", .title = "malformed requests are harmless", .points = 3, IN(overload),
		.day = { .garbage = true, .answered = 100 }, .phases = PHASES(
		{ "garbage", "malformed requests arrive among valid ones", .play = day_play },
		{ "recovery", "calls must succeed again", .play = recover, .slot = BEFORE_JUDGE }) },
	{ STORMS, .points = 5, IN(overload),
		.day = { .clients = 12, .rate = 80, .ms = 1500, .count = 150, .answer_ms = 5000,
			.weather = "squall for 1500ms" },
		.swarm = { .min_nodes = 2, .max_nodes = 3, .no_backoff = true }, .phases = PHASES(
		{ "faults", "calls arrive under random faults", .play = day_play },
		{ "recovery", "calls must succeed again", .play = recover, .slot = BEFORE_JUDGE },
		{ "bulkheads", "nine concurrent calls go to each backend", .play = fill_bulkheads, .slot = BEFORE_JUDGE,
			.needs = EXACT_TIME, .when = fills_bulkheads }) },
	{ 0 },
};

static void read_live_call(struct play *p, struct op *op)
{
	op->key = lane_find(play_lanes(p), slice_of(json_text(play_json(p, op->request), "backend")));
	if (lane_is_node(play_lanes(p), (int)op->key) && op->key != PROXY)
		proxy_live_request(p, op);
	else
		live_exclude(p, op, "a node did not refuse a call for an unknown backend");
}

static void watch_live(struct play *p, const struct event *e)
{
	const struct proxied_call *call = proxy_watch(p, e);
	if (call)
		check_route(p, call, e);
}

/* In a live run, only the user makes a backend slow or faulty. */
static void next_call(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	enum { CALL_MS = 1000 };
	write_call(p, op, body, call_fields(p, random_backend(p, rng), CALL_MS, NULL));
}

const struct lab lab_resilience = {
	.id = "resilience", .title = "deadlines, circuit breakers and overload", .stage = 8, .kind = LAB_LINES,
	.correct_patterns = "lost message",
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .min_nodes = 2, .next = next_call, .day.answer_ms = 5000 }),
		LIVE_EXAMPLES({ "n1 call" })),
	.tests = tests, .calls = calls, .watch = watch,
	.picture = &attempts_picture,
	.live = LIVE_CHECKS({ "validity, routing", "call", .request = read_live_call, .each = need_honest_success,
		.watch = watch_live }),
	.rules = LESSON_RULES(RULE(1, "injected failures"), RULE(4, "validity"), RULE(6, PROPERTY_MESSAGE_FORMAT),
	RULE(7, "availability"), RULE(22, "recovery"), RULE(23, "input validation"))
};

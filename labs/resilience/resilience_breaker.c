/* resilience_breaker.c - a model of the circuit breaker that holds for every threshold and open period in the lesson.
 *
 * Two things prove that a breaker is not closed: ten failures in a row, and a refusal that has no other reason. It
 * then stays so until a probe succeeds. Each earlier attempt was sent before the breaker opened, or was a probe itself.
 * Either way, the next probe comes at least an open period after it. */
#include "resilience.h"

/* A gateway may ask its breaker first, and then wait before the retry. */
enum { ASKED_EARLIER_MS = BACKOFF_MS + TOLERANCE_MS, PROBE_GAP_MS = LEAST_OPEN_MS - ASKED_EARLIER_MS };

struct breaker {
	const struct gateway *g;
	int backend;
	const struct gateway_event *attempt, *work_ok; /* the latest of each; or NULL */
	bool may_be_probe, follows_pause;              /* of that attempt */
	bool is_open;                                  /* or half-open. False: unknown */
	bool has_refused;                              /* a call, since it is known to be open */
	int64_t open_ns;                               /* it has been so since this time at the latest */
	uint64_t proof;                                /* the refusal, or the attempt that was the last failure */
	const struct event *late_success;              /* the latest work_ok since then that was not for a probe */
};

/* --- when a breaker may refuse --- */

/* The last success that no failure overlaps. It left the breaker closed, with a count of 0. */
static int64_t last_reset_ns(const struct gateway *g, int backend, int64_t t_ns)
{
	for (size_t i = g->attempts_n; i-- > 0;) {
		const struct attempt *a = &g->attempts[i];
		int64_t ended_ns = a->call->op->return_ns;
		if (backend_of(a->call) == backend && has_succeeded(a) && ended_ns < t_ns &&
			!possible_failures(g, backend, a->sent->t_ns, ended_ns))
			return ended_ns;
	}
	return 0;
}

/* An attempt counts from the arrival of its call, because it may wait in an outbox. */
static bool is_attempt_in_flight(const struct gateway *g, int backend, int64_t t_ns)
{
	for (const struct gateway_call *call = g->calls; call < g->calls + g->calls_n; call++)
		if (backend_of(call) == backend && call->attempts && call->op->call_ns <= t_ns && call->op->return_ns >= t_ns)
			return true;
	return false;
}

bool breaker_may_be_open(const struct gateway *g, int backend, int64_t t_ns)
{
	return possible_failures(g, backend, last_reset_ns(g, backend, t_ns), t_ns) >= LEAST_FAILURES &&
		(possible_failures(g, backend, t_ns - MS(MOST_OPEN_MS), t_ns) || is_attempt_in_flight(g, backend, t_ns));
}

/* --- when it must --- */

static void note_open(struct breaker *b, int64_t t_ns, uint64_t proof)
{
	if (b->is_open)
		return;
	b->is_open = true;
	b->has_refused = false;
	b->open_ns = t_ns;
	b->proof = proof;
	b->late_success = NULL;
}

/* Counts only attempts that were sent after the last success, and that have certainly failed before this time. */
static void count_failures(struct breaker *b, int64_t t_ns)
{
	const struct gateway *g = b->g;
	const struct attempt *latest = NULL;
	int failures = 0;
	for (const struct attempt *a = g->attempts; a < g->attempts + g->attempts_n && a->sent->t_ns < t_ns; a++) {
		if (backend_of(a->call) != b->backend || a->call->got_work_ok || a->ended_ns >= t_ns ||
			(b->work_ok && a->sent->t_ns <= b->work_ok->e->t_ns) ||
			deadline_of(a->call) - a->sent->t_ns < MS(SHORT_TIMEOUT_MS))
			continue;
		latest = !latest || a->ended_ns > latest->ended_ns ? a : latest;
		if (++failures == MOST_FAILURES) {
			note_open(b, latest->ended_ns, latest->sent->seq);
			return;
		}
	}
}

static const char *say_proof(const struct breaker *b)
{
	struct play *p = b->g->p;
	if (trace_at(play_trace(p), b->proof)->kind == EVENT_REPLY)
		return play_text(p, "the breaker had refused a call at %s", say_time(p, b->open_ns));
	return play_text(p, "%d attempts in a row had failed by %s", MOST_FAILURES, say_time(p, b->open_ns));
}

static const char *hint_for(const struct breaker *b, const struct gateway_event *attempt)
{
	if (b->late_success)
		return play_text(b->g->p, "a work_ok arrived at %s, for an attempt that began before the breaker opened. Does "
			"only the probe's success close the breaker?", say_time(b->g->p, b->late_success->t_ns));
	if (b->follows_pause)
		return "no attempt was made for seconds before these. Do the count of failures and the breaker's state last, "
			"however far apart the attempts are? If so: are other calls refused while the probe is in flight?";
	if (!b->has_refused)
		return "the breaker has refused no call since then. Does it count errors and timeouts, and open after five in "
			"a row? Does n1 ask the breaker before every attempt?";
	if (attempt->e != attempt->call->first)
		return "this attempt is a retry. Does n1 ask the breaker before every attempt?";
	if (b->may_be_probe)
		return "are other calls refused while the probe is in flight? Does a failed probe open the breaker again?";
	return "does the breaker count errors and timeouts, open after five in a row, and stay open for a second?";
}

static int rule_for(const struct breaker *b)
{
	if (b->late_success)
		return RULE_CLOSING;
	if (!b->has_refused)
		return RULE_OPENING;
	bool follows_probe = b->may_be_probe && b->attempt->e->t_ns > b->open_ns;
	return follows_probe ? RULE_ONE_PROBE : RULE_FAILING_FAST;
}

[[noreturn]] static void fail_attempt_while_open(const struct breaker *b, const struct gateway_event *attempt)
{
	struct play *p = b->g->p;
	bool proof_is_refusal = trace_at(play_trace(p), b->proof)->kind == EVENT_REPLY;
	struct finding f = { .kind = FINDING_COST, .rule = "circuit breaker: an open breaker lets only a probe through",
		.expected = play_text(p,
			"at least %d ms between two attempts at %s, because %s, and no probe has succeeded since",
			LEAST_OPEN_MS, play_node_name(p, b->backend), say_proof(b)),
		.seen = play_text(p, "%s, %lld ms after the previous attempt", say_event(p, attempt->e->seq),
			(long long)((attempt->e->t_ns - b->attempt->e->t_ns) / NS_PER_MS)),
		.hint = hint_for(b, attempt), .nodes = lane_bit(PROXY) | lane_bit(b->backend), .t_ns = attempt->e->t_ns,
		.lesson_rule = rule_for(b), .subject = SUBJECT("backend", play_node_name(p, b->backend), 0),
		.claims = { CLAIM(b->proof, proof_is_refusal ? "refused a call to it" : "made a failing attempt"),
			CLAIM(b->attempt->e->seq == b->proof ? 0 : b->attempt->e->seq, "sent it an attempt"),
			CLAIM(b->late_success ? b->late_success->seq : 0, "got a late work_ok"),
			CLAIM_WRONG(attempt->e->seq, "sent it another") } };
	finding_add_evidence(&f, b->attempt->e->seq);
	finding_add_evidence(&f, b->proof);
	if (b->late_success)
		finding_add_evidence(&f, b->late_success->seq);
	finding_add_evidence(&f, attempt->e->seq);
	play_fail(p, &f);
}

static void on_attempt(struct breaker *b, const struct gateway_event *attempt)
{
	int64_t t_ns = attempt->e->t_ns;
	int64_t asked_ns = attempt->e == attempt->call->first ? attempt->call->op->call_ns : t_ns - MS(ASKED_EARLIER_MS);
	bool may_be_probe = !b->attempt || t_ns - b->attempt->e->t_ns >= MS(PROBE_GAP_MS);
	if (!b->is_open)
		count_failures(b, t_ns);
	if (b->is_open && b->open_ns < asked_ns && !may_be_probe)
		fail_attempt_while_open(b, attempt);
	b->follows_pause = b->attempt && t_ns - b->attempt->e->t_ns > MS(5 * MOST_OPEN_MS);
	b->attempt = attempt;
	b->may_be_probe = may_be_probe;
	b->late_success = NULL;
}

static void on_work_ok(struct breaker *b, const struct gateway_event *work_ok)
{
	if (!b->is_open)
		count_failures(b, work_ok->e->t_ns);
	if (b->may_be_probe && b->attempt->call == work_ok->call)
		b->is_open = false;
	b->late_success = work_ok->e;
	b->work_ok = work_ok;
}

/* A node with several threads may not yet have read a work_ok that arrived at the same instant. */
static void on_refusal(struct breaker *b, const struct gateway_event *refusal)
{
	if (!may_be_limited(b->g, refusal->call) && (!b->work_ok || b->work_ok->e->t_ns < refusal->call->op->call_ns)) {
		note_open(b, refusal->e->t_ns, refusal->e->seq);
		b->has_refused = true;
	}
}

void need_breaker(const struct gateway *g, int backend)
{
	struct breaker b = { .g = g, .backend = backend };
	for (const struct gateway_event *event = g->events; event < g->events + g->events_n; event++) {
		if (backend_of(event->call) != backend)
			continue;
		if (event->kind == GATEWAY_ATTEMPT)
			on_attempt(&b, event);
		else if (event->kind == GATEWAY_WORK_OK)
			on_work_ok(&b, event);
		else
			on_refusal(&b, event);
	}
}

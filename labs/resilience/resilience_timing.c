/* resilience_timing.c - when the gateway acts: it does not queue a call, end an attempt early, or retry late. */
#include "resilience.h"

#include "wording.h"

#define GUIDE SOURCE_GUIDE ", Contract"

static const struct wording
	queued = { "forwarding: a call is admitted or refused immediately", GUIDE,
		"an attempt or error 11 as soon as {x} arrives", "{y}, {0} ms after its arrival",
		"does a call wait for a slot, a token or another call? It must not be queued", .kind = FINDING_OTHER,
		.lesson_rule = RULE_FORWARDING, .claims = { CLAIM('a', "received it"), CLAIM_WRONG('b', "waited {0} ms") } },
	early = { "attempts: n1 waits for a reply until the attempt times out", GUIDE,
		"call_ok after a work_ok, and otherwise a wait of {1} ms for the attempt of {x}",
		"{y}, {0} ms after the attempt, although the backend had sent no error",
		"does each attempt have its own timer of 300 ms, or of the time that is left? Can another attempt's timer or "
		"reply end it?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_RETRIES,
		.claims = { CLAIM('a', "made an attempt"), CLAIM_WRONG('b', "gave up after {0} ms") } },
	late = { "attempts: a retry begins within 50 ms of a failure", GUIDE,
		"a retry of {x} within 50 ms after its attempt has failed", "{y}, {0} ms after {z}",
		"does an attempt fail after 300 ms without a reply, and immediately on an error? "
		"Is the backoff at most 50 ms?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_RETRIES, .claims = { CLAIM_WRONG('b', "retried after {0} ms") } };

enum { LATEST_MS = BACKOFF_MS + TOLERANCE_MS };

static int64_t ms_between(const struct event *from, const struct event *to)
{
	return (to->t_ns - from->t_ns) / NS_PER_MS;
}

/* The call's next attempt after this place of the trace, or else its reply. */
static const struct event *next_action(const struct gateway *g, const struct gateway_call *call, uint64_t seq)
{
	for (const struct attempt *a = g->attempts; a < g->attempts + g->attempts_n; a++)
		if (a->call == call && a->sent->seq > seq && a->sent->seq < call->op->return_seq)
			return a->sent;
	return trace_at(play_trace(g->p), call->op->return_seq);
}

/* If the attempt has no msg_id, any message without a request may be its reply. */
static bool is_reply_to(const struct gateway *g, const struct attempt *a, const struct event *reply)
{
	const struct trace *t = play_trace(g->p);
	return trace_request(t, reply) ? trace_answers(t, reply, a->sent) : !trace_is_request(t, a->sent);
}

static bool is_reply_to_call(const struct gateway *g, const struct gateway_call *call, const struct event *reply)
{
	for (const struct attempt *a = g->attempts; a < g->attempts + g->attempts_n; a++)
		if (a->call == call && is_reply_to(g, a, reply))
			return true;
	return false;
}

/* The first error that arrived during the attempt, for it or, unless `own`, for any attempt of its call; or NULL. */
static const struct event *error_during(const struct gateway *g, const struct attempt *a, const struct event *end,
	bool own)
{
	const struct trace *t = play_trace(g->p);
	for (uint64_t seq = a->sent->seq + 1; seq < end->seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_RECV && e->dst == PROXY && e->src == a->sent->dst &&
			slice_is(trace_type_name(t, e->type), "error") &&
			(own ? trace_answers(t, e, a->sent) : is_reply_to_call(g, a->call, e)))
			return e;
	}
	return NULL;
}

/* With less than a second left, a gateway may divide the time among its attempts, and then says so in `timeout_ms`. */
static int64_t least_wait_ms(const struct gateway *g, const struct attempt *a)
{
	int64_t left_ms = (deadline_of(a->call) - a->sent->t_ns) / NS_PER_MS - SHORT_TIMEOUT_MS;
	int64_t ms = left_ms >= 1000 ? ATTEMPT_MS : need_int_field(g->p, a->sent, "timeout_ms");
	ms = ms < left_ms ? ms : left_ms;
	return ms < ATTEMPT_MS ? ms : ATTEMPT_MS;
}

static void check_end(const struct gateway *g, const struct attempt *a)
{
	struct play *p = g->p;
	const struct op *op = a->call->op;
	const struct event *end = next_action(g, a->call, a->sent->seq);
	if (end->seq == op->return_seq && op->status == OP_OK)
		return;
	if (ms_between(a->sent, end) + TOLERANCE_MS < least_wait_ms(g, a) && !error_during(g, a, end, false))
		FAIL_AS(p, &early, .at = { a->sent->seq, end->seq }, .n = { ms_between(a->sent, end), least_wait_ms(g, a) },
			.text = { play_quote(p, op->request), say_event(p, end->seq) }, .subject = proxy_subject(p, op));
	if (end->seq == op->return_seq) /* after the last attempt, n1 may wait for a late work_ok until the deadline */
		return;
	const struct event *error = error_during(g, a, end, true), *since = error ? error : a->sent;
	if (ms_between(since, end) > (error ? 0 : ATTEMPT_MS) + LATEST_MS)
		FAIL_AS(p, &late, .at = { since->seq, end->seq }, .n = { ms_between(since, end) },
			.text = { play_quote(p, op->request), say_event(p, end->seq),
				error ? "the backend's error" : "the attempt" },
			.subject = proxy_subject(p, op),
			.claims = { CLAIM(since->seq, error ? "got an error" : "made an attempt") });
}

static void check_start(const struct gateway *g, const struct gateway_call *call)
{
	struct play *p = g->p;
	const struct event *arrival = trace_at(play_trace(p), call->op->call_seq), *first = next_action(g, call, 0);
	if (ms_between(arrival, first) > LATEST_MS && call->op->value >= SHORT_TIMEOUT_MS)
		FAIL_AS(p, &queued, .at = { arrival->seq, first->seq }, .n = { ms_between(arrival, first) },
			.text = { play_quote(p, call->op->request), say_event(p, first->seq) },
			.subject = proxy_subject(p, call->op));
}

void need_timing(const struct gateway *g, enum lesson_part part)
{
	for (const struct gateway_call *call = g->calls; call < g->calls + g->calls_n; call++)
		if (call->op->return_seq)
			check_start(g, call);
	for (const struct attempt *a = g->attempts; a < g->attempts + g->attempts_n && part >= PART_RETRY; a++)
		if (a->call->op->return_seq > a->sent->seq)
			check_end(g, a);
}

/* proxy.c - see proxy.h. In a test, a request's ID is its position in the history plus FIRST_ID. */
#include "proxy.h"

#include "base/array.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/costs.h"
#include "judge/play/faults/swarm.h"
#include "judge/rules/validation.h"
#include "trace/canon.h"
#include "trace/field.h"

enum { FIRST_ID = 1001, PROBE_MS = 100 };

const struct proxied_call *proxied(const struct op *op)
{
	return op->data;
}

size_t proxy_mark(const struct play *p)
{
	return history_count(play_history(p));
}

/* A live run's calls, by the live_index_of their IDs. */
struct typed_calls {
	struct proxied_call **at;
	size_t n, cap;
};

static struct proxied_call **typed_call(struct play *p, int64_t id)
{
	struct typed_calls *calls = PLAY_STATE(p, struct typed_calls);
	size_t index = (size_t)live_index_of(p, play_text(p, "%lld", (long long)id));
	if (index == calls->n)
		ARENA_APPEND(play_arena(p), calls->at, calls->n, calls->cap, NULL);
	return &calls->at[index];
}

struct proxied_call *proxy_call_in(struct play *p, struct slice body)
{
	int64_t id = field_int_or(body, "id", 0);
	if (play_is_live(p))
		return *typed_call(p, id);
	if (id < FIRST_ID || (uint64_t)(id - FIRST_ID) >= proxy_mark(p))
		return NULL;
	return history_at(play_history(p), (size_t)(id - FIRST_ID))->data;
}

const struct proxied_call *proxy_watch(struct play *p, const struct event *e)
{
	if (e->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
		return NULL;
	struct slice type = trace_type_name(play_trace(p), e->type);
	bool is_attempt = e->src == PROXY && slice_is(type, "work");
	struct proxied_call *call = is_attempt || slice_is(type, "work_ok") ? proxy_call_in(p, e->text) : NULL;
	if (!call)
		return NULL;
	if (!is_attempt) {
		call->served_by |= lane_bit(e->src);
		call->served = call->served ? call->served : e->seq;
		return NULL;
	}
	if (call->attempts++ == 0) {
		call->first_host = e->dst;
		call->first_sent = e->seq;
	}
	call->last_host = e->dst;
	call->last_sent = e->seq;
	call->tried |= lane_bit(e->dst);
	return call;
}

int lesson_part(const struct play *p)
{
	const struct part *own = play_test(p)->part;
	int position = 0;
	for (const struct test *t = play_lab(p)->tests; own && own->id && t->id; t++) {
		position += t > play_lab(p)->tests && t->part != t[-1].part;
		if (t->part && strcmp(t->part->id, own->id) == 0)
			return position;
	}
	return 0;
}

/* --- requests --- */

static void track(struct play *p, struct op *op)
{
	struct proxied_call *call = arena_zero(play_arena(p), sizeof *call);
	call->op = op;
	op->data = call;
}

void proxy_live_request(struct play *p, struct op *op)
{
	int64_t id = field_int_or(op->request, "id", 0);
	if (op->node != PROXY) {
		live_exclude(p, op, NULL);
		return;
	}
	if (*typed_call(p, id))
		play_unknown(p, play_text(p, "two calls have the id %lld, and the checker cannot tell their attempts apart",
			(long long)id));
	track(p, op);
	*typed_call(p, id) = op->data;
}

static const char *call_body(struct play *p, size_t position, const char *fields)
{
	return play_text(p, "{\"type\":\"call\",\"id\":%zu,%s}", FIRST_ID + position, fields);
}

static const char *work_body(struct play *p, size_t position, int64_t timeout_ms)
{
	return play_text(p, "{\"type\":\"work\",\"id\":%zu,\"timeout_ms\":%lld}", FIRST_ID + position,
		(long long)timeout_ms);
}

static const char *tune_body(struct play *p, int64_t service_ms, int64_t fail_next)
{
	return play_text(p, "{\"type\":\"tune\",\"service_ms\":%lld,\"fail_next\":%lld}", (long long)service_ms,
		(long long)fail_next);
}

struct op *send_call(struct play *p, const char *fields)
{
	struct op *op = play_send(p, PROXY, "%s", call_body(p, proxy_mark(p), fields));
	track(p, op);
	return op;
}

struct op *send_work(struct play *p, int backend, int64_t timeout_ms)
{
	return play_send(p, backend, "%s", work_body(p, proxy_mark(p), timeout_ms));
}

void tune_backend(struct play *p, int backend, int64_t service_ms, int64_t fail_next)
{
	need_answer(p, play_ask(p, backend, "%s", tune_body(p, service_ms, fail_next)));
}

void delay_backend(struct play *p, int backend, int64_t ms)
{
	play_latency(p, lane_bit(PROXY), lane_bit(backend), ms, 0, DIST_CONSTANT);
	play_latency(p, lane_bit(backend), lane_bit(PROXY), ms, 0, DIST_CONSTANT);
}

int random_backend(struct play *p, struct rng *rng)
{
	return 1 + (int)rng_below(rng, (uint64_t)play_nodes(p) - 1);
}

void write_call(struct play *p, struct op *op, struct buf *body, const char *fields)
{
	op->node = PROXY;
	track(p, op);
	buf_str(body, call_body(p, proxy_mark(p) - 1, fields));
}

void write_backend_request(struct play *p, struct op *op, struct rng *rng, struct buf *body)
{
	op->node = random_backend(p, rng);
	int64_t service_ms = rng_between(rng, 0, 60), fail_next = rng_between(rng, 0, 8);
	buf_str(body, rng_below(rng, 3) ? tune_body(p, service_ms, fail_next) : work_body(p, proxy_mark(p) - 1, 200));
}

/* --- checks --- */

int attempts_since(const struct play *p, size_t mark, int backend)
{
	int n = 0;
	for (size_t i = mark; i < proxy_mark(p); i++) {
		const struct proxied_call *call = proxied(history_at(play_history(p), i));
		if (call && backend == ANY_NODE)
			n += call->attempts;
		else if (call && call->attempts)
			n += (call->first_host == backend) + (call->last_host == backend) * (call->attempts - 1);
	}
	return n;
}

int successes_since(const struct play *p, size_t mark)
{
	int n = 0;
	for (size_t i = mark; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		n += proxied(op) && op->status == OP_OK;
	}
	return n;
}

void need_few_calls(struct play *p, int lesson_rule, uint64_t excess, const char *what, int count, int most,
	const char *rule, const char *hint)
{
	play_measure(p, what, count, "", play_text(p, "<= %d", most));
	const struct proxied_call *call = excess ? proxy_call_in(p, trace_at(play_trace(p), excess)->text) : NULL;
	if (count > most)
		FAIL(p, .kind = FINDING_COST, .rule = rule, .expected = play_text(p, "%s: at most %d", what, most),
			.seen = play_text(p, "the test counted %d", count), .hint = hint, .nodes = lane_bit(PROXY),
			.lesson_rule = lesson_rule, .property = "call limit",
			.claims = { CLAIM(call ? call->op->call_seq : 0, "got this call"), CLAIM_EXCESS(excess) });
}

void need_many_calls(struct play *p, int lesson_rule, const struct op *refusal, const char *what, int count, int least,
	const char *rule, const char *hint)
{
	play_measure(p, what, count, "", play_text(p, ">= %d", least));
	if (count >= least)
		return;
	struct finding f = { .kind = FINDING_LIVENESS, .rule = rule,
		.expected = play_text(p, "%s: at least %d", what, least), .seen = play_text(p, "the test counted %d", count),
		.hint = hint, .nodes = lane_bit(PROXY), .lesson_rule = lesson_rule, .property = "call limit" };
	if (refusal)
		finding_add_claim(&f, (struct finding_claim)CLAIM_WRONG(refusal->return_seq, "refused this call"));
	play_fail(p, &f);
}

void need_many_under(struct play *p, int lesson_rule, const char *what, int count, int least, const char *rule,
	const char *hint)
{
	need_many_calls(p, lesson_rule, NULL, what, count, least, rule, hint);
}

void need_honest_success(struct play *p, const struct op *op)
{
	const struct proxied_call *call = proxied(op);
	if (call && op->status == OP_OK && !(call->served_by & call->tried))
		fail_reply(p, op, (struct finding){ .kind = FINDING_SAFETY,
			.rule = "validity: a call succeeds only if a backend has run it",
			.expected = "work with the call's id, and work_ok with that id, before call_ok",
			.seen = play_text(p, "%s, but no backend had sent such a work_ok", say_answer(p, op)),
			.hint = call->attempts ? "does n1 wait for the backend's reply, and check its type? Does work_ok carry "
				"the call's id?" : "n1 sent no work with this call's id. Does it forward the call, with that id?",
			.property = "validity" });
}

void need_reply(struct play *p, const struct op *op)
{
	play_wait(p, op);
	need_keys(p, op);
	if (op->status != OP_OK && op->code != ERROR_REFUSED && op->code != ERROR_OUTCOME_UNKNOWN)
		need_answer(p, op);
	need_honest_success(p, op);
}

void need_success_under(struct play *p, int lesson_rule, const struct op *op, const char *because, const char *hint)
{
	need_reply(p, op);
	if (op->status != OP_OK)
		fail_reply(p, op, (struct finding){ .kind = FINDING_LIVENESS,
			.rule = "availability: a request that can be served succeeds",
			.expected = play_text(p, "%s_ok, because %s", op->f, because), .seen = say_answer(p, op), .hint = hint,
			.lesson_rule = lesson_rule, .property = "availability" });
}

void need_success(struct play *p, const struct op *op, const char *because, const char *hint)
{
	need_success_under(p, 0, op, because, hint);
}

void need_injected_failure(struct play *p, int backend, int64_t service_ms)
{
	tune_backend(p, backend, service_ms, 1);
	const struct op *faulty = send_work(p, backend, 2000);
	need_reply(p, faulty);
	if (faulty->code != ERROR_REFUSED)
		fail_reply(p, faulty, (struct finding){ .rule = "a backend fails when it is told to", .seen = say_answer(p,
			faulty), .kind = FINDING_OTHER,
			.expected = "error 11, because fail_next is 1", .hint = "does the work handler look at fail_next?",
			.property = "injected failures" });
}

void need_backends_validate(struct play *p)
{
	static const char *const requests[] = { "{\"type\":\"work\",\"id\":1}",
		"{\"type\":\"tune\",\"service_ms\":0,\"fail_next\":\"all\"}", NULL };
	need_rejected(p, play_nodes(p) - 1, requests);
}

void need_replies(struct play *p, size_t mark)
{
	for (size_t i = mark; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (proxied(op) && op_counts(op))
			need_reply(p, op);
	}
}

void need_service_restored(struct play *p, const struct op *(*send)(struct play *, int arg), int arg, int64_t limit_ms,
	const char *hint)
{
	const struct op *op;
	for (int backend = 1; backend < play_nodes(p); backend++)
		tune_backend(p, backend, 0, 0);
	int64_t until_ms = play_elapsed_ms(p) + limit_ms + swarm_recovery_ms(p);
	for (;; play_for(p, PROBE_MS)) {
		bool is_last = play_elapsed_ms(p) >= until_ms;
		op = send(p, arg);
		need_reply(p, op);
		if (op->status == OP_OK || is_last)
			break;
	}
	if (op->status != OP_OK)
		fail_reply(p, op, (struct finding){ .kind = FINDING_LIVENESS, .property = "recovery",
			.rule = "availability: a request that can be served succeeds", .seen = say_answer(p, op), .hint = hint,
			.expected = play_text(p, "call_ok, because all backends have been healthy for %s",
			say_duration_ms(p, limit_ms)) });
}

/* --- findings --- */

struct finding_subject proxy_subject(struct play *p, const struct op *op)
{
	const char *id = play_text(p, "%lld", (long long)field_int_or(op->request, "id", 0));
	return (struct finding_subject)SUBJECT(proxied(op) ? "call" : "job", id, op->call_seq);
}

const char *proxy_outcome(struct play *p, const struct op *op)
{
	return op->status == OP_OK ? play_text(p, "answered %s_ok", op->f) : play_text(p, "answered error %d", op->code);
}

static void claim_attempts(struct play *p, struct finding *f, const struct proxied_call *call, bool last_is_wrong)
{
	struct finding_claim last = CLAIM(call->last_sent, play_text(p, "%s %s", call->attempts > 1 ? "retried at" :
		"sent it to", play_node_name(p, call->last_host)));
	last.is_wrong = last_is_wrong;
	if (call->attempts > 1)
		finding_add_claim(f, (struct finding_claim)CLAIM(call->first_sent, play_text(p, "sent it to %s",
			play_node_name(p, call->first_host))));
	if (call->served)
		finding_add_claim(f, (struct finding_claim)CLAIM(call->served, "ran it"));
	finding_add_claim(f, last);
}

[[noreturn]] void (fail_reply)(struct play *p, const struct op *op, struct finding f)
{
	f.subject = proxy_subject(p, op);
	if (proxied(op) && proxied(op)->attempts)
		claim_attempts(p, &f, proxied(op), false);
	finding_add_claim(&f, (struct finding_claim)CLAIM_WRONG(op->return_seq, proxy_outcome(p, op)));
	(play_fail_ops)(p, OPS(op), f);
}

[[noreturn]] void (fail_attempt)(struct play *p, const struct proxied_call *call, struct finding f)
{
	f.subject = proxy_subject(p, call->op);
	claim_attempts(p, &f, call, true);
	f.nodes = lane_bit(PROXY) | call->tried;
	f.evidence[0] = call->op->call_seq;
	f.evidence[1] = call->first_sent;
	f.evidence[2] = call->attempts > 1 ? call->last_sent : 0;
	(play_fail)(p, &f);
}

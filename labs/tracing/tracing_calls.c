/* tracing_calls.c - generates call trees, follows their messages, and checks the context that these carry. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "buf_take.h"
#include "scene.h"
#include "phase.h"
#include "tracing.h"
#include "wording.h"

#define W3C "W3C Trace Context, section 3"

enum { TRACEPARENT_BYTES = 55, REQUEST_TIMEOUT_MS = 10000 };

static const struct wording
	unknown_job = { "Message format: a call is a work request for a job of the tree", SOURCE_GUIDE ", part 1",
		"work with the fields of a call, sent to the node that the call names", "{a} sent {x}",
		"does {a} copy job, delay_ms and steps from the call?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_CALLS, .subject = SUBJECT("message", "work", 0),
		.claims = { CLAIM_WRONG('a', "sent one for no call") } },
	no_context = { "Context propagation: every call carries a valid traceparent", W3C,
		"a traceparent of version 00 in the call of {x}", "{a} sent {y}",
		"does {a} put the context into every call, also in a trace that is not sampled?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_PROPAGATION, .subject = JOB_X, .claims = { CLAIM_WRONG('a', "sent no valid context") } },
	wrong_trace = { "Context propagation: a call belongs to the trace of its cause", W3C,
		"the trace ID {y} in the call of {x}", "{a} sent the trace ID {z}",
		"where does {a} keep the context while a job waits? Other jobs run in the meantime", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PROPAGATION, .subject = JOB_X,
		.claims = { CLAIM('b', "got the parent job"), CLAIM_WRONG('a', "called it in another trace") } },
	not_continued = { "Context propagation: a valid traceparent continues its trace", W3C, "the trace ID {x}",
		"{a} received the traceparent {y}, and replied with the trace ID {z}",
		"why does {a} reject this traceparent? A version above 00 may append fields", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CONTINUING, .subject = SUBJECT("trace", "{x}", 'a'),
		.claims = { CLAIM('a', "got its context"), CLAIM_WRONG('b', "named another trace") } },
	not_restarted = { "Context propagation: a request without a valid traceparent starts a new trace", W3C,
		"a new random trace ID of 32 lowercase hex digits", "{a} received the traceparent {x}, and {y}",
		"does {a} check the version, the length, the case and IDs of all zeros, and otherwise draw a new ID?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_CONTINUING, .subject = SUBJECT("request", "work", 'a'),
		.claims = { CLAIM('a', "got no valid context"), CLAIM_WRONG('b', "gave no new trace ID") } },
	wrong_state = { "Context propagation: tracestate travels with its traceparent", W3C,
		"{y} in the call of {x}", "{a} sent {z}",
		"does {a} keep each request's own tracestate, forward it unchanged and whole, and drop it when it starts a new "
		"trace?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TRACE_STATE, .subject = JOB_X,
		.claims = { CLAIM('b', "got the parent job"), CLAIM_WRONG('a', "sent a wrong tracestate") } },
	reused_id = { "Uniqueness: every attempt has its own span ID", SOURCE_GUIDE ", parts 1 and 3",
		"a new span ID in the call of {x}", "{a} sent {y}, which was already used at {@b}",
		"does {a} draw a new span ID for each message that it sends?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PROPAGATION, .subject = SUBJECT("span", "{y}", 'b'),
		.claims = { CLAIM('b', "had it in a message"), CLAIM_WRONG('a', "used it again") } },
	resampled = { "Consistent sampling: a trace has one sampling decision", SOURCE_GUIDE ", part 4",
		"the sampled flag {0} in the call of {x}, as at {@b}", "{a} sent the flag {1}",
		"does {a} inherit the decision from the lowest bit of the flags? Only the root of a new trace decides",
		.kind = FINDING_OTHER, .lesson_rule = RULE_CONSISTENT_SAMPLING, .subject = JOB_X,
		.claims = { CLAIM('b', "had the sampled flag {0}"), CLAIM_WRONG('a', "called it with flag {1}") } },
	not_called = { "Completion: every call of a job is made", SOURCE_GUIDE ", part 1",
		"{y} sends work for {x}", "it never did", "does {y} make every call of every step, however many there are?",
		.kind = FINDING_OTHER,
		.lesson_rule = RULE_CALLS, .subject = JOB_X, .claims = { CLAIM('a', "got the parent job") } },
	not_retried = { "Completion: a call without a reply is retried", SOURCE_GUIDE ", part 3",
		"a reply, or 3 attempts to call {x}", "{a} made {0}, and no reply arrived",
		"does {a} retry after 500 ms, and does the callee reply to each request?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_RETRIES, .subject = JOB_X, .claims = { CLAIM_WRONG('a', "made only {0} of 3 attempts") } },
	too_many = { "Bounded retries: a call gets at most three attempts", SOURCE_GUIDE ", part 3",
		"at most {0} attempts to call {x}, three for each request for {y}", "{a} made another at {@a}",
		"does {a} count the first attempt, and treat the call as ended after the third?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_RETRIES, .subject = JOB_X, .claims = { CLAIM_WRONG('a', "called it too often") } },
	no_delay = { "Delay: a job first waits for delay_ms", SOURCE_GUIDE ", part 1",
		"{y} waits {0} ms before {x} makes a call or replies", "it was requested at {@a}, and continued at {@b}",
		"does {y} set a timer for the job's delay_ms, and begin the first step only when it fires?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_DELAY, .subject = JOB_X,
		.claims = { CLAIM('a', "had to wait {0} ms"), CLAIM_WRONG('b', "took the next step too early") } },
	too_early = { "Step order: a job continues when all calls of a step have ended", SOURCE_GUIDE ", part 1",
		"{a} waits for the reply to {x}", "{a} continued at {@a}, but that reply arrived at {@b}",
		"does {a} count the open calls of the step?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_STEP_ORDER, .subject = JOB_X,
		.claims = { CLAIM_WRONG('a', "did not wait for it"), CLAIM('b', "got its reply") } },
	serial = { "Step order: the calls of a step are concurrent", SOURCE_GUIDE ", part 1",
		"{a} sends all calls of a step together", "{a} called {x} only at {@a}, after a reply at {@b}",
		"does {a} wait for one call before it makes the next of the same step?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_STEP_ORDER, .subject = JOB_X,
		.claims = { CLAIM('b', "got another call's reply"), CLAIM_WRONG('a', "called it only then") } };

enum { LARGE = -1 }; /* in place of a tree's depth */

static const char LOST_IN_RETRY[] = "this message is a retry. Does it get its context from the job's server span, as "
	"the first attempt did?";

bool is_hex_id(const char *id, size_t digits)
{
	return strlen(id) == digits && strspn(id, "0123456789abcdef") == digits && strspn(id, "0") < digits;
}

static bool parse_traceparent(const char *s, struct context *c)
{
	static const char form[] = "xx-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
	for (size_t i = 0; i < TRACEPARENT_BYTES; i++)
		if (!s[i] || !strchr(form[i] == 'x' ? "0123456789abcdef" : "-", s[i]))
			return false;
	char after = s[TRACEPARENT_BYTES];
	if (strncmp(s, "ff", 2) == 0 || (after && (after != '-' || strncmp(s, "00", 2) == 0)))
		return false;
	*c = (struct context){ .sampled = strchr("13579bdf", s[TRACEPARENT_BYTES - 1]) != NULL };
	memcpy(c->trace_id, s + 3, TRACE_ID_DIGITS);
	memcpy(c->span_id, s + 4 + TRACE_ID_DIGITS, SPAN_ID_DIGITS);
	return is_hex_id(c->trace_id, TRACE_ID_DIGITS) && is_hex_id(c->span_id, SPAN_ID_DIGITS);
}

/* --- the workload --- */

struct tracing *tracing_begin(struct play *p)
{
	struct tracing *t = arena_zero(play_arena(p), sizeof *t);
	t->last = &t->requests;
	play_set_data(p, t);
	return t;
}

/* No timeout runs for a client's request, so its delay can be longer than one. */
static int64_t draw_delay_ms(struct rng *rng, bool is_root)
{
	uint64_t kind = rng_below(rng, 8);
	return kind == 0 ? 0 : kind == 1 && is_root ? rng_between(rng, 200, 700) : rng_between(rng, 10, 70);
}

static int64_t draw_steps(struct rng *rng, int depth, bool is_root)
{
	if (depth == LARGE)
		return STEPS_MAX;
	int64_t steps = depth ? rng_between(rng, is_root, USUAL_STEPS - 1) : 0;
	return steps + (is_root && steps == USUAL_STEPS - 1 && rng_below(rng, 3) == 0);
}

/* Writes the job's fields into `body`. Without faults, a call takes less than the lesson's timeout. */
static struct job *draw_job(struct play *p, struct request *r, struct job *parent, int depth, struct buf *body)
{
	struct tracing *t = play_data(p);
	struct rng *rng = play_rng(p);
	assert(t->job_count < JOBS_MAX);
	struct job *j = &t->jobs[t->job_count++];
	*j = (struct job){ .name = play_text(p, "job%zu", t->job_count), .request = r, .parent = parent,
		.node = play_one(p, scene_all(p) & ~(parent ? lane_bit(parent->node) : 0)),
		.delay_ms = draw_delay_ms(rng, !parent) };
	if (depth == LARGE) {
		j->name = play_text(p, "%s-with-a-name-that-is-longer-than-a-buffer-of-sixty-four-bytes-can-hold", j->name);
		j->delay_ms = 2500;
	}
	r->jobs++;
	if (parent)
		buf_printf(body, "\"node\":\"%s\",", play_node_name(p, j->node));
	buf_printf(body, "\"job\":\"%s\",\"delay_ms\":%lld,\"steps\":[", j->name, (long long)j->delay_ms);
	int64_t steps = draw_steps(rng, depth, !parent);
	static struct job *no_calls[1];
	for (int64_t step = steps; step < STEPS_MAX; step++)
		j->calls[step] = no_calls;
	for (int step = 0; step < steps; step++) {
		int64_t calls = depth == LARGE && step == 1 ? CALLS_MAX :
			rng_between(rng, 1, parent ? USUAL_CALLS - 1 : USUAL_CALLS);
		j->calls[step] = arena_zero(play_arena(p), (size_t)(calls + 1) * sizeof *j->calls[step]);
		for (int i = 0; i < calls; i++) {
			buf_str(body, i ? ",{" : step ? ",[{" : "[{");
			j->calls[step][i] = draw_job(p, r, j, depth == LARGE ? 0 : depth - 1, body);
			buf_char(body, '}');
		}
		buf_char(body, ']');
	}
	buf_char(body, ']');
	return j;
}

void tracing_send(struct play *p, int depth, const char *traceparent, const char *tracestate)
{
	struct tracing *t = play_data(p);
	struct request *r = *t->last = arena_zero(play_arena(p), sizeof *r);
	struct buf b = BUF_EMPTY;
	t->last = &r->next;
	r->traceparent = traceparent;
	r->tracestate = tracestate;
	r->continues = traceparent && parse_traceparent(traceparent, &r->context);
	if (!r->continues)
		r->context = (struct context){ 0 };
	buf_str(&b, "{\"type\":\"work\",");
	if (traceparent)
		buf_printf(&b, "\"traceparent\":\"%s\",", traceparent);
	if (tracestate) {
		buf_str(&b, "\"tracestate\":\"");
		for (const char *c = tracestate; *c; c++)
			buf_printf(&b, "%s%c", strchr("\"\\", *c) ? "\\" : "", *c);
		buf_str(&b, "\",");
	}
	r->root = draw_job(p, r, NULL, depth, &b);
	buf_char(&b, '}');
	struct slice body = buf_take(play_arena(p), &b);
	r->op = play_send_body(p, -1, r->root->node, body, REQUEST_TIMEOUT_MS);
}

void tracing_send_large(struct play *p, const char *traceparent)
{
	tracing_send(p, LARGE, traceparent, NULL);
}

static void need_new_trace(struct play *p, struct request *r, const char *id)
{
	const struct tracing *t = play_data(p);
	bool is_new = is_hex_id(id, TRACE_ID_DIGITS) && !(r->traceparent && strcasestr(r->traceparent, id));
	for (const struct request *other = t->requests; other != r; other = other->next)
		is_new &= strcmp(other->context.trace_id, id) != 0;
	if (!is_new)
		FAIL_AS(p, &not_restarted, .at = { r->op->call_seq, r->op->return_seq },
			.text = { r->traceparent ? play_text(p, "\"%s\"", r->traceparent) : "(none)", say_answer(p, r->op) });
	snprintf(r->context.trace_id, sizeof r->context.trace_id, "%s", id);
}

void tracing_wait(struct play *p)
{
	const struct tracing *t = play_data(p);
	for (struct request *r = t->requests; r; r = r->next) {
		play_wait(p, r->op);
		const char *id = json_get_string(play_need_answer(p, r->op), "trace_id", "");
		need_keys(p, r->op);
		if (!r->continues)
			need_new_trace(p, r, id);
		else if (strcmp(id, r->context.trace_id) != 0)
			FAIL_AS(p, &not_continued, .at = { r->op->call_seq, r->op->return_seq },
				.text = { r->context.trace_id, r->traceparent, play_quote(p, slice_of(id)) });
	}
}

/* --- following the messages --- */

static void need_own_span_id(struct play *p, const struct job *j, const struct attempt *a)
{
	const struct request *r = j->request;
	uint64_t used = strcmp(r->context.span_id, a->context.span_id) == 0 ? r->op->call_seq : 0;
	for (size_t i = 0; i < r->jobs; i++)
		for (const struct attempt *other = r->root[i].attempts; other; other = other->next)
			if (strcmp(other->context.span_id, a->context.span_id) == 0)
				used = other->sent->seq;
	if (used)
		FAIL_AS(p, &reused_id, .at = { a->sent->seq, used }, .text = { j->name, a->context.span_id });
}

static void need_context(struct play *p, const struct job *j, struct attempt *a, const json_t *body)
{
	struct request *r = j->request;
	bool is_retry = j->attempts != NULL;
	const char *header = json_get_string(body, "traceparent", ""), *hint = is_retry ? LOST_IN_RETRY : NULL;
	const char *state = json_get_string(body, "tracestate", "");
	const char *expected_state = r->continues && r->tracestate ? r->tracestate : "";
	if (strncmp(header, "00", 2) != 0 || !parse_traceparent(header, &a->context))
		FAIL_AS(p, &no_context, .at = { a->sent->seq }, .hint = hint,
			.text = { j->name, *header ? play_quote(p, slice_of(header)) : "none" },
			.lesson_rule = is_retry ? RULE_SPAN_PER_ATTEMPT : 0);
	if (strcmp(a->context.trace_id, r->context.trace_id) != 0)
		FAIL_AS(p, &wrong_trace, .at = { a->sent->seq, r->op->call_seq }, .hint = hint,
			.text = { j->name, r->context.trace_id, a->context.trace_id },
			.lesson_rule = is_retry ? RULE_SPAN_PER_ATTEMPT : 0);
	if (!r->first && !r->continues)
		r->context.sampled = a->context.sampled;
	r->first = r->first ? r->first : a;
	if (a->context.sampled != r->context.sampled)
		FAIL_AS(p, &resampled, .at = { a->sent->seq, r->continues ? r->op->call_seq : r->first->sent->seq },
			.n = { r->context.sampled, a->context.sampled }, .text = { j->name }, .hint = hint);
	if (strcmp(state, expected_state) != 0)
		FAIL_AS(p, &wrong_state, .at = { a->sent->seq, r->op->call_seq }, .hint = hint,
			.text = { j->name, *expected_state ? play_text(p, "the tracestate %s", expected_state) : "no tracestate",
				*state ? play_quote(p, slice_of(state)) : "none" });
	if (a->context.sampled)
		need_own_span_id(p, j, a);
}

static struct job *job_of(struct play *p, const struct event *sent)
{
	struct tracing *t = play_data(p);
	const char *name = json_get_string(play_json(p, sent->text), "job", "");
	size_t number = strncmp(name, "job", 3) == 0 ? strtoul(name + 3, NULL, 10) : 0;
	struct job *j = number >= 1 && number <= t->job_count ? &t->jobs[number - 1] : NULL;
	int64_t delay_ms;
	if (!j || !j->parent || strcmp(j->name, name) != 0 || j->node != sent->dst || j->parent->node != sent->src ||
		!json_whole(json_get(play_json(p, sent->text), "delay_ms"), &delay_ms) || delay_ms != j->delay_ms)
		FAIL_AS(p, &unknown_job, .at = { sent->seq }, .text = { play_quote(p, sent->text) });
	return j;
}

static void on_call(struct play *p, const struct event *e)
{
	struct job *j = job_of(p, e);
	struct attempt *a = arena_zero(play_arena(p), sizeof *a), **link = &j->attempts;
	const json_t *body = play_json(p, e->text);
	a->sent = e;
	need_context(p, j, a, body);
	while (*link)
		link = &(*link)->next;
	*link = a;
}

/* `sent` is a call or a reply, and `e` its SEND or a RECV. */
static void note_progress(struct play *p, struct attempt *a, const struct event *sent, const struct event *e)
{
	if (a->sent == sent) {
		a->arrived = a->arrived ? a->arrived : e->seq;
		a->arrivals++;
	} else if (sent->src == a->sent->dst && sent->dst == a->sent->src && trace_answers(play_trace(p), sent, a->sent)) {
		uint64_t *place = e->kind == EVENT_SEND ? &a->replied : &a->answered;
		*place = *place ? *place : e->seq;
		a->refused |= slice_is(trace_type_name(play_trace(p), sent->type), "error");
	}
}

static void follow(struct play *p, const struct event *e)
{
	struct tracing *t = play_data(p);
	const struct event *sent = trace_message(play_trace(p), e->msg);
	if (!sent || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
		return;
	if (e->kind == EVENT_SEND && slice_is(trace_type_name(play_trace(p), e->type), "work"))
		on_call(p, e);
	else if (e->kind == EVENT_SEND || e->kind == EVENT_RECV)
		for (size_t i = 0; i < t->job_count; i++)
			for (struct attempt *a = t->jobs[i].attempts; a; a = a->next)
				note_progress(p, a, sent, e);
}

static bool has_started(const struct job *j)
{
	for (const struct attempt *a = j->attempts; a; a = a->next)
		if (a->arrived)
			return true;
	return !j->parent;
}

/* NULL unless the caller has retried another call of the same job. */
static const char *ask_about_siblings(struct play *p, const struct job *j)
{
	for (const struct job *other = j->request->root; other < j->request->root + j->request->jobs; other++)
		if (other != j && other->parent == j->parent && other->attempts && other->attempts->next)
			return play_text(p, "another call of %s was retried: %s. Does each call have its own count of attempts, "
				"and its own timer?", j->parent->name, hint_cite(p, other->attempts->next->sent->seq));
	return NULL;
}

static bool need_call(struct play *p, const struct job *j, bool final)
{
	int attempts = 0;
	for (const struct attempt *a = j->attempts; a; a = a->next)
		if (a->answered || ++attempts == ATTEMPTS)
			return true;
	if (final && j->attempts)
		FAIL_AS(p, &not_retried, .at = { j->attempts->sent->seq }, .n = { attempts }, .text = { j->name },
			.hint = ask_about_siblings(p, j));
	if (final)
		FAIL_AS(p, &not_called, .at = { j->request->op->call_seq },
			.text = { j->name, play_node_name(p, j->parent->node) },
			.claims = { CLAIM_NEVER(j->parent->node, "never called it") });
	return false;
}

bool need_propagation(struct play *p, bool final)
{
	struct tracing *t = play_data(p);
	while (t->scanned < trace_count(play_trace(p)))
		follow(p, trace_at(play_trace(p), ++t->scanned));
	for (size_t i = 0; i < t->job_count; i++)
		if (t->jobs[i].parent && has_started(t->jobs[i].parent) && !need_call(p, &t->jobs[i], final))
			return false;
	return true;
}

/* --- the order of the calls --- */

bool ran_once(const struct request *r)
{
	for (size_t i = 1; i < r->jobs; i++) {
		const struct attempt *a = r->root[i].attempts;
		if (!a || a->next || a->arrivals != 1 || !a->replied || !a->answered)
			return false;
	}
	return true;
}

static void need_step(struct play *p, struct job *const *calls, uint64_t continued)
{
	for (struct job *const *call = calls; *call; call++) {
		uint64_t answered = (*call)->attempts->answered;
		if (answered > continued)
			FAIL_AS(p, &too_early, .at = { continued, answered }, .text = { (*call)->name });
		for (struct job *const *other = calls; *other; other++)
			if ((*other)->attempts->sent->seq > answered)
				FAIL_AS(p, &serial, .at = { (*other)->attempts->sent->seq, answered }, .text = { (*other)->name });
	}
}

void need_step_order(struct play *p, const struct request *r)
{
	if (!play_supports(p, EXACT_STEPS, "the order and timing of a job's steps") || !ran_once(r))
		return;
	for (const struct job *j = r->root; j < r->root + r->jobs; j++) {
		uint64_t continued = j->parent ? j->attempts->replied : r->op->return_seq;
		for (int step = STEPS_MAX - 1; step >= 0; step--) {
			need_step(p, j->calls[step], continued);
			if (j->calls[step][0])
				continued = j->calls[step][0]->attempts->sent->seq;
		}
	}
}

/* --- delays and timeouts --- */

static uint64_t earlier(uint64_t a, uint64_t b)
{
	return a && (!b || a < b) ? a : b;
}

static int64_t ms_between(struct play *p, uint64_t from, uint64_t to)
{
	return (trace_at(play_trace(p), to)->t_ns - trace_at(play_trace(p), from)->t_ns) / NS_PER_MS;
}

/* Compares the job's first call or reply with its first request, which is valid however often it ran. */
static void need_delay(struct play *p, const struct job *j)
{
	uint64_t requested = j->parent ? 0 : j->request->op->call_seq,
		continued = j->parent ? 0 : j->request->op->return_seq;
	for (const struct attempt *a = j->attempts; a; a = a->next) {
		requested = earlier(requested, a->arrived);
		continued = earlier(continued, a->replied);
	}
	for (struct job *const *call = j->calls[0]; *call; call++)
		if ((*call)->attempts)
			continued = earlier(continued, (*call)->attempts->sent->seq);
	if (requested && continued && ms_between(p, requested, continued) < j->delay_ms - TIME_TOLERANCE_MS)
		FAIL_AS(p, &no_delay, .at = { requested, continued }, .n = { j->delay_ms },
			.text = { j->name, play_node_name(p, j->node) });
}

void need_delays(struct play *p, const struct request *r)
{
	for (size_t i = 0; play_supports(p, EXACT_TIME, "the check of delay_ms") && i < r->jobs; i++)
		need_delay(p, &r->root[i]);
}

/* Each request that arrives may start one. A client's request arrives exactly once. */
int executions(const struct job *j)
{
	int count = j->parent ? 0 : 1;
	for (const struct attempt *a = j->attempts; a; a = a->next)
		count += a->arrivals;
	return count;
}

void need_retry_policy(struct play *p)
{
	const struct tracing *t = play_data(p);
	for (const struct job *j = t->jobs; j < t->jobs + t->job_count; j++) {
		int count = 0;
		for (const struct attempt *a = j->attempts; a; a = a->next) {
			int most = ATTEMPTS * executions(j->parent);
			if (++count > most)
				FAIL_AS(p, &too_many, .at = { a->sent->seq }, .n = { most }, .text = { j->name, j->parent->name });
		}
	}
}

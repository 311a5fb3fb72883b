/* resilience_backend.c - compares each reply of a backend with a model of its queue.
 *
 * The lesson does not say what new settings or a pause do to the jobs in the queue. After either, their times are not
 * checked until the queue is empty. The same holds after a `work` with a repeated id, which a backend may deduplicate.
 * A restarted backend may remember its last `tune`, so its jobs are not checked until the next one. */
#include "array.h"
#include "loops.h"
#include "phase.h"
#include "query.h"
#include "resilience.h"

struct job {
	const struct event *arrival;
	int64_t timeout_ms;
	int64_t ahead; /* the jobs without a reply when it arrived */
	bool must_fail, may_fail;
};

struct backend {
	struct play *p;
	enum lesson_part part;
	int node;
	int64_t service_ms;
	int64_t least_failures, most_failures; /* bounds on fail_next: a repeated id may or may not count it down */
	int64_t free_ns;   /* when its last job ended */
	bool is_paused, is_disturbed;
	bool was_tuned;    /* in any incarnation */
	bool has_old_tune; /* it may have kept the values of an earlier incarnation */
	bool is_unknown;   /* it got a request that the model cannot follow; until it restarts */
	struct job *queue; /* the jobs without a reply, oldest first; in the run's arena */
	size_t n, cap;
	int64_t *ids;      /* of every `work` so far, in any incarnation; in the run's arena */
	size_t ids_n, ids_cap;
};

static int64_t ms_between(int64_t from_ns, int64_t to_ns)
{
	return (to_ns - from_ns) / NS_PER_MS;
}

[[noreturn]] static void fail_job(const struct backend *b, const struct job *job, const struct event *reply,
	struct finding f)
{
	struct play *p = b->p;
	f.expected = play_text(p, "for %s, which arrived at %s: %s", play_quote(p, trace_body(play_trace(p), job->arrival)),
		say_time(p, job->arrival->t_ns), f.expected);
	f.seen = say_event(p, reply->seq);
	f.nodes = lane_bit(b->node);
	const char *id = play_text(p, "%lld", (long long)field_int_or(trace_body(play_trace(p), job->arrival), "id", 0));
	const char *outcome = play_text(p, "%s it after %lld ms", event_is(p, reply, "work_ok") ? "ended" : "refused",
		(long long)ms_between(job->arrival->t_ns, reply->t_ns));
	f.subject = (struct finding_subject)SUBJECT("job", id, job->arrival->seq);
	finding_add_claim(&f, (struct finding_claim)CLAIM(job->arrival->seq, "received it"));
	finding_add_claim(&f, (struct finding_claim)CLAIM_WRONG(reply->seq, outcome));
	f.t_ns = reply->t_ns;
	f.evidence[0] = job->arrival->seq;
	f.evidence[1] = reply->seq;
	(play_fail)(p, &f);
}
#define fail_job(b, ...) (CHECK_HERE((b)->p), fail_job((b), __VA_ARGS__))

static void check_success(const struct backend *b, const struct job *job, const struct event *reply)
{
	struct play *p = b->p;
	int64_t began_ns = job->arrival->t_ns > b->free_ns ? job->arrival->t_ns : b->free_ns;
	int64_t late_ms = ms_between(began_ns, reply->t_ns) - b->service_ms;
	if (job->must_fail)
		fail_job(b, job, reply, (struct finding){ .rule = "a backend fails when it is told to", .kind = FINDING_OTHER,
			.expected = "error 11, because fail_next was positive",
			.hint = "does the work handler look at fail_next first, and count it down once for each job?",
			.lesson_rule = RULE_INJECTED_FAILURES });
	if (b->is_disturbed || b->has_old_tune)
		return;
	if (late_ms < -TOLERANCE_MS || late_ms > TOLERANCE_MS || (job != b->queue && b->service_ms > TOLERANCE_MS))
		fail_job(b, job, reply, (struct finding){ .rule = "a backend runs one job at a time, in order",
			.expected = play_text(p, "work_ok %lld ms after its arrival or after the end of the job before it, "
				"whichever is later", (long long)b->service_ms), .kind = FINDING_OTHER,
			.hint = "does a job begin when the one before it ends, and take service_ms? Does a refused job add to the "
				"backlog?", .lesson_rule = RULE_ONE_JOB });
	if (b->part >= PART_OVERLOAD && ms_between(job->arrival->t_ns, reply->t_ns) - TOLERANCE_MS > job->timeout_ms)
		fail_job(b, job, reply, (struct finding){ .kind = FINDING_COST,
			.rule = "load shedding: a job that would end late is refused", .expected = "error 11 immediately",
			.hint = "does the backend compare its backlog plus service_ms with the job's timeout_ms?",
			.lesson_rule = RULE_SHEDDING });
}

/* How long the job would have taken at most, with its wait. */
static int64_t longest_ms(const struct backend *b, const struct job *job)
{
	int64_t began_ns = b->queue->arrival->t_ns > b->free_ns ? b->queue->arrival->t_ns : b->free_ns;
	return (job->ahead + 1) * b->service_ms - (job->ahead ? ms_between(began_ns, job->arrival->t_ns) : 0);
}

static const char *why_refused(const struct backend *b, const struct job *job)
{
	if (b->part < PART_OVERLOAD)
		return "does each failure count fail_next down?";
	return job->ahead ? "other jobs were ahead of it. Does the backlog shrink while a job runs, and leave out refused "
		"jobs?" : "no job was ahead of it. Does each failure count fail_next down? Does a refused job leave a backlog?";
}

static void check_refusal(const struct backend *b, const struct job *job, const struct event *reply)
{
	if (b->is_disturbed)
		return;
	if (ms_between(job->arrival->t_ns, reply->t_ns) > TOLERANCE_MS && (job->must_fail || b->part >= PART_OVERLOAD))
		fail_job(b, job, reply, (struct finding){ .kind = FINDING_COST, .rule = "a backend refuses a job immediately",
			.expected = "error 11 on arrival, or else work_ok",
			.hint = "does the backend decide when the job arrives, before it queues it?",
			.lesson_rule = job->must_fail ? RULE_INJECTED_FAILURES : RULE_SHEDDING });
	if (!job->may_fail && !b->has_old_tune && longest_ms(b, job) + TOLERANCE_MS <= job->timeout_ms)
		fail_job(b, job, reply, (struct finding){ .kind = FINDING_LIVENESS,
			.rule = "availability: a request that can be served succeeds",
			.expected = play_text(b->p,
				"work_ok, because it would have ended after %lld ms, with %lld jobs ahead of it",
				(long long)longest_ms(b, job), (long long)job->ahead),
			.hint = why_refused(b, job), .lesson_rule = b->part >= PART_OVERLOAD ? RULE_SHEDDING : RULE_ONE_JOB });
}

/* Of two copies of a request, the older one finishes first. The newer one is refused, unless the older had to fail. */
static struct job *job_answered_by(const struct backend *b, const struct event *reply, bool succeeded)
{
	struct job *found = NULL;
	for (size_t i = 0; i < b->n && !(found && (succeeded || found->must_fail)); i++)
		if (trace_answers(play_trace(b->p), reply, b->queue[i].arrival))
			found = &b->queue[i];
	return found;
}

static void on_reply(struct backend *b, const struct event *reply, bool succeeded)
{
	struct job *job = job_answered_by(b, reply, succeeded);
	if (!job) {
		b->is_unknown |= succeeded;
		return;
	}
	if (!b->is_unknown)
		(succeeded ? check_success : check_refusal)(b, job, reply);
	b->free_ns = succeeded ? reply->t_ns : b->free_ns;
	memmove(job, job + 1, (size_t)(b->queue + --b->n - job) * sizeof *job);
	b->is_disturbed &= b->n > 0 || b->is_paused;
}

/* Returns false if the id was already recorded. */
static bool record_id(struct backend *b, int64_t id)
{
	for (size_t i = 0; i < b->ids_n; i++)
		if (b->ids[i] == id)
			return false;
	ARENA_APPEND(play_arena(b->p), b->ids, b->ids_n, b->ids_cap, id);
	return true;
}

static void on_work(struct backend *b, const struct event *e, const json_t *body)
{
	bool is_new = record_id(b, json_get_int(body, "id", -1));
	struct job job = { .arrival = e, .timeout_ms = json_get_int(body, "timeout_ms", -1), .must_fail = is_new &&
		b->least_failures > 0,
		.may_fail = b->most_failures > 0, .ahead = (int64_t)b->n };
	bool is_request = trace_is_request(play_trace(b->p), e);
	if (!is_request && e->src == PROXY)
		play_skip(b->p, "the check of each job against the contract", "`work` lacks the field `msg_id`");
	b->is_unknown |= !is_request || job.timeout_ms < 0 || !json_is_integer(json_get(body, "id"));
	b->least_failures -= b->least_failures > 0;
	b->most_failures -= is_new && job.may_fail;
	b->is_disturbed |= !is_new;
	ARENA_APPEND(play_arena(b->p), b->queue, b->n, b->cap, job);
}

static void on_tune(struct backend *b, const json_t *body)
{
	int64_t service_ms = json_get_int(body, "service_ms", -1), failures = json_get_int(body, "fail_next", -1);
	bool is_same = service_ms == b->service_ms && !failures && !b->most_failures && !b->has_old_tune;
	b->service_ms = service_ms;
	b->least_failures = b->most_failures = failures;
	b->is_unknown |= b->service_ms < 0 || b->service_ms > LAB_LIMIT_MS || b->most_failures < 0;
	b->is_disturbed |= b->n > 0 && !is_same;
	b->was_tuned = true;
	b->has_old_tune = false;
}

static void on_message(struct backend *b, const struct event *e)
{
	const struct trace *t = play_trace(b->p);
	struct slice type = trace_type_name(t, e->type);
	bool arrives = e->dst == b->node && (e->kind == EVENT_RECV || e->kind == EVENT_CALL);
	bool leaves = e->src == b->node && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY);
	if (arrives && slice_is(type, "work"))
		on_work(b, e, play_json(b->p, trace_body(t, e)));
	else if (arrives && slice_is(type, "tune"))
		on_tune(b, play_json(b->p, trace_body(t, e)));
	else if (leaves && (slice_is(type, "work_ok") || slice_is(type, "error")))
		on_reply(b, e, slice_is(type, "work_ok"));
}

static void check_backend(struct play *p, enum lesson_part part, int node)
{
	struct backend b = { .p = p, .part = part, .node = node };
	FOR_TRACE(e, play_trace(p), 1) {
		if (e->kind == EVENT_START && e->src == node) {
			b = (struct backend){ .p = p, .part = part, .node = node, .was_tuned = b.was_tuned,
				.has_old_tune = b.was_tuned, .ids = b.ids, .ids_n = b.ids_n, .ids_cap = b.ids_cap };
		} else if ((e->kind == EVENT_PAUSE || e->kind == EVENT_RESUME) && e->src == node) {
			b.is_paused = e->kind == EVENT_PAUSE;
			b.is_disturbed = b.is_paused || b.n > 0;
		} else {
			on_message(&b, e);
		}
	}
}

/* The model needs the order in which a backend handled its requests. */
void need_backend_rules(struct play *p, enum lesson_part part)
{
	if (!play_supports(p, EXACT_STEPS, "the check of each job against the contract"))
		return;
	for (int node = 1; node < play_nodes(p); node++)
		check_backend(p, part, node);
}

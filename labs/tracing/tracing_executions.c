/* tracing_executions.c - follows each execution of a job from its request to its reply, whatever was lost or retried.
 *
 * A job that ran several times has interleaved calls. The parents of their client spans say which execution made which.
 * An execution is skipped if its request was duplicated or shares its msg_id, or if no spans tell it from the others.
 * The bounds allow a caller to accept a late reply to an earlier attempt. */
#include "compare.h"
#include "tracing.h"
#include "phase.h"
#include "wording.h"

#include <stdlib.h>

#define GUIDE SOURCE_GUIDE ", parts 1 and 3"

enum { SHORTEST_MS = ATTEMPT_MS - ATTEMPT_TOLERANCE_MS, LONGEST_MS = ATTEMPT_MS + ATTEMPT_TOLERANCE_MS };

static const int64_t NEVER = INT64_MAX / 2;

static const struct wording
	skipped_call = { "Completion: every execution of a job makes its own calls", GUIDE,
		"{a} calls {y} for the request for {x} that it received at {@a}",
		"it replied at {@b}, and no call of {y} belongs to that execution",
		"does {a} run every request for {x} from the start, with state and a server span of its own? Is that span the "
		"parent of all of its attempts?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_EVERY_ATTEMPT_RUNS, .subject = JOB_X,
		.claims = { CLAIM('a', "got a request for it"), CLAIM_WRONG('b', "replied without {y}") } },
	no_reply = { "Completion: every execution of a job replies", GUIDE,
		"a reply to the request for {x} that arrived at {@a}",
		"{a} reports a finished span for it, but sent no reply with its msg_id",
		"does {a} keep the request with each execution, also when the same job runs twice?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_EVERY_ATTEMPT_RUNS, .subject = JOB_X,
		.claims = { CLAIM_WRONG('a', "got it, and never replied") } },
	continued_early = { "Step order: a job continues when its delay and all calls of the step have ended", GUIDE,
		"{x} waits for {y}", "{a} continued at {@a}, while {z}",
		"does {a} count each call once, when a reply arrives or its third attempt times out? Does each call have its "
		"own count of attempts? A late or duplicated reply must not end another call, and each execution needs its own "
		"state and delay", .kind = FINDING_OTHER,
		.lesson_rule = RULE_STEP_ORDER, .subject = JOB_X,
		.claims = { CLAIM('b', "got a request for it"), CLAIM_WRONG('a', "continued too early") } },
	continued_late = { "Step order: a job continues as soon as its delay or step has ended", GUIDE,
		"{x} continues right after {y}, by {z}", "{a} continued only at {@a}",
		"does {a} wait for delay_ms once, send all calls of a step together, and time out each attempt after 500 ms?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_STEP_ORDER, .subject = JOB_X,
		.claims = { CLAIM('b', "got a request for it"), CLAIM_WRONG('a', "continued too late") } },
	fourth_attempt = { "Bounded retries: a call gets at most three attempts", GUIDE,
		"at most three attempts to call {x} from one execution of {y}", "{a} made another at {@a}",
		"does {a} count the attempts of each call? Is the parent of each the server span of its own execution?",
		.kind = FINDING_OTHER,
		.lesson_rule = RULE_RETRIES, .subject = JOB_X, .claims = { CLAIM_WRONG('a', "made a fourth attempt") } },
	needless_retry = { "Timeout: only an attempt without a reply is repeated", GUIDE,
		"no further attempt to call {x}, because its reply arrived at {@b}", "{a} made one at {@a}",
		"does {a} stop an attempt's timer when the reply arrives, and repeat only the call that timed out?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_RETRIES, .subject = JOB_X,
		.claims = { CLAIM('b', "got its reply"), CLAIM_WRONG('a', "called it again") } },
	wrong_gap = { "Timeout: the next attempt follows after 500 ms without a reply", GUIDE,
		"500 ms between two attempts to call {x}", "{a} made them at {@a} and {@b}, {0} ms apart",
		"which timeout does {a} give an attempt, and does it make the next immediately?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_RETRIES, .subject = JOB_X,
		.claims = { CLAIM('a', "called it"), CLAIM_WRONG('b', "retried after {0} ms") } },
	wrong_duration = { "Span timing: a span lasts as long as its operation", GUIDE,
		"the {x} span for {y} that began at {@a} lasts {z} ms", "{a} reported {0} ms",
		"does each attempt and each execution take its own start time? A span ends once, with its reply or timeout",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TIMING, .subject = SUBJECT("job", "{y}", 0),
		.claims = { CLAIM('a', "began its {x} span"), CLAIM_WRONG('b', "reported {0} ms") } };

struct execution {
	struct play *p;
	const struct job *job;
	const char *parent_id; /* of its server span */
	uint64_t arrived, replied;
	bool has_spans;
};

/* The attempts of one execution for one call. */
struct attempts {
	const struct attempt *at[ATTEMPTS];
	int n;
};

/* When something may have ended. */
struct period {
	int64_t earliest_ms, latest_ms;
	const struct job *call; /* the call that decides earliest_ms; NULL: the delay */
};

static int64_t time_ms(const struct execution *x, uint64_t seq)
{
	return seq ? trace_at(play_trace(x->p), seq)->t_ns / NS_PER_MS : NEVER;
}

/* False if the execution of some attempt is unknown. */
static bool find_attempts(const struct execution *x, const struct job *call, struct attempts *found)
{
	bool is_one_of_several = executions(x->job) > 1;
	found->n = 0;
	for (const struct attempt *a = call->attempts; a; a = a->next) {
		const struct span *parent = x->has_spans ? parent_span(call, a) : NULL;
		if (is_one_of_several && !parent)
			return false;
		if (is_one_of_several && strcmp(parent->parent_id, x->parent_id) != 0)
			continue;
		if (found->n == ATTEMPTS)
			FAIL_AS(x->p, &fourth_attempt, .at = { a->sent->seq }, .text = { call->name, x->job->name });
		found->at[found->n++] = a;
	}
	if (!found->n)
		FAIL_AS(x->p, &skipped_call, .at = { x->arrived, x->replied }, .text = { x->job->name, call->name },
			.lesson_rule = executions(x->job) > 1 ? 0 : RULE_CALLS);
	return true;
}

static void need_duration(const struct execution *x, const struct span *s, uint64_t began, int64_t least, int64_t most)
{
	if (!s)
		return;
	int64_t ms = s->end_ms - s->start_ms;
	if (ms < least - TIME_TOLERANCE_MS || ms > most + TIME_TOLERANCE_MS)
		FAIL_AS(x->p, &wrong_duration, .at = { began, s->query->return_seq }, .n = { ms },
			.text = { s->is_server ? "server" : "client", s->job,
				least == most ? play_text(x->p, "%lld", (long long)most) :
				play_text(x->p, "%lld to %lld", (long long)least, (long long)most) });
}

static void need_retry(const struct execution *x, const struct job *call, const struct attempt *a, uint64_t next)
{
	int64_t sent_ms = time_ms(x, a->sent->seq), gap_ms = time_ms(x, next) - sent_ms;
	if (a->refused)
		return;
	if (a->answered < next && time_ms(x, a->answered) - sent_ms < SHORTEST_MS)
		FAIL_AS(x->p, &needless_retry, .at = { next, a->answered }, .text = { call->name });
	if (gap_ms < SHORTEST_MS || gap_ms > LONGEST_MS)
		FAIL_AS(x->p, &wrong_gap, .at = { a->sent->seq, next }, .n = { gap_ms }, .text = { call->name });
}

static struct period follow_call(const struct execution *x, const struct job *call, const struct attempts *all)
{
	struct period end = { NEVER, NEVER, call };
	for (int i = 0; i < all->n; i++) {
		const struct attempt *a = all->at[i];
		int64_t sent_ms = time_ms(x, a->sent->seq);
		end.earliest_ms = int64_min(end.earliest_ms, time_ms(x, a->answered));
		end.latest_ms = int64_min(sent_ms + LONGEST_MS, time_ms(x, a->answered));
		if (i + 1 < all->n)
			need_retry(x, call, a, all->at[i + 1]->sent->seq);
		if (x->has_spans)
			need_duration(x, client_span(call, a), a->sent->seq, int64_min(SHORTEST_MS, end.earliest_ms - sent_ms),
				end.latest_ms - sent_ms);
		if (i + 1 == ATTEMPTS)
			end.earliest_ms = int64_min(end.earliest_ms, sent_ms + SHORTEST_MS);
	}
	return end;
}

/* `continued` is the first attempt of a call, or the reply. */
static void need_on_time(const struct execution *x, uint64_t continued, struct period end)
{
	struct play *p = x->p;
	const char *what = end.call ? play_text(p, "the call of %s", end.call->name) :
		play_text(p, "its delay of %lld ms", (long long)x->job->delay_ms);
	if (time_ms(x, continued) < end.earliest_ms - TIME_TOLERANCE_MS)
		FAIL_AS(p, &continued_early, .at = { continued, x->arrived }, .text = { x->job->name, what, end.call ?
			"that call had neither a reply nor three timeouts" : "the delay of this execution was still running" },
			.lesson_rule = end.call ? 0 : executions(x->job) > 1 ? RULE_EVERY_ATTEMPT_RUNS : RULE_DELAY);
	if (time_ms(x, continued) > end.latest_ms + ATTEMPT_TOLERANCE_MS)
		FAIL_AS(p, &continued_late, .at = { continued, x->arrived },
			.text = { x->job->name, what, say_time(p, end.latest_ms * NS_PER_MS) });
}

static bool follow_step(const struct execution *x, struct job *const *calls, struct period *end)
{
	const struct period before = *end;
	for (; *calls; calls++) {
		struct attempts all;
		if (!find_attempts(x, *calls, &all))
			return false;
		need_on_time(x, all.at[0]->sent->seq, before);
		struct period call = follow_call(x, *calls, &all);
		if (call.earliest_ms >= end->earliest_ms)
			*end = (struct period){ call.earliest_ms, end->latest_ms, *calls };
		end->latest_ms = call.latest_ms > end->latest_ms ? call.latest_ms : end->latest_ms;
	}
	return true;
}

/* The reply may leave just after the span has ended, and so after the last event of the run. */
static bool has_just_ended(const struct execution *x, const struct span *s)
{
	int64_t end_ms = time_ms(x, x->arrived) + (s->end_ms - s->start_ms);
	return llabs(time_ms(x, trace_count(play_trace(x->p))) - end_ms) <= TIME_TOLERANCE_MS;
}

static void follow_execution(const struct execution *x)
{
	const struct span *own = x->has_spans ? server_span(x->job, x->parent_id) : NULL;
	if (own && !x->replied && !has_just_ended(x, own))
		FAIL_AS(x->p, &no_reply, .at = { x->arrived }, .text = { x->job->name });
	if (!x->replied)
		return;
	int64_t arrived_ms = time_ms(x, x->arrived), ms = time_ms(x, x->replied) - arrived_ms;
	struct period end = { arrived_ms + x->job->delay_ms, arrived_ms + x->job->delay_ms, NULL };
	for (int step = 0; step < STEPS_MAX; step++)
		if (!follow_step(x, x->job->calls[step], &end))
			return;
	need_on_time(x, x->replied, end);
	need_duration(x, own, x->arrived, ms, ms);
}

/* If several requests with one msg_id arrive, the trace does not show which of them a reply answers. */
static bool has_own_reply(const struct trace *t, const struct job *j, const struct attempt *a)
{
	int arrivals = 0;
	for (const struct attempt *other = j->attempts; other; other = other->next)
		arrivals += trace_exchange(t, other->sent) == trace_exchange(t, a->sent) ? other->arrivals : 0;
	return a->arrivals == 1 && arrivals == 1;
}

void need_executions(struct play *p, const struct request *r)
{
	bool has_spans = r->spans != NULL;
	if (!play_supports(p, EXACT_STEPS, "the order and timing of a job's steps"))
		return;
	follow_execution(&(struct execution){ p, r->root, r->context.span_id, r->op->call_seq,
		r->op->return_seq, has_spans });
	for (const struct job *j = r->root + 1; j < r->root + r->jobs; j++)
		for (const struct attempt *a = j->attempts; a; a = a->next)
			if (has_own_reply(play_trace(p), j, a))
				follow_execution(&(struct execution){ p, j, a->context.span_id, a->arrived, a->replied, has_spans });
}

#include "point_of_no_return.h"

#include <stdlib.h>

#include "jobs.h"
#include "rows.h"

enum { BUDGET_SHARE = 4, ROWS_SHOWN = 5, ROW_COLUMNS = 116 };

struct bisection {
	const struct shrink *shrink;
	const struct style *style;
	struct point_of_no_return *point;
	int64_t *times; /* owned; -1, and then the distinct times of the events up to the failure */
	size_t times_n;
	int64_t probe_ns, cpu_ns;
	int failures; /* among the continuations from probe_ns */
	bool gave_up;
};

static void collect_times(void *ctx, const struct trace *t, const struct history *h)
{
	struct bisection *b = ctx;
	(void)h;
	b->times = xcalloc(trace_count(t) + 1, sizeof *b->times);
	b->times[b->times_n++] = -1;
	for (uint64_t seq = 1; seq <= trace_count(t) && trace_at(t, seq)->t_ns <= b->shrink->failure->t_ns; seq++)
		if (trace_at(t, seq)->t_ns > b->times[b->times_n - 1])
			b->times[b->times_n++] = trace_at(t, seq)->t_ns;
}

static bool is_fault(const struct event *e)
{
	return e->kind == EVENT_FAULT || e->kind == EVENT_EXIT || e->kind == EVENT_PAUSE || e->kind == EVENT_DROP;
}

/* Faults have rows of their own, so that a busy instant does not hide them. */
static void collect_events(void *ctx, const struct trace *t, const struct history *h)
{
	struct bisection *b = ctx;
	struct point_of_no_return *point = b->point;
	struct rows rows;
	size_t faults = 0, others = 0;
	(void)h;
	rows_init(&rows, t, b->style,
		&(struct rows_plan){ .width = ROW_COLUMNS, .last_seq = trace_count(t), .last_ns = point->t_ns });
	rows.all = true;
	for (uint64_t seq = 1; seq <= trace_count(t) && trace_at(t, seq)->t_ns <= point->t_ns; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->t_ns == point->t_ns && !point->seq)
			point->seq = seq;
		bool has_row = point->seq && e->kind != EVENT_SHOW && e->kind != EVENT_ARM && e->kind != EVENT_KILL;
		if (has_row && (is_fault(e) ? faults++ : others++) < ROWS_SHOWN)
			rows_print(&point->events, &rows, e, false);
		rows_see(&rows, e);
	}
	if (faults > ROWS_SHOWN || others > ROWS_SHOWN)
		buf_str(&point->events, "  and more at the same instant\n");
}

/* False if the run is not the original one again. */
static bool inspect_run(struct bisection *b, void (*keep)(void *, const struct trace *, const struct history *))
{
	struct run_spec spec = b->shrink->spec;
	struct result r;
	struct err ignored;
	bool is_same = jobs_run_one(&spec, &r, &ignored, keep, b) == 0 && r.hash == b->shrink->failure->hash;
	b->cpu_ns += r.cpu_ns;
	result_done(&r);
	return is_same;
}

static bool is_affordable(const void *ctx, size_t i)
{
	const struct bisection *b = ctx;
	const struct shrink *s = b->shrink;
	(void)i;
	return !(s->stop && *s->stop) && (!s->cpu_budget_ns || b->cpu_ns < s->cpu_budget_ns / BUDGET_SHARE);
}

static void make_continuation(const void *ctx, size_t i, struct job *j)
{
	const struct bisection *b = ctx;
	j->spec = b->shrink->spec;
	j->spec.continuation = (struct continuation){ .t_ns = b->probe_ns, .seed = i + 1 };
}

static bool continuation_ended(void *ctx, size_t i, struct job *j)
{
	struct bisection *b = ctx;
	bool fails = j->done && j->result.verdict == VERDICT_FAIL && strcmp(j->result.rule, b->shrink->rule) == 0;
	(void)i;
	b->gave_up |= !j->done || j->result.verdict == VERDICT_WORLD;
	b->cpu_ns += j->result.cpu_ns;
	b->failures += fails;
	return fails;
}

static bool always_fails_after(struct bisection *b, int64_t t_ns)
{
	const struct job_list jobs = { .n = CONTINUATIONS, .ctx = b, .make = make_continuation, .needed = is_affordable,
		.ended = continuation_ended };
	struct err ignored;
	b->probe_ns = t_ns;
	b->failures = 0;
	if (jobs_run(&jobs, b->shrink->workers, &ignored) != 0)
		b->gave_up = true;
	return b->failures == CONTINUATIONS;
}

/* -1 if there is no such time. */
static int64_t bisect(struct bisection *b)
{
	size_t low = 0, high = b->times_n;
	while (low < high && !b->gave_up) {
		size_t middle = (low + high) / 2;
		if (always_fails_after(b, b->times[middle]))
			high = middle;
		else
			low = middle + 1;
	}
	return b->gave_up || high == b->times_n ? -1 : b->times[high];
}

bool point_of_no_return_find(struct point_of_no_return *point, const struct shrink *s, const struct style *style)
{
	struct bisection b = { .shrink = s, .style = style, .point = point };
	*point = (struct point_of_no_return){ .t_ns = -1, .events = BUF_EMPTY };
	if (is_affordable(&b, 0) && inspect_run(&b, collect_times))
		point->t_ns = bisect(&b);
	free(b.times);
	return point->t_ns >= 0 && inspect_run(&b, collect_events);
}

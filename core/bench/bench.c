#include "bench.h"

#include <signal.h>
#include <stdlib.h>

/* At a low rate, more clients would only lengthen the warm-up, in which each of them must be served. */
static void set_load(struct bench_point *point, const struct bench_plan *plan, size_t load)
{
	point->rate = plan->rates.n ? plan->rates.value[load] : 0;
	point->clients = plan->clients.value[point->rate ? 0 : load];
	if (point->rate && point->rate < point->clients)
		point->clients = point->rate;
}

static void add_points(struct bench *b, const struct bench_node *node)
{
	const struct bench_plan *plan = b->plan;
	size_t loads = b->per_node / plan->nodes.n;
	for (size_t size = 0; size < plan->nodes.n; size++)
		for (size_t load = 0; load < loads; load++) {
			struct bench_point *point = &b->points[b->n++];
			*point = (struct bench_point){ .nodes = plan->nodes.value[size], .node = node };
			set_load(point, plan, load);
			bench_point_prepare(point, plan);
		}
}

void bench_init(struct bench *b, const struct bench_plan *plan, const struct bench_node *node,
	const struct bench_node *reference)
{
	*b = (struct bench){ .plan = plan, .per_node = bench_plan_points(plan) };
	b->points = xcalloc(2 * b->per_node, sizeof *b->points);
	add_points(b, node);
	if (reference)
		add_points(b, reference);
}

void bench_done(struct bench *b)
{
	for (struct bench_point *point = b->points; point < b->points + b->n; point++) {
		job_free(point->job);
		free(point->config);
		free(point->options);
	}
	free(b->points);
	*b = (struct bench){ 0 };
}

/* --- Ctrl-C --- */

static volatile sig_atomic_t is_interrupted;
static struct sigaction earlier_handling;

static void note_interrupt(int)
{
	is_interrupted = true;
}

void bench_catch_interrupt(void)
{
	struct sigaction once = { .sa_handler = note_interrupt, .sa_flags = (int)(SA_RESETHAND | SA_RESTART) };
	sigaction(SIGINT, NULL, &earlier_handling);
	if (earlier_handling.sa_handler != SIG_IGN)
		sigaction(SIGINT, &once, NULL);
}

void bench_release_interrupt(void)
{
	sigaction(SIGINT, &earlier_handling, NULL);
}

bool bench_is_interrupted(void)
{
	return is_interrupted;
}

/* --- running the points --- */

static bool is_job_needed(const void *, size_t)
{
	return !is_interrupted;
}

static void make_job(const void *bench, size_t i, struct job *job)
{
	const struct bench *b = bench;
	bench_point_make_job(&b->points[i], b->plan, job);
}

static bool take_job(void *bench, size_t i, struct job *job)
{
	struct bench *b = bench;
	const struct result *r = &job->result;
	bool is_hopeless = r->start_failed || r->timed_out || r->verdict == VERDICT_WORLD;
	if (is_interrupted && (!job->done || r->verdict != VERDICT_PASS))
		return true;
	b->points[i].job = job_take(job);
	if (b->progress && i + 1 < b->n)
		b->progress(b, i + 1);
	return !is_hopeless;
}

int bench_run(struct bench *b, int workers, struct err *e)
{
	if (b->progress)
		b->progress(b, 0);
	struct job_list jobs = { .n = b->n, .ctx = b, .make = make_job, .needed = is_job_needed, .ended = take_job };
	return jobs_run(&jobs, workers, e);
}

/* --- reading them --- */

const json_t *bench_figures(const struct bench_point *point)
{
	return point->job && point->job->result.verdict == VERDICT_PASS ? point->job->result.figures : NULL;
}

double bench_figure(const struct bench_point *point, const char *key)
{
	const json_t *figure = json_get(bench_figures(point), key);
	return json_is_number(figure) ? json_number_value(figure) : -1;
}

const char *bench_why_no_figures(const struct bench_point *point)
{
	if (!point->job || bench_figures(point))
		return NULL;
	const struct result *r = &point->job->result;
	if (r->verdict == VERDICT_WORLD)
		return point->job->err.text;
	return r->verdict == VERDICT_UNKNOWN && r->seen ? r->seen : r->rule;
}

void bench_point_print_load(struct buf *b, const struct bench_point *point)
{
	if (point->rate)
		buf_printf(b, "%d request%s/s", point->rate, point->rate == 1 ? "" : "s");
	else
		buf_printf(b, "%d client%s", point->clients, point->clients == 1 ? "" : "s");
}

void bench_point_print(struct buf *b, const struct bench_point *point)
{
	buf_printf(b, "%d node%s, ", point->nodes, point->nodes == 1 ? "" : "s");
	bench_point_print_load(b, point);
}

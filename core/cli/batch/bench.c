#include "bench.h"

#include <stdlib.h>

static void add_points(struct bench *b, const struct bench_node *node)
{
	const struct bench_plan *plan = b->plan;
	for (size_t size = 0; size < plan->nodes.n; size++)
		for (size_t load = 0; load < plan->clients.n; load++) {
			struct bench_point *point = &b->points[b->n++];
			*point = (struct bench_point){ .nodes = plan->nodes.value[size], .clients = plan->clients.value[load],
				.node = node };
			bench_point_prepare(point, plan);
		}
}

void bench_init(struct bench *b, const struct bench_plan *plan, const struct bench_node *node,
	const struct bench_node *reference)
{
	*b = (struct bench){ .plan = plan, .per_node = plan->nodes.n * plan->clients.n };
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

/* --- running the points --- */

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
	b->points[i].job = job_take(job);
	if (b->progress && i + 1 < b->n)
		b->progress(b, i + 1);
	return !is_hopeless;
}

int bench_run(struct bench *b, int workers, struct err *e)
{
	if (b->progress)
		b->progress(b, 0);
	return jobs_run(&(struct job_list){ .n = b->n, .ctx = b, .make = make_job, .ended = take_job }, workers, e);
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

void bench_point_print(struct buf *b, const struct bench_point *point)
{
	buf_printf(b, "%d node%s, ", point->nodes, point->nodes == 1 ? "" : "s");
	buf_printf(b, "%d client%s", point->clients, point->clients == 1 ? "" : "s");
}

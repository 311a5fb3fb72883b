/* bench_json.c - the output of `dlab bench --json`. */
#include "bench.h"

static void add_verdict(json_t *object, const struct job *job)
{
	static const char *const figures[] = { "requests_per_second", "median_ms", "p99_ms", "max_ms" };
	static const char *const texts[] = { "rule", "expected", "seen" };
	json_t *result = result_to_json(&job->result);
	for (size_t i = 0; i < ARRAY_LEN(figures); i++)
		json_object_set_new(object, figures[i], json_null());
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		json_object_set(object, texts[i], json_get(result, texts[i]));
	if (job->result.verdict == VERDICT_WORLD)
		json_object_set_new(object, "error", json_string(job->err.text));
	json_decref(result);
}

static json_t *point_json(const struct bench_point *point)
{
	const struct job *job = point->job;
	json_t *object = json_pack("{si si}", "nodes", point->nodes, "clients", point->clients);
	if (point->rate)
		json_object_set_new(object, "rate", json_integer(point->rate));
	if (bench_figures(point))
		json_object_update(object, job->result.figures);
	else
		add_verdict(object, job);
	json_object_set_new(object, "verdict", json_string(verdict_name(job->result.verdict)));
	json_object_set_new(object, "settings", json_loads(point->config, 0, NULL));
	if (job->store_path && job->result.verdict != VERDICT_WORLD)
		json_object_set_new(object, "file", json_string(job->store_path));
	return object;
}

static json_t *points_json(const struct bench_point *points, size_t n)
{
	json_t *list = json_array();
	for (size_t i = 0; i < n; i++)
		if (points[i].job)
			json_array_append_new(list, point_json(&points[i]));
	return list;
}

static json_t *percent_json(int percent)
{
	return percent < 0 ? json_null() : json_integer(percent);
}

json_t *bench_report_json(const struct bench *b)
{
	const struct bench_plan *plan = b->plan;
	json_t *faults = json_array();
	for (const char *rest = plan->faults; rest && *rest;) {
		struct slice line = bench_take_line(&rest);
		json_array_append_new(faults, json_stringn(line.s, line.n));
	}
	json_t *doc = json_pack("{ss ss sI so so so sb so}", "lab", plan->lab->id, "test", plan->test->id,
		"seed", (json_int_t)plan->seed, "reads_percent", percent_json(bench_plan_reads_percent(plan)),
		"hot_percent", percent_json(plan->hot_percent), "faults", faults,
		"is_reference", b->points->node->is_reference, "points", points_json(b->points, b->per_node));
	if (b->n > b->per_node)
		json_object_set_new(doc, "reference", points_json(b->points + b->per_node, b->per_node));
	return doc;
}

#include "live_workloads.h"

#include "judge/lab/registry.h"
#include "scenario/run_command.h"

enum { PART_RATE = 20, PART_CLIENTS = 4 };

const struct live_setup *live_setup_of(const struct lab *lab)
{
	static const struct live_setup none;
	return lab && lab->live_setup ? lab->live_setup : &none;
}

const struct live_examples *live_examples_of(const struct run_state *run)
{
	static const struct live_examples none;
	for (const struct live_examples *row = live_setup_of(run->lab)->examples; row && (row->load || row->changes); row++)
		if (!row->setting || (run->options && strstr(run->options, row->setting)))
			return row;
	return &none;
}

static const char *part_id_of(const struct test *t)
{
	return t->part && t->part->id ? t->part->id : t->id;
}

static const struct test *find_among(const struct test *tests, struct slice name)
{
	const struct test *of_part = NULL;
	for (const struct test *t = tests; t && t->id; t++) {
		if (slice_is(name, t->id))
			return t;
		if (!of_part && slice_is(name, part_id_of(t)))
			of_part = t;
	}
	return of_part;
}

const struct test *live_test_find(const struct lab *lab, struct slice name)
{
	if (!lab)
		return NULL;
	const struct test *test = find_among(lab->tests, name);
	return test ? test : find_among(lab->optional, name);
}

const struct test *live_test_of_whole_lab(const struct lab *lab)
{
	const struct test *storm = live_test_find(lab, SLICE("storm"));
	return storm ? storm : lab->tests;
}

const struct test *live_test_of_bench(const struct lab *lab)
{
	const char *declared = live_setup_of(lab)->bench.test;
	const struct test *test = declared ? live_test_find(lab, slice_of(declared)) : NULL;
	return test ? test : live_test_of_whole_lab(lab);
}

const struct test *live_test_of_run(const struct run_state *run)
{
	json_t *options = run->options ? json_loads(run->options, 0, NULL) : NULL;
	const struct test *test = live_test_find(run->lab, slice_of(json_get_string(options, "test", "")));
	json_decref(options);
	return test;
}

static bool is_for_part(const struct live_workload *w, const struct test *test)
{
	for (struct slice rest = slice_of(w->parts ? w->parts : ""); rest.n;)
		if (slice_is(line_take_word(&rest), part_id_of(test)))
			return true;
	return !w->parts;
}

/* In a lab in C, `begin` may inject faults, and `next` may rely on state that other code of the test has set up. */
static bool has_plain_clients(const struct lab *lab, const struct test *t)
{
	if (!t->part || (!t->part->next && !t->day.asks))
		return false;
	return registry_folder(lab->id) || !(t->part->begin || t->play || t->phases || t->script || lab->watch);
}

static struct live_workload workload_of_part(const struct test *t)
{
	const struct part *part = t->part;
	struct live_workload w = { .begin = part->begin, .next = part->next, .each = part->each, .again = part->again,
		.day = t->day };
	w.day.rate = t->day.rate > 0 && t->day.rate < PART_RATE ? t->day.rate : PART_RATE;
	w.day.clients = t->day.clients > 0 ? t->day.clients : PART_CLIENTS;
	w.day.answer_ms = t->day.answer_ms ? t->day.answer_ms : RUN_REQUEST_MS;
	return w;
}

/* Random requests show more than a fixed list, and requests to all nodes more than those to one. */
static int variety_of(const struct test *t)
{
	return 2 * !t->day.asks + (t->day.node < 0);
}

static const struct test *most_varied_of_part(const struct lab *lab, const struct test *best)
{
	for (const struct test *t = lab->tests; t->id; t++)
		if (t->part == best->part && has_plain_clients(lab, t) && variety_of(t) > variety_of(best))
			best = t;
	return best;
}

static bool fits(const struct live_workload *w, const struct test *test, const char *config, int nodes)
{
	return is_for_part(w, test) && (!w->setting || strstr(config, w->setting)) && nodes >= w->min_nodes;
}

static bool find_workload(struct live_workload *found, const struct lab *lab, const struct test *test,
	const char *config, int nodes, bool is_bench)
{
	const struct live_workload *w = live_setup_of(lab)->workloads;
	if (!w) {
		test = most_varied_of_part(lab, test);
		if (!has_plain_clients(lab, test) || test->day.node >= nodes)
			return false;
		*found = workload_of_part(test);
		return true;
	}
	for (; w->next || w->day.asks; w++)
		if (fits(w, test, config, nodes) && (is_bench || !w->is_for_bench)) {
			*found = *w;
			return true;
		}
	return false;
}

bool live_workload_find(struct live_workload *found, const struct lab *lab, const struct test *test, const char *config,
	int nodes)
{
	return find_workload(found, lab, test, config, nodes, false);
}

bool live_workload_find_for_bench(struct live_workload *found, const struct lab *lab, const struct test *test,
	const char *config, int nodes)
{
	return find_workload(found, lab, test, config, nodes, true);
}

int live_workload_check_mix(const struct live_workload *w, int reads_percent, int hot_percent, struct err *e)
{
	if (!w->keys && (reads_percent >= 0 || hot_percent >= 0))
		return err_set(e, "the clients of this lab choose their own requests, so `%s` cannot be set",
			reads_percent >= 0 ? "reads" : "hot");
	if (w->keys == 1 && hot_percent >= 0)
		return err_set(e, "all requests of this lab are about one value, so `hot` cannot be set");
	return 0;
}

/* bench_plan.c - a lab's usual sweep, and the limits of any other. */
#include "bench.h"

#include <stdlib.h>

#include "judge/folder/server_lab.h"
#include "judge/play/live/live_workloads.h"
#include "scenario/run_command.h"
#include "trace/call_origin.h"

#define USUAL_CLIENTS "1,4,16,64"

bool bench_list_parse(struct bench_list *list, const char *text, int most)
{
	*list = (struct bench_list){ 0 };
	for (;;) {
		char *end;
		long value = strtol(text, &end, 10);
		if (end == text || value < 1 || value > most || list->n == BENCH_LIST_MAX || (*end && *end != ','))
			return false;
		size_t at = 0;
		while (at < list->n && list->value[at] < value)
			at++;
		if (at == list->n || list->value[at] != value) {
			memmove(list->value + at + 1, list->value + at, (list->n++ - at) * sizeof *list->value);
			list->value[at] = (int)value;
		}
		if (!*end)
			return true;
		text = end + 1;
	}
}

static int most_clients(const struct bench_setup *setup)
{
	int most = setup->max_clients ? setup->max_clients : LOAD_CLIENTS_MAX;
	int measurable = setup->max_requests / BENCH_ROUNDS_MIN;
	return setup->max_requests && measurable < most ? measurable : most;
}

int bench_plan_most_clients(const struct bench_plan *plan)
{
	return most_clients(&live_setup_of(plan->lab)->bench);
}

size_t bench_plan_points(const struct bench_plan *plan)
{
	return plan->nodes.n * (plan->rates.n ? plan->rates.n : plan->clients.n);
}

struct bench_plan bench_plan_of(const struct lab *lab, const struct test *test)
{
	const struct live_setup *setup = live_setup_of(lab);
	struct bench_plan plan = { .lab = lab, .test = test ? test : live_test_of_bench(lab), .reads_percent = -1,
		.hot_percent = -1, .seed = 1 };
	int size = plan.test->nodes > setup->min_nodes ? plan.test->nodes : setup->min_nodes;
	if (!setup->bench.nodes || !bench_list_parse(&plan.nodes, setup->bench.nodes, NODES_MAX))
		plan.nodes = (struct bench_list){ { size }, 1 };
	if (!setup->bench.clients || !bench_list_parse(&plan.clients, setup->bench.clients, LOAD_CLIENTS_MAX))
		bench_list_parse(&plan.clients, USUAL_CLIENTS, LOAD_CLIENTS_MAX);
	while (plan.clients.n > 1 && plan.clients.value[plan.clients.n - 1] > most_clients(&setup->bench))
		plan.clients.n--;
	return plan;
}

/* In a lab with signatures, `keys` has the key of each node (traitor.h), but only for the sizes that the tests use. */
static void add_signing_keys(json_t *keys, int nodes)
{
	struct lanes lanes;
	lanes_init(&lanes, nodes, 1);
	for (int node = 0; json_get(keys, lane_name(&lanes, 0)) && node < nodes; node++)
		if (!json_get(keys, lane_name(&lanes, node)))
			json_object_set_new(keys, lane_name(&lanes, node), json_sprintf("key-%d", node + 1));
}

json_t *bench_plan_settings(const struct bench_plan *plan, int nodes)
{
	const char *size_setting = live_setup_of(plan->lab)->size_setting;
	json_t *settings = json_loads(plan->test->config ? plan->test->config : "{}", 0, NULL);
	json_t *chosen = json_deep_copy(plan->settings);
	if (size_setting)
		json_object_set_new(settings, size_setting, json_integer(nodes));
	add_signing_keys(json_get(settings, "keys"), nodes);
	json_object_update(settings, chosen);
	json_decref(chosen);
	return settings;
}

bool bench_plan_workload(const struct bench_plan *plan, int nodes, struct live_workload *w)
{
	struct buf config = BUF_EMPTY;
	json_t *settings = bench_plan_settings(plan, nodes);
	json_print(&config, settings);
	bool is_found = live_workload_find_for_bench(w, plan->lab, plan->test, buf_cstr(&config), nodes);
	json_decref(settings);
	buf_done(&config);
	return is_found;
}

int bench_plan_reads_percent(const struct bench_plan *plan)
{
	struct live_workload w;
	if (!bench_plan_workload(plan, plan->nodes.value[0], &w) || !w.keys)
		return -1;
	return plan->reads_percent >= 0 ? plan->reads_percent : w.reads_percent;
}

/* --- the limits --- */

static int check_lab(const struct bench_plan *plan, struct err *e)
{
	const struct lab *lab = plan->lab;
	struct live_workload w;
	if (live_setup_of(lab)->bench.why_declined)
		return err_set(e, "the lab %s cannot be measured: %s", lab->id, live_setup_of(lab)->bench.why_declined);
	if (lab->kind == LAB_SOCKETS || lab_has_servers(lab))
		return err_set(e, "the lab %s cannot be measured: its nodes exchange byte streams, and the model of a node's "
			"speed charges for messages", lab->id);
	if (!bench_plan_workload(plan, NODES_MAX, &w))
		return err_set(e, "the lab %s cannot be measured: its test `%s` follows a script, and has no clients that "
			"send repeated requests", lab->id, plan->test->id);
	return 0;
}

static int fewest_nodes(const struct bench_plan *plan)
{
	const struct live_setup *setup = live_setup_of(plan->lab);
	struct live_workload w;
	int nodes = setup->min_nodes > setup->bench.min_nodes ? setup->min_nodes : setup->bench.min_nodes;
	while (nodes < NODES_MAX && (nodes < 1 || !bench_plan_workload(plan, nodes, &w)))
		nodes++;
	return nodes;
}

/* A setting such as `racks` has an entry for each node of the lab's tests, and a node may rely on that. */
static int check_tables(json_t *settings, int nodes, struct err *e)
{
	struct lanes lanes;
	const char *name;
	json_t *table;
	lanes_init(&lanes, nodes, 1);
	json_object_foreach(settings, name, table)
		if (nodes > 2 && json_get(table, lane_name(&lanes, 1)) && !json_get(table, lane_name(&lanes, nodes - 1)))
			return err_set(e, "the setting `%s` has no entry for %s: use fewer nodes, or give it with --set", name,
				lane_name(&lanes, nodes - 1));
	return 0;
}

static int check_size(const struct bench_plan *plan, int nodes, struct err *e)
{
	const char *size_setting = live_setup_of(plan->lab)->size_setting;
	int64_t configured = size_setting ? json_get_int(plan->settings, size_setting, 0) : 0;
	struct live_workload w;
	if (configured > nodes)
		return err_set(e, "%s=%lld needs at least that many nodes", size_setting, (long long)configured);
	if (nodes < fewest_nodes(plan) || !bench_plan_workload(plan, nodes, &w))
		return err_set(e, "the lab %s needs at least %d nodes", plan->lab->id, fewest_nodes(plan));
	if (live_workload_check_mix(&w, plan->reads_percent, plan->hot_percent, e) != 0)
		return -1;
	json_t *settings = bench_plan_settings(plan, nodes);
	int rc = check_tables(settings, nodes, e);
	json_decref(settings);
	return rc;
}

static int check_clients(const struct bench_plan *plan, struct err *e)
{
	const struct bench_setup *setup = &live_setup_of(plan->lab)->bench;
	int clients = plan->clients.value[plan->clients.n - 1];
	if (setup->max_clients && clients > setup->max_clients)
		return err_set(e, "the lesson of %s promises a node at most %d client%s at a time", plan->lab->id,
			setup->max_clients, setup->max_clients == 1 ? "" : "s");
	if (clients > most_clients(setup))
		return err_set(e, "the lesson of %s promises a node at most %d requests in a run, which is enough to measure "
			"up to %d clients", plan->lab->id, setup->max_requests, most_clients(setup));
	return 0;
}

static int check_fault(const struct roles *roles, struct slice line, struct err *e)
{
	struct fault faults[RUN_FAULTS_MAX];
	struct slice rest = line, word = line_take_word(&rest);
	if (!run_is_fault(word) || run_is_live_only(word))
		return err_set(e, "this is not a fault of the nodes or the network, such as `slow n2 5ms` or `loss 1%%`");
	if (run_is_disk_fault(word))
		return err_set(e, "the nodes of a measurement have no simulated disks");
	return fault_command_parse(roles, line, faults, e) < 0 ? -1 : 0;
}

static int check_faults(const struct bench_plan *plan, int nodes, struct err *e)
{
	struct lanes lanes;
	lanes_init(&lanes, nodes, 1);
	struct roles roles = roles_before_run(&lanes, plan->lab->id);
	for (const char *rest = plan->faults; rest && *rest;) {
		struct slice line = bench_take_line(&rest);
		if (check_fault(&roles, line, e) != 0)
			return err_wrap(e, "the fault `%.*s`", SLICE_ARG(line));
	}
	return 0;
}

int bench_plan_check(const struct bench_plan *plan, struct err *e)
{
	if (check_lab(plan, e) != 0 || check_clients(plan, e) != 0)
		return -1;
	if (plan->rates.n && plan->clients.n > 1)
		return err_set(e, "with --rate, --clients takes one number: the most requests that may be pending");
	if (bench_plan_points(plan) > BENCH_POINTS_MAX)
		return err_set(e, "this sweep has %zu points, and the limit is %d", bench_plan_points(plan), BENCH_POINTS_MAX);
	for (size_t i = 0; i < plan->nodes.n; i++)
		if (check_size(plan, plan->nodes.value[i], e) != 0 || check_faults(plan, plan->nodes.value[i], e) != 0)
			return -1;
	return 0;
}

/* Adds the values that these tests give to a setting, as the keys of an object. A value that is no word is "". */
static void collect_values(json_t *values, const struct test *tests, const char *name)
{
	for (const struct test *test = tests; test && test->id; test++) {
		json_t *config = json_loads(test->config ? test->config : "{}", 0, NULL);
		if (json_get(config, name))
			json_object_set_new(values, json_get_string(config, name, ""), json_true());
		json_decref(config);
	}
}

bool bench_setting_is_unknown(struct buf *b, const struct lab *lab, const char *name, const json_t *value)
{
	const char *size_setting = live_setup_of(lab)->size_setting, *word = json_string_value(value);
	if (size_setting && strcmp(name, size_setting) == 0)
		return false;
	json_t *values = json_object();
	collect_values(values, lab->tests, name);
	collect_values(values, lab->optional, name);
	bool is_used = json_object_size(values) > 0, is_unknown = !is_used || (word && !json_get(values, word));
	json_decref(values);
	if (!is_used)
		buf_printf(b, "no test of %s uses the setting `%s`", lab->id, name);
	else if (is_unknown)
		buf_printf(b, "no test of %s sets `%s` to `%s`", lab->id, name, word);
	return is_unknown;
}

struct slice bench_take_line(const char **lines)
{
	struct slice line = { *lines, strcspn(*lines, "\n") };
	*lines += line.n + (line.s[line.n] == '\n');
	return line_trim(line);
}

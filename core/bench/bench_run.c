/* bench_run.c - one point of a sweep, as a live run.
 *
 * The run's options hold the commands that it executes, so that a rerun of a failure needs nothing else. */
#include "bench.h"

#include <math.h>
#include <stdlib.h>

#include "base/buf_take.h"
#include "judge/play/live/live_command.h"
#include "judge/play/live/live_workloads.h"
#include "judge/play/live/monitor.h"
#include "scenario/run_command.h"
#include "trace/loops.h"
#include "trace/work_meter.h"

enum { LIMIT_MS = 600000, SETUP_LIMIT_MS = 10000, SETUP_RETRY_MS = 50, SETUP_PAUSE_MS = 500, WINDOW_PARTS = 4 };
enum { FEW_PAUSES_PERCENT = 10 };

/* --- commands --- */

static void execute(struct live_commands *c, struct slice line)
{
	struct live_effect effect;
	struct err e = { "" };
	if (live_execute(c, line, &effect, &e) != 0) {
		err_set(&c->play->err, "`%.*s`: %s", SLICE_ARG(line), e.text);
		play_stop_world(c->play);
	}
	if (effect.op && effect.waits)
		play_wait(c->play, effect.op);
}

static void send_first_requests(struct live_commands *c, const struct live_setup *setup)
{
	struct play *p = c->play;
	for (int node = 0; node < play_nodes(p) && setup->first_request; node++) {
		struct slice body = setup->first_request(p);
		execute(c, slice_of(play_text(p, "%s %.*s", play_node_name(p, node), SLICE_ARG(body))));
	}
}

static void need_setup_reply(struct play *p, const json_t *request, int nodes)
{
	int64_t until_ns = play_now(p) + SETUP_LIMIT_MS * NS_PER_MS;
	for (int node = 0; play_now(p) < until_ns; node = (node + 1) % nodes) {
		const struct op *op = live_send_outside(p, node, request, false, &(struct err){ "" });
		if (op)
			play_wait(p, op);
		if (op && op->status == OP_OK)
			return;
		play_for(p, SETUP_RETRY_MS);
	}
	FAIL(p, .rule = "progress: the cluster can be prepared for the measurement", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "a successful `%s` within %d s", json_text(request, "type"), SETUP_LIMIT_MS / 1000),
		.seen = "no node served it", .hint = "does the node pass all of the lab's tests?");
}

static void send_setup_requests(struct play *p, const struct bench_setup *setup)
{
	const char *body;
	for (int step = 0; setup->setup_request && (body = setup->setup_request(p, step)); step++) {
		need_setup_reply(p, play_json(p, slice_of(body)), setup->setup_nodes);
		play_for(p, SETUP_PAUSE_MS);
	}
}

/* A fault may name a role, such as `leader`, which some node must have by now. */
static void inject(struct live_commands *c, struct slice line)
{
	struct play *p = c->play;
	struct run_state state = live_state(c);
	struct roles roles = run_state_roles(&state);
	struct buf full = BUF_EMPTY;
	int rc = fault_command_expand(&full, &roles, line, &p->err);
	struct slice kept = buf_take(play_arena(p), &full);
	if (rc != 0) {
		err_wrap(&p->err, "the fault `%.*s`", SLICE_ARG(line));
		p->result->figures = json_pack("{sb}", BENCH_BAD_FAULT, true);
		play_stop_world(p);
	}
	execute(c, kept);
}

/* Empty unless exactly one node leads. */
static const char *leader_name(struct live_commands *c)
{
	struct run_state state = live_state(c);
	struct roles roles = run_state_roles(&state);
	lane_set leader = role_find(&roles, SLICE("leader"), &(struct err){ "" });
	for (int node = 0; node < play_nodes(c->play); node++)
		if (leader == lane_bit(node))
			return play_node_name(c->play, node);
	return "";
}

/* --- where the time went --- */

static json_t *percent_of(double share)
{
	return json_real(round(1000 * share) / 10);
}

static json_t *activities_of(struct play *p, const struct work_meter *meter, int node)
{
	json_t *list = json_array();
	for (int i = 0; i < meter->node[node].items; i++) {
		const struct work_item *item = &meter->node[node].item[i];
		struct slice type = item->type ? trace_type_name(p->trace, item->type) : SLICE_NONE;
		json_array_append_new(list, json_pack("{ss so* so}", "activity", work_kind_name(item->kind),
			"type", type.n ? json_stringn(type.s, type.n) : NULL,
			"percent", percent_of(work_item_share(meter, node, i, play_now(p)))));
	}
	return list;
}

static void read_work(struct play *p, uint64_t from_seq, int64_t from_ns, struct work_meter *meter,
	struct node_performance *node)
{
	struct node_totals totals[NODES_MAX] = { { 0 } };
	FOR_TRACE(e, p->trace, 1) {
		int64_t waited_ns = bottleneck_queue_time_ns(&p->lanes, e);
		work_meter_add(meter, &p->lanes, e);
		if (e->seq == from_seq)
			work_meter_restart(meter, from_ns);
		if (e->seq > from_seq && waited_ns >= 0) {
			totals[e->dst].messages++;
			totals[e->dst].waited_ns += waited_ns;
		}
	}
	for (int i = 0; i < play_nodes(p); i++) {
		const struct node_work *work = &meter->node[i];
		totals[i].busy_ns = work_busy_ns(work, play_now(p));
		node[i] = node_performance_of(work->cost_ns, work->queue, totals[i], play_now(p) - from_ns);
	}
}

/* Sets the least that each node was busy in any part of the window. */
static void read_lulls(struct play *p, int64_t from_ns, struct node_performance *node)
{
	struct work_meter *meter = arena_zero(play_arena(p), sizeof *meter);
	int64_t part_ns = (play_now(p) - from_ns) / WINDOW_PARTS;
	uint64_t seq = 1;
	for (int part = 0; part <= WINDOW_PARTS && part_ns > 0; part++) {
		int64_t end_ns = from_ns + part * part_ns;
		for (; seq <= trace_count(p->trace) && trace_at(p->trace, seq)->t_ns <= end_ns; seq++)
			work_meter_add(meter, &p->lanes, trace_at(p->trace, seq));
		for (int i = 0; i < play_nodes(p) && part > 0; i++)
			node[i].least_busy = fmin(node[i].least_busy, work_busy_share(meter, i, end_ns));
		work_meter_restart(meter, end_ns);
	}
}

static json_t *nodes_with(struct play *p, const struct node_performance *node, enum node_strain strain)
{
	json_t *names = json_array();
	for (int i = 0; i < play_nodes(p); i++)
		if (node[i].strain == strain)
			json_array_append_new(names, json_string(play_node_name(p, i)));
	return names;
}

/* A fixed rate needs an idle client whenever a request is due. Otherwise, more clients do not help if they wait
 * mostly for locks or timers, rather than for the nodes' work. */
static bool lacks_clients(const struct bench_window *w, const struct node_performance *node, const json_t *figures)
{
	if (w->rate)
		return json_get_int(figures, "paused_percent", 0) <= FEW_PAUSES_PERCENT && json_get(figures, "misses_rate");
	return 2 * bottleneck_backlog(node, play_nodes(w->play), STRAIN_NONE) >= w->clients;
}

static void report_work(struct play *p, const struct bench_window *w, json_t *figures)
{
	struct work_meter *meter = arena_zero(play_arena(p), sizeof *meter);
	struct node_performance node[NODES_MAX] = { { 0 } };
	size_t count;
	const struct client_wait *waits = bench_window_waits(w, &count);
	json_t *busy = json_object();
	read_work(p, w->from_seq, w->from_ns, meter, node);
	read_lulls(p, w->from_ns, node);
	int worst = bottleneck_find(node, play_nodes(p), waits, count);
	for (int i = 0; i < play_nodes(p); i++)
		json_object_set_new(busy, play_node_name(p, i), percent_of(work_busy_share(meter, i, play_now(p))));
	json_object_set_new(figures, "busy_percent", busy);
	json_object_set_new(figures, "bottlenecks", nodes_with(p, node, STRAIN_BOTTLENECK));
	json_object_set_new(figures, "falling_behind", nodes_with(p, node, STRAIN_BEHIND));
	if (node[worst].strain != STRAIN_BOTTLENECK && lacks_clients(w, node, figures) && !json_get(figures, "note"))
		json_object_set_new(figures, "is_limited_by_clients", json_true());
	if (work_busiest(meter, &p->lanes, play_now(p)) != LANE_NONE)
		json_object_set_new(figures, "busiest", json_pack("{ss sO si so}", "node", play_node_name(p, worst),
			"percent", json_get(busy, play_node_name(p, worst)), "longest_queue", meter->node[worst].longest_queue,
			"activities", activities_of(p, meter, worst)));
}

static void report_leader(struct play *p, const char *before, const char *after)
{
	if (*before && *after && strcmp(before, after) != 0)
		json_object_set_new(p->result->figures, "leader_change", json_pack("{ss ss}", "from", before, "to", after));
}

static void report_messages(struct play *p, const struct bench_window *w, json_t *figures)
{
	double messages = (double)measure_traffic(p, w->from_ns, play_now(p)).server_messages;
	json_object_set_new(figures, "messages", json_integer((json_int_t)messages));
	if (w->successes)
		json_object_set_new(figures, "messages_per_request",
			json_real(round(100 * messages / (double)w->successes) / 100));
}

/* --- the play --- */

/* A figure must not seem to have passed a check that has given up. */
static void note_checks(struct play *p, const json_t *report, json_t *figures)
{
	const json_t *checks = json_get(report, "checks");
	json_t *checked = json_array();
	for (size_t i = 0; i < json_array_size(checks); i++)
		json_array_append(checked, json_get(json_array_get(checks, i), "rules"));
	json_object_set_new(figures, "checked", checked);
	for (size_t i = json_array_size(checks); i-- > 0;) {
		const json_t *check = json_array_get(checks, i);
		const char *why = json_get_string(check, "stopped", json_get_string(check, "gap", NULL));
		if (!why)
			continue;
		json_array_remove(checked, i);
		json_object_set_new(figures, "not_checked", json_string(play_text(p, "Not fully checked (%s): %s.",
			json_text(check, "rules"), why)));
	}
}

/* Returns the leader from before the faults; empty if there was none, or if there are no faults. */
static const char *warm_up(struct live_commands *c, struct bench_window *w, const json_t *script)
{
	const char *faults = json_text(script, "faults");
	execute(c, slice_of(play_text(c->play, "slow * %dus", BENCH_MESSAGE_US)));
	execute(c, slice_of(json_text(script, "load")));
	bench_window_warm_up(w);
	if (!*faults || !w->all_successes)
		return "";
	const char *leader = leader_name(c);
	while (*faults)
		inject(c, bench_take_line(&faults));
	bench_window_warm_up(w);
	return leader;
}

/* The clients do not notice that the load is switched off and on, but the dashboard then leaves out the warm-up too. */
static void measure(struct live_commands *c, struct bench_window *w, const json_t *script)
{
	struct play *p = c->play;
	play_note(p, "the measurement begins");
	execute(c, SLICE("load off"));
	execute(c, slice_of(json_text(script, "load")));
	bench_window_measure(w, json_get_int(script, "ms", 0));
	play_pump(p, play_now(p)); /* a handler's reports come after its reply */
	monitor_judge(p);
	json_t *figures = p->result->figures = json_object();
	bench_window_report(w, figures);
	report_messages(p, w, figures);
	report_work(p, w, figures);
	note_checks(p, monitor_report(p), figures);
}

static void play_point(struct play *p)
{
	const json_t *script = json_get(play_json(p, slice_of(p->spec->options)), "bench");
	struct live_commands *c = arena_zero(play_arena(p), sizeof *c);
	c->play = p;
	const struct lab *lab = live_state(c).lab;
	const struct live_setup *setup = live_setup_of(lab);
	struct bench_window w = { .play = p, .clients = (int)json_get_int(script, "clients", 1),
		.rate = (int)json_get_int(script, "rate", 0), .is_brief = json_is_true(json_get(script, "is_brief")),
		.max_successes = setup->bench.max_requests ? setup->bench.max_requests : BENCH_REQUESTS_MAX };
	monitor_begin(p, lab, MONITOR_FAILS);
	p->on_finding = monitor_excuse_finding;
	send_first_requests(c, setup);
	send_setup_requests(p, &setup->bench);
	const char *first_leader = warm_up(c, &w, script);
	measure(c, &w, script);
	report_leader(p, first_leader, leader_name(c));
}

/* --- the job --- */

static void print_load_command(struct buf *b, const struct bench_plan *plan, const struct bench_point *point)
{
	if (point->rate)
		buf_printf(b, "load %d/s clients %d %s", point->rate, point->clients, plan->test->id);
	else
		buf_printf(b, "load %d %s", point->clients, plan->test->id);
	if (plan->reads_percent >= 0)
		buf_printf(b, " reads %d%%", plan->reads_percent);
	if (plan->hot_percent >= 0)
		buf_printf(b, " hot %d%%", plan->hot_percent);
}

void bench_point_prepare(struct bench_point *point, const struct bench_plan *plan)
{
	struct buf load = BUF_EMPTY;
	print_load_command(&load, plan, point);
	json_t *settings = bench_plan_settings(plan, point->nodes);
	json_t *options = json_pack("{ss ss so s{si si ss ss sI sb}}", "lab", plan->lab->id, "test", plan->test->id,
		"config", settings, "bench", "clients", point->clients, "rate", point->rate, "load", buf_cstr(&load),
		"faults", plan->faults ? plan->faults : "", "ms", (json_int_t)plan->ms, "is_brief", plan->is_brief);
	if (point->node->is_reference)
		json_object_set_new(options, "reference", json_true());
	point->config = json_dumps(settings, JSON_COMPACT);
	point->options = json_dumps(options, JSON_COMPACT);
	point->test = (struct test){ .id = "play", .title = "under load", .nodes = point->nodes,
		.limit_ms = LIMIT_MS, .needs = MAY_MISS, .play = play_point, .network.mean_ns = BENCH_LINK_MS * NS_PER_MS,
		.config = point->config, .etcd = plan->lab->tests[0].etcd };
	json_decref(options);
	buf_done(&load);
}

/* The lab and the test have the IDs of a live run, which tell every reader of the run file how to treat it. */
void bench_point_make_job(const struct bench_point *point, const struct bench_plan *plan, struct job *job)
{
	static const struct test no_tests[] = { { 0 } };
	static const struct lab live = { .id = "free", .title = "dlab bench", .stage = 1, .pages = true,
		.tests = no_tests };
	const struct bench_node *node = point->node;
	job->spec = (struct run_spec){ .lab = &live, .test = &point->test, .fabric = &fabric_sim, .options = point->options,
		.argv = node->argv, .cwd = node->cwd, .seed = plan->seed, .first = 1, .core = -1, .may_be_empty = true };
	if (node->runs)
		job->store_path = xasprintf("%s/bench.%s.n%d.%c%d%s.db", node->runs, plan->lab->id, point->nodes,
			point->rate ? 'r' : 'c', point->rate ? point->rate : point->clients,
			node->is_reference ? ".reference" : "");
}

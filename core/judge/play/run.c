#include "run.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/locked_folder.h"
#include "base/scratch.h"
#include "base/sdk_version.h"
#include "docker/compose_project.h"
#include "fabric/interceptor.h"
#include "fabric/launcher.h"
#include "fabric/node_start.h"
#include "fabric/server_node.h"
#include "judge/lab/mark.h"
#include "judge/lab/measure_names.h"
#include "judge/lab/no_verdict.h"
#include "judge/lab/phase.h"
#include "judge/play/diagnosis/diagnosis.h"
#include "judge/play/diagnosis/late_replies.h"
#include "judge/play/diagnosis/slips.h"
#include "judge/play/faults/explored_run.h"
#include "judge/play/faults/machine_faults.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/live/branched_storm.h"
#include "judge/play/live/initial_state.h"
#include "judge/play/live/monitor.h"
#include "judge/play/live/test_fork.h"
#include "judge/search/byzantine.h"
#include "process/guard.h"
#include "process/profile.h"
#include "process/status_line.h"
#include "process/writes.h"
#include "trace/lab_terms.h"
#include "trace/node_steps.h"
#include "trace/phase_log.h"
#include "trace/store/db_file.h"
#include "trace/store/store_meta.h"
#include "verdict/explain.h"
#include "verdict/verdict_text.h"
#include "etcd_service.h"
#include "kit.h"
#include "machine_trouble.h"
#include "missing_node.h"
#include "needs.h"
#include "play.h"
#include "scenario_test.h"
#include "scene.h"
#include "sock.h"

enum { INIT_LIMIT_S = 10, STEP_LIMIT_S = 10, LIVE_LATENCY_MS = 30 };

const char *verdict_name(enum verdict verdict)
{
	static const char *const names[] = { "passed", "failed", "unknown", "error" };
	return names[verdict];
}

void result_done(struct result *r)
{
	free(r->expected);
	free(r->seen);
	free(r->hint);
	free(r->events);
	free(r->stderr_tail);
	free(r->parts);
	free(r->parts_ns);
	json_decref(r->explanation);
	json_decref(r->phase_log);
	json_decref(r->exploration);
	json_decref(r->figures);
	json_decref(r->starts);
	json_decref(r->profile);
	for (int i = 0; i < r->notices_n; i++)
		free(r->notices[i].text);
	*r = (struct result){ 0 };
}

/* --- the nodes' folders --- */

static void remove_data_root(char *path, struct guard *guard)
{
	folder_remove(path);
	if (guard)
		guard_folder(guard, NULL);
	free(path);
}

/* --- the run file --- */

static void command_json(struct buf *b, char *const *argv)
{
	buf_char(b, '[');
	for (char *const *a = argv; *a; a++) {
		if (a != argv)
			buf_char(b, ',');
		buf_json_string(b, slice_of(*a));
	}
	buf_char(b, ']');
}

static void describe_scenario(struct store *store, const struct scenario *s)
{
	char *path = realpath(s->path, NULL);
	const struct store_pair pairs[] = {
		{ STORE_SCENARIO, slice_of(s->source) }, { STORE_SCENARIO_PATH, slice_of(path ? path : s->path) },
	};
	store_describe(store, pairs, ARRAY_LEN(pairs));
	free(path);
}

/* What is known from the start. The texts must outlive the call of store_describe only. */
/* The options that a command needs in order to repeat the verdict. */
static void describe_options(struct store *store, const struct run_spec *spec)
{
	if (spec->box || spec->strangers)
		store_describe(store, &(struct store_pair){ STORE_BOX, SLICE("1") }, 1);
	if (is_server_node(spec->argv))
		store_describe(store, &(struct store_pair){ STORE_SERVERS, SLICE("1") }, 1);
	if (spec->image)
		store_describe(store, &(struct store_pair){ STORE_IMAGE, slice_of(spec->image) }, 1);
	if (spec->schedule)
		store_describe(store, &(struct store_pair){ STORE_SCHEDULE, slice_of(spec->schedule) }, 1);
	if (spec->settle)
		store_describe(store, &(struct store_pair){ STORE_CHECK_DETERMINISM, SLICE("1") }, 1);
}

static void describe(struct play *p)
{
	struct buf command = BUF_EMPTY, skip = BUF_EMPTY, seed = BUF_EMPTY, latency = BUF_EMPTY, forked = BUF_EMPTY;
	command_json(&command, p->spec->argv);
	skip_print(&skip, &p->spec->skip);
	buf_printf(&seed, "%llu", (unsigned long long)p->spec->seed);
	buf_printf(&latency, "%lld", (long long)p->test->network.mean_ns);
	buf_printf(&forked, "%lld", (long long)p->spec->take_over_ns);
	struct store_pair pairs[] = {
		{ STORE_LAB, slice_of(p->lab->id) }, { STORE_TEST, slice_of(p->test->id) },
		{ STORE_TITLE, slice_of(p->test->title) }, { STORE_SEED, buf_as_slice(&seed) },
		{ STORE_FABRIC, slice_of(p->ops->name) }, { STORE_COMMAND, buf_as_slice(&command) },
		{ STORE_CWD, slice_of(p->spec->cwd) }, { STORE_SKIP, buf_as_slice(&skip) },
		{ STORE_SUBFOLDER, slice_of(store_place_subfolder(p->part_path, p->spec->cwd)) },
		{ STORE_LATENCY, buf_as_slice(&latency) }, { STORE_FORKED, buf_as_slice(&forked) },
	};
	if (scenario_of_test(p->test))
		describe_scenario(p->store, scenario_of_test(p->test));
	store_describe(p->store, pairs, ARRAY_LEN(pairs) - !p->spec->take_over);
	describe_options(p->store, p->spec);
	if (p->spec->take_over && !p->spec->fork_stops_test)
		store_describe(p->store, &(struct store_pair){ STORE_TEST_CONTINUES, SLICE("1") }, 1);
	if (p->spec->options)
		store_describe(p->store, &(struct store_pair){ STORE_OPTIONS, slice_of(p->spec->options) }, 1);
	if (p->test->etcd)
		store_describe(p->store, &(struct store_pair){ STORE_ETCD, SLICE("1") }, 1);
	if (p->cluster.has_disks)
		store_describe(p->store, &(struct store_pair){ STORE_DISK, SLICE("1") }, 1);
	buf_done(&command);
	buf_done(&skip);
	buf_done(&seed);
	buf_done(&latency);
	buf_done(&forked);
}

static void measures_json(struct buf *b, const struct result *r)
{
	buf_char(b, '[');
	for (int i = 0; i < r->measures_n; i++) {
		const struct measure *m = &r->measures[i];
		buf_str(b, i ? ",{\"what\":" : "{\"what\":");
		buf_json_string(b, slice_of(measure_json_name(m->what)));
		buf_printf(b, ",\"value\":%.17g,\"unit\":", m->value);
		buf_json_string(b, slice_of(m->unit));
		buf_str(b, ",\"bound\":");
		buf_json_string(b, slice_of(m->bound));
		if (m->phase[0]) {
			buf_str(b, ",\"phase\":");
			buf_json_string(b, slice_of(m->phase));
		}
		buf_char(b, '}');
	}
	buf_char(b, ']');
}

static int finish_store(struct play *p, struct err *e)
{
	const struct result *r = p->result;
	struct buf measures = BUF_EMPTY, phases = BUF_EMPTY, explanation = BUF_EMPTY, starts = BUF_EMPTY;
	struct phase_label variant = phase_label(json_get(r->phase_log, "variant"));
	struct phase_label phase = phase_label(json_get(r->phase_log, "phase"));
	if (r->explanation)
		json_print(&explanation, r->explanation);
	if (r->phase_log)
		json_print(&phases, r->phase_log);
	json_print(&starts, r->starts);
	measures_json(&measures, r);
	struct store_pair pairs[] = {
		{ STORE_VERDICT, slice_of(p->unjudged ? "" : verdict_name(r->verdict)) }, { STORE_RULE, slice_of(r->rule) },
		{ STORE_SOURCE, slice_of(r->source) }, { STORE_EXPECTED, slice_of(r->expected) },
		{ STORE_SEEN, slice_of(r->seen) }, { STORE_HINT, slice_of(r->hint) },
		{ STORE_MEASURES, buf_as_slice(&measures) }, { STORE_PHASES, slice_of(buf_cstr(&phases)) },
		{ STORE_VARIANT, slice_of(variant.s) }, { STORE_PHASE, slice_of(phase.s) },
		{ STORE_EXPLANATION, slice_of(buf_cstr(&explanation)) }, { STORE_STARTS, buf_as_slice(&starts) },
		{ STORE_STDERR, slice_of(r->stderr_tail) },
	};
	size_t n = 0;
	while (n < EVIDENCE_MAX && r->evidence[n])
		n++;
	struct store_meta meta = { .pairs = pairs, .pairs_n = ARRAY_LEN(pairs), .history = p->history,
		.evidence = r->evidence, .evidence_n = n };
	int rc = store_finish(p->store, &meta, e);
	buf_done(&measures);
	buf_done(&phases);
	buf_done(&explanation);
	buf_done(&starts);
	p->store = NULL;
	if (rc == 0 && strcmp(p->part_path, p->spec->store_path) != 0)
		return store_rename(p->part_path, p->spec->store_path, e);
	return rc;
}

/* Another process may be writing the same run at this moment: each writes a file of its own, and the last to end
 * gives it the name. */
static int open_store(struct play *p, struct err *e)
{
	const char *path = p->spec->store_path;
	size_t n = strlen(path), stem = n > 3 && strcmp(path + n - 3, ".db") == 0 ? n - 3 : n;
	p->part_path = p->spec->store_live ? xstrdup(path) : xasprintf("%.*s.part%ld.db", (int)stem, path, (long)getpid());
	p->store = store_create(p->part_path, p->trace, e);
	if (!p->store)
		return -1;
	if (p->spec->store_live)
		store_hurry(p->store, LIVE_LATENCY_MS);
	p->store_lock = db_mark_in_use(p->part_path); /* so that no other command removes it (partial_runs.h) */
	describe(p);
	return 0;
}

static int close_store(struct play *p, struct err *e)
{
	if (!p->spec->store_path)
		return 0;
	if (!p->store && p->result->verdict != VERDICT_PASS && open_store(p, e) != 0)
		return -1;
	return p->store ? finish_store(p, e) : 0;
}

/* --- setting up --- */

static uint16_t intern_type(void *trace, struct slice type)
{
	return trace_type(trace, type);
}

static bool network_is_set(const struct network *n)
{
	const struct network none = { 0 };
	return memcmp(n, &none, sizeof none) != 0;
}

static bool is_left_out(struct play *p)
{
	uint32_t ordinal;
	return play_skips(p, STREAM_PLAY, &ordinal);
}

/* These Byzantine nodes may see messages that they have signed but never sent, so they may even crash. */
static void set_up_generated_faults(struct play *p)
{
	p->cluster.interceptor = byzantine_begin(p, &p->cluster.traitors, is_left_out);
	if (!p->cluster.interceptor)
		return;
	assert(p->ops == &fabric_sim);
	if (p->cluster.interceptor->twin != LANE_NONE)
		p->ops = &fabric_twins;
	for (int i = 0; i < p->lanes.nodes; i++)
		p->node[i].may_end = play_traitors(p) & lane_bit(i);
}

/* The lab `sockets` is not meant, which may run untrusted code. */
static bool runs_own_servers(const struct run_spec *spec)
{
	struct slice lab = lab_of_run(slice_of(spec->lab->id), slice_of(spec->options ? spec->options : ""));
	return is_server_node(spec->argv) || (spec->lab->kind == LAB_SOCKETS && !slice_is(lab, "sockets"));
}

/* A server node's command may come from a run file, and the lab may have changed since. */
static int name_nodes(struct play *p, struct err *e)
{
	const struct run_spec *spec = p->spec;
	struct slice names = spec->compose ? buf_as_slice(&spec->compose->node_names) :
		slice_of(server_node_names(&p->arena, spec->argv));
	const char *declared = spec->lab->node_names;
	if (declared && !slice_is(names, declared))
		return err_set(e, "the tests of %s need the nodes %s, each with its server from lab.txt", spec->lab->id, declared);
	if (names.n && !lanes_name_nodes(&p->lanes, names))
		return err_set(e, "the names %.*s do not fit a cluster of %d", SLICE_ARG(names), p->lanes.nodes);
	p->lanes.first = names.n ? 1 : p->lanes.first;
	return 0;
}

static void set_up(struct play *p, const struct run_spec *spec, struct result *r)
{
	p->spec = spec;
	p->lab = spec->lab;
	p->test = spec->test;
	p->result = r;
	p->ops = spec->fabric;
	p->store_lock = -1;
	p->real_began_ns = clock_ns();
	arena_init(&p->arena);
	if (spec->schedule)
		explored_run_configure(p);
	else if (!branched_storm_draw(p))
		swarm_draw(p);
	const struct scenario *saved = saved_run_of_test(p->test);
	uint64_t seed = play_seed(p);
	lanes_init(&p->lanes, spec->nodes ? spec->nodes : p->test->nodes, saved ? (int)saved->first : spec->first);
	if (p->test->etcd)
		lanes_use_etcd(&p->lanes);
	p->trace = trace_new(&p->arena, &p->lanes);
	p->history = history_new(&p->arena);
	p->services = services_new(rng_derive(seed, 2));
	if (spec->lab->pages)
		services_add_pages(p->services, seed);
	rng_seed(&p->rng, rng_derive(seed, 3));
	for (int i = 0; i < NODES_MAX; i++)
		p->node[i].exit_status = -1;
	p->client[0].msg_id = INIT_MSG_ID; /* "c0" says init */
	p->turns.most = UINT64_MAX;
	p->cluster = (struct cluster){
		.lanes = &p->lanes, .arena = &p->arena, .argv = spec->argv, .cwd = spec->cwd, .seed = seed,
		.kind = spec->lab->kind == LAB_SOCKETS ? CLUSTER_SOCKETS : CLUSTER_LINES,
		.config = slice_of(p->test->config), .core = spec->core, .prompt = !spec->watch,
		.manner = spec->manner ? spec->manner : &p->manner, .turns = spec->turns ? spec->turns : &p->turns,
		.boxes = spec->box ? spec->boxes : NULL, .strangers = spec->strangers, .image = spec->image,
		.marker = spec->marker, .guard = spec->guard, .launcher = spec->launcher, .probe = spec->probe,
		.network = network_is_set(&p->test->network) ? p->test->network : LAB_NETWORK,
		.init_limit_ns = INIT_LIMIT_S * NS_PER_S, .step_limit_ns = STEP_LIMIT_S * NS_PER_S,
		.large_lines = p->test->large_messages, .type_of = intern_type, .type_ctx = p->trace,
		.clock_ns = p->test->rough_clock ? time(NULL) * NS_PER_S : 0,
		.as_maelstrom = strcmp(spec->lab->id, "maelstrom") == 0,
	};
	if (strcmp(spec->lab->id, "free") == 0 && !p->ops->in_containers) /* a live run */
		p->cluster.large_lines = p->cluster.large_replies = true;
	if (p->cluster.as_maelstrom)
		services_answer_all(p->services);
	initial_state_configure(p);
	p->cluster.forwards_ports = spec->forwards_ports;
	p->cluster.listen_port = spec->listen_port;
	p->cluster.has_hosts = runs_own_servers(spec);
	p->cluster.compose = spec->compose;
	if (spec->compose) /* no added latency, as under `docker compose up` */
		p->cluster.network = (struct network){ 0 };
	if (spec->forwards_ports)
		p->cluster.init_limit_ns = SERVED_START_S * NS_PER_S;
	if (is_server_node(spec->argv)) {
		p->cluster.init_limit_ns = server_node_init_limit_ns(spec->argv);
		p->cluster.turns = NULL; /* another thread order elects other leaders, so a pass would be no sign of a race */
	}
	if (test_needs_disks(p->test) && !(needs_missing_on(p->ops) & NEEDS_DISK_MODEL)) {
		p->cluster.has_disks = true;
		p->cluster.manner = &p->manner; /* other tests of this command still run in lockstep */
		p->manner = MANNER_OWN_TIME;
	}
	p->cluster.traitors = traitors_choose(&p->test->treason, p->lanes.nodes, p->cluster.config, spec->seed);
	set_up_generated_faults(p);
}

static void tear_down(struct play *p)
{
	if (p->socks)
		socks_free(p->socks);
	monitor_free(p->monitor);
	past_free(p);
	play_forget_json(p);
	free(p->agenda);
	free(p->part_path);
	if (p->store_lock >= 0)
		close(p->store_lock);
	buf_done(&p->body);
	services_free(p->services);
	history_free(p->history);
	trace_free(p->trace);
	arena_done(&p->arena);
}

/* --- the run itself --- */

static size_t answered(const struct history *h)
{
	size_t n = 0;
	for (size_t i = 0; i < history_count(h); i++)
		n += history_at(h, i)->status == OP_OK;
	return n;
}

static bool has_any(const struct trace *t, int kind)
{
	for (uint64_t s = 1; s <= trace_count(t); s++)
		if (trace_at(t, s)->kind == kind)
			return true;
	return false;
}

static void faults_had_effect(struct play *p)
{
	const struct bites *b = &p->bites;
	const char *missed = NULL;
	if (b->asked_cut && b->cut == 0)
		missed = "the partition blocked no message";
	else if (b->asked_loss && b->lost == 0)
		missed = "no message was lost";
	else if (b->asked_dup && b->doubled == 0)
		missed = "no message was duplicated";
	if (!missed || (p->test->needs & MAY_MISS))
		return;
	if (p->test->needs & NEEDS_BITE)
		play_inconclusive(p, play_text(p,
			"%s: the nodes sent too little over the faulty links for the test to be conclusive", missed));
	struct event e = { .kind = EVENT_LINT, .why = WARNING_UNUSED_LINKS, .src = LANE_NONE, .dst = LANE_NONE,
		.text = slice_of(play_text(p, "%s: the nodes sent little or nothing over the faulty links", missed)) };
	play_record(p, &e);
}

static void no_empty_pass(struct play *p)
{
	bool reports = p->test->needs & ASKS_NOTHING;
	if ((p->test->needs & NO_ANSWERS) && has_any(p->trace, EVENT_SEND))
		return;
	if (reports ? has_any(p->trace, EVENT_STATE) : p->lab->kind == LAB_SOCKETS ? has_any(p->trace, EVENT_SOCK) :
		answered(p->history) > 0)
		return;
	FAIL(p, .rule = "an empty history never passes", .kind = FINDING_OTHER,
		.expected = reports ? "at least one state report" : "at least one successful operation",
		.seen = play_text(p, "none of the %zu operations succeeded", history_count(p->history)),
		.property = "availability");
}

static void start_all(struct play *p)
{
	const struct fault later = { .kind = FAULT_SKEW, .from = lanes_all_nodes(&p->lanes),
		.offset_ns = p->spec->wall_ahead_ns };
	if (p->cluster.compose) /* Compose starts the nodes, while the run is already being shown */
		return;
	initial_state_load(p);
	if (later.offset_ns && p->ops->fault(p->fabric, &later, &p->err) != 0)
		play_stop_world(p);
	for (int i = 0; i < p->lanes.nodes; i++)
		if (p->ops->start(p->fabric, i, &p->err) != 0)
			play_stop_world(p);
	play_ready(p);
	p->t0_ns = play_now(p);
	if (p->ops == &fabric_twins)
		play_note(p, BYZANTINE_NODES_NOTE "%s runs as two processes with one key, twin A and twin B",
			say_nodes(p, play_traitors(p)));
	else if (play_traitors(p))
		play_note(p, BYZANTINE_NODES_NOTE "dlab alters the messages of %s", say_nodes(p, play_traitors(p)));
}

bool event_names_byzantine_nodes(const struct event *e)
{
	return e->kind == EVENT_NOTE && slice_starts_with(e->text, BYZANTINE_NODES_NOTE);
}

static void play_and_check(struct play *p)
{
	clock_faults_begin(p);
	if (p->test->play)
		p->test->play(p);
	else if (p->test->phases)
		play_phases(p, NULL);
	else
		day_play(p);
	if (p->spec->settle && p->ops->settle) {
		p->ops->settle(p->fabric);
		play_pump(p, play_now(p));
	}
	p->phase = PLAY_CHECKING;
	status_line_activity("checking the run");
	if (p->unjudged && !p->fork)
		return;
	needs_check_phases(p);
	test_row_report_unreached(p);
	if (p->test->check)
		PROFILED(PROFILE_CHECKERS, p->test->check(p));
	if (!p->spec->may_be_empty && !saved_run_of_test(p->test))
		no_empty_pass(p);
	faults_had_effect(p);
}

static void play_test_or_branch(struct play *p)
{
	if (storm_is_branched(p))
		branched_storm_play(p, play_and_check);
	else
		play_and_check(p);
}

/* Everything that may jump out. Nothing here is kept in a local variable across a jump. */
static void play_all(struct play *p)
{
	const char *mistake = test_row_mistake(p->test);
	if (mistake)
		play_unknown(p, play_text(p, "invalid lab test \"%s\": %s", p->test->id, mistake));
	needs_check_test(p);
	machine_faults_check(p);
	if (p->test->etcd)
		etcd_service_begin(p);
	status_line_activity("starting the nodes");
	start_all(p);
	needs_log_fault_tools(p);
	status_line_activity("%s", p->test->title ? p->test->title : "");
	p->phase = PLAY_PLAYING;
	if (p->spec->take_over)
		test_fork_play(p, play_test_or_branch);
	play_test_or_branch(p);
	p->phase = PLAY_OVER;
}

/* The judge has seen all that it may: these are for whoever reads the run. */
static void trace_under_way(struct play *p)
{
	struct event e;
	while (p->ops->under_way && p->ops->under_way(p->fabric, &e))
		trace_append(p->trace, &e);
}

/* A failure ends the run in the middle of a handler's output, whose log comes last. */
static void trace_last_logs(struct play *p)
{
	struct event e;
	bool is_wanted = p->result->verdict == VERDICT_FAIL || p->result->verdict == VERDICT_UNKNOWN || p->spec->probe;
	while (is_wanted && p->ops->last_log && p->ops->last_log(p->fabric, &e)) {
		e.t_ns = play_now(p);
		trace_append(p->trace, &e);
	}
}

static void trace_verdict(struct play *p)
{
	struct result *r = p->result;
	if (p->unjudged)
		return;
	struct event e = { .kind = EVENT_VERDICT, .src = LANE_NONE, .dst = LANE_NONE, .arg = r->verdict,
		.text = slice_of(play_text(p, "%s%s%s", verdict_name(r->verdict), r->rule[0] ? ": " : "", r->rule)) };
	e.t_ns = play_now(p);
	trace_append(p->trace, &e);
}

static void fill_result(struct play *p)
{
	struct result *r = p->result;
	r->virtual_ns = play_now(p) - p->t0_ns;
	r->hash = trace_hash(p->trace);
	r->events_n = trace_count(p->trace);
	r->ordinals = p->ordinals;
	r->memory = trace_memory(p->trace) + p->arena.total;
	struct traffic all = measure_traffic(p, 0, INT64_MAX);
	r->messages_n = all.server_messages + all.client_messages;
	r->notices_n += explain_notices(p->trace, r->notices + r->notices_n, NOTICES_MAX - r->notices_n);
	late_replies_explain(p);
	damage_notice(p);
	slip_warn_of_sleep(p);
	unanswered_requests_warn(p);
	explored_run_report(p);
	if (r->verdict == VERDICT_FAIL) {
		explain_failure(p);
		if (r->start_failed)
			json_object_set_new(json_get(r->explanation, "finding"), "start_failed", json_true());
		marks_record(p);
	}
	r->real_ns = clock_ns() - p->real_began_ns;
}

typedef void (*keep_fn)(void *ctx, const struct trace *, const struct history *);

enum { RUN_AGAIN = 1 };

static const char *cold_reason(const struct run_spec *spec)
{
	if (!spec->fabric->deterministic)
		return "the test runs in real time";
	if (spec->watch || spec->take_over || spec->store_live)
		return "a run that is being watched cannot be repeated";
	return spec->cold_reason;
}

/* After the nodes have ended. 0 if the verdict counts, RUN_AGAIN if an optimization may have caused it, or -1. */
static int accept_verdict(struct play *p, struct err *e)
{
	struct result *r = p->result;
	if (p->spec->must_repeat && p->spec->must_repeat(p->spec, r))
		return RUN_AGAIN;
	r->starts = start_report(p->spec->launcher);
	if (start_report_is_unconfirmed(r->starts))
		result_warn(r, WARNING_OTHER, LANE_NONE, "seed %llu failed, and then passed when dlab repeated it in new "
			"processes. The pass counts, but the node may have a bug that appears at random: try --check-determinism",
			(unsigned long long)p->spec->seed);
	if (r->verdict != VERDICT_WORLD)
		return 0;
	*e = p->err;
	return -1;
}

static int run_open(struct play *p, struct run_repeats *repeats, keep_fn keep, void *ctx, struct err *e)
{
	if (name_nodes(p, e) != 0 || sdk_check_command(p->spec->cwd, p->spec->argv, e) != 0)
		return -1;
	struct run_attempt attempt = run_attempt_begin(p, repeats);
	/* Before the fabric keeps this thread on one core: the writer's thread is to use the others. */
	if (p->spec->store_path && !p->spec->store_failed_only && open_store(p, e) != 0)
		return -1;
	launcher_begin_run(p->spec->launcher, cold_reason(p->spec), p->spec->is_trial, p->spec->test->storms > 0);
	profile_begin();
	p->fabric = p->ops->open(&p->cluster, e);
	if (p->ops->in_containers) /* it may have built an image, which must not count against the run's time limit */
		p->real_began_ns = clock_ns();
	if (!p->fabric) {
		store_abandon(p->store);
		p->store = NULL;
		return run_attempt_end(p, &attempt, true) ? RUN_AGAIN : -1;
	}
	missing_node_set_run(p);
	if (setjmp(p->stop) == 0)
		play_all(p);
	missing_node_set_run(NULL);
	p->on_finding = NULL;
	if (p->fork)
		test_fork_merge_history(p);
	bool is_repeated = run_attempt_end(p, &attempt, false);
	etcd_service_end(p);
	trace_last_logs(p);
	trace_under_way(p);
	trace_verdict(p);
	fill_result(p);
	run_repeats_report(repeats, p->result);
	PROFILED(PROFILE_STARTS, p->ops->close(p->fabric));
	p->result->profile = profile_end();
	int rc = accept_verdict(p, e);
	bool is_worth_keeping = p->unjudged || strcmp(p->result->rule, SERVER_NODE_RULE) == 0; /* live, or has logs */
	if (rc < 0 && !is_repeated && is_worth_keeping) {
		close_store(p, &(struct err){ "" });
		return rc;
	}
	if (rc != 0) {
		store_abandon(p->store);
		p->store = NULL;
		return is_repeated ? RUN_AGAIN : rc;
	}
	if (keep)
		keep(ctx, p->trace, p->history);
	return close_store(p, e);
}

/* Of this process and of all that it has waited for. */
static int64_t processor_ns(void)
{
	static const int who[] = { RUSAGE_SELF, RUSAGE_CHILDREN };
	int64_t ns = 0;
	for (size_t i = 0; i < ARRAY_LEN(who); i++) {
		struct rusage u;
		getrusage(who[i], &u);
		ns += (u.ru_utime.tv_sec + u.ru_stime.tv_sec) * NS_PER_S + (u.ru_utime.tv_usec + u.ru_stime.tv_usec) * 1000;
	}
	return ns;
}

static int run_once(const struct run_spec *spec, struct run_repeats *repeats, struct result *r, struct err *e,
	keep_fn keep, void *ctx)
{
	int64_t began_ns = processor_ns() + launcher_cpu_ns(spec->launcher);
	*r = (struct result){ 0 };
	int lock;
	char *root = locked_folder_create(scratch_folder(), &lock);
	if (!root) {
		r->verdict = VERDICT_WORLD;
		return err_errno(e, "cannot create the nodes' data folder (%s/dlab-XXXXXX)", scratch_folder());
	}
	struct play *p = xcalloc(1, sizeof *p);
	set_up(p, spec, r);
	p->cluster.data_root = root;
	if (spec->strangers)
		chmod(root, 0711); /* each finds its own folder */
	if (spec->guard)
		guard_folder(spec->guard, root);
	int rc = run_open(p, repeats, keep, ctx, e);
	/* With disks, another thread order also moves the syncs, so a pass would be no sign of a race. */
	r->switched_threads = p->turns.n > 0 && !spec->watch && !p->cluster.has_disks;
	if (rc == 0 && r->verdict != VERDICT_PASS && disk_is_full(root)) /* a node that could not write is not to blame */
		rc = err_set(e, "the disk that holds the nodes' data is full (%s), so this run has no verdict", root);
	if (rc != 0)
		r->verdict = VERDICT_WORLD;
	r->may_expect_n0 = r->verdict == VERDICT_FAIL && spec->try_first_zero && !is_server_node(spec->argv) &&
		may_need_first_zero(p);
	tear_down(p);
	free(p);
	remove_data_root(root, spec->guard);
	close(lock);
	r->cpu_ns = processor_ns() + launcher_cpu_ns(spec->launcher) - began_ns;
	return rc;
}

int run_test_with(const struct run_spec *spec, struct result *r, struct err *e, keep_fn keep, void *ctx)
{
	writes_allow_placeholders(true);
	struct run_repeats repeats = { .left = SUSPENSION_REPEATS_MAX };
	int rc;
	while ((rc = run_once(spec, &repeats, r, e, keep, ctx)) == RUN_AGAIN)
		result_done(r);
	return rc;
}

int run_test(const struct run_spec *spec, struct result *r, struct err *e)
{
	return run_test_with(spec, r, e, NULL, NULL);
}

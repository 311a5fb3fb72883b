/* A lost write shows only if nothing overwrites it, but the load rewrites its keys all the time. So one of the clients
 * is a probe, which writes a key of its own. Its requests join the load's batches, and faults follow its replies. */
#include "target_faults.h"

#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "judge/play/live/live_command.h"
#include "judge/play/live/live_workloads.h"
#include "judge/play/live/monitor.h"
#include "judge/play/past.h"
#include "judge/play/scene.h"
#include "trace/field.h"

enum {
	RELIABLE_ROUNDS = 4, RUNS_PER_SCRIPT = 6, /* the later rounds have an unreliable network */
	MIXED_READS_PERCENT = 50,
	FIRST_PROBE_KEY = 16, /* after the small integers of a load */
	FIRST_PROBE_VALUE = 1000000000, /* a checker can judge so many concurrent writes only if their values differ */
	WARM_UP_MS = 100, ATTEMPT_MS = 200, RETRY_MS = 10, FAILOVER_MS = 2000,
	FINAL_ATTEMPT_MS = 1000, PROGRESS_MS = 10000
};

struct fault_run {
	struct live_commands commands;
	struct play *play;
	const struct bench_target *target;
	int number;
	const char *network;  /* the steps that make it unreliable, also after a script's `heal`; or empty */
	int role[NODES_MAX];  /* the nodes A, B, C, ... */
	int server;           /* the node that the probe tries first */
	const char *key;      /* the probe's, as JSON */
	int writes;           /* of the probe */
	uint64_t paid_from, paid_until; /* between these events, the nodes have paid for every save; 0: not yet */
};

static size_t script_count(const struct bench_target *t)
{
	size_t n = 0;
	while (t->faults.scripts && t->faults.scripts[n].title)
		n++;
	return n;
}

static void execute(struct fault_run *r, const char *line)
{
	struct live_effect effect;
	if (live_execute(&r->commands, slice_of(line), &effect, &r->play->err) != 0)
		play_stop_world(r->play);
}

/* --- the probe --- */

static void set_load(struct fault_run *r, int reads_percent, int hot_percent)
{
	execute(r, play_text(r->play, "load %d %s reads %d%% hot %d%%", r->target->clients - 1, r->target->test,
		reads_percent, hot_percent));
}

static const char *next_write(struct fault_run *r)
{
	int seq = ++r->writes;
	const char *session = r->target->faults.has_sessions ?
		play_text(r->play, ",\"session\":\"probe\",\"seq\":%d", seq) : "";
	return play_text(r->play, "{\"type\":\"%s\",\"key\":%s,\"value\":%d%s}", r->target->faults.write, r->key,
		FIRST_PROBE_VALUE + seq, session);
}

static const char *read_of(struct fault_run *r, const char *key)
{
	return play_text(r->play, "{\"type\":\"%s\",\"key\":%s}", r->target->faults.read, key);
}

/* NULL if the node is down. */
static const struct op *post(struct fault_run *r, int node, struct slice body)
{
	json_t *request = play_keep_json(r->play, field_document(body));
	json_object_del(request, "msg_id");
	return live_send_outside(r->play, node, request, false, &(struct err){ "" });
}

/* Returns at the very moment of the reply, before the node's next step. */
static bool attempt(struct fault_run *r, int node, const char *body, int64_t limit_ms)
{
	struct play *p = r->play;
	const struct op *op = post(r, node, slice_of(body));
	for (int64_t until_ns = play_now(p) + limit_ms * NS_PER_MS; op && op->status == OP_PENDING;)
		if (!play_pump_one(p, until_ns))
			break;
	return op && op_has_result(op);
}

/* Writes the probe's key if `read` is NULL. False if none of the nodes has served the request in time. */
static bool try_in_turn(struct fault_run *r, lane_set nodes, const char *read, int64_t each_ms, int64_t limit_ms)
{
	struct play *p = r->play;
	int64_t until_ns = play_now(p) + limit_ms * NS_PER_MS;
	for (;; r->server = (r->server + 1) % play_nodes(p)) {
		if (!(nodes & lane_bit(r->server)))
			continue;
		if (attempt(r, r->server, read ? read : next_write(r), each_ms))
			return true;
		if (play_now(p) >= until_ns)
			return false;
		play_for(p, RETRY_MS);
	}
}

static const char *key_of(struct play *p, const struct op *op)
{
	struct slice key = field_value(op->request, "key");
	return play_text(p, "%.*s", SLICE_ARG(key));
}

static const char *latest_key(struct play *p)
{
	const struct history *load = monitor_load_history(p);
	return key_of(p, history_at(load, history_count(load) - 1));
}

/* The next older write of the load that was acknowledged, or NULL. */
static const struct op *earlier_write(struct fault_run *r, size_t *at)
{
	while (*at > 0) {
		const struct op *op = history_at(monitor_load_history(r->play), --*at);
		if (op->status == OP_OK && op_is(op, r->target->faults.write))
			return op;
	}
	return NULL;
}

#define FOR_ACKNOWLEDGED(op, r) \
	size_t op##_at = history_count(monitor_load_history((r)->play)); \
	for (const struct op *(op); ((op) = earlier_write((r), &op##_at));)

/* --- the checks --- */

static void need_readable(struct fault_run *r, const char *key)
{
	struct play *p = r->play;
	if (try_in_turn(r, scene_all(p), read_of(r, key), FINAL_ATTEMPT_MS, PROGRESS_MS))
		return;
	monitor_judge(p);
	FAIL(p, .rule = "progress: the store recovers from faults under load", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "a result for a %s of the key %s within %d s, since the load has ended",
			r->target->faults.read, key, PROGRESS_MS / 1000),
		.seen = "no node served it",
		.hint = "what becomes of the requests that a node has collected, and of a batch that gets no reply?");
}

/* The live checks judge the replies. */
static void read_back(struct fault_run *r)
{
	json_t *done = play_keep_json(r->play, json_object());
	r->paid_until = r->paid_until ? r->paid_until : trace_count(r->play->trace);
	execute(r, "load off");
	execute(r, "slow * off");
	need_readable(r, r->key);
	FOR_ACKNOWLEDGED(op, r) {
		const char *key = key_of(r->play, op);
		if (!json_get(done, key))
			need_readable(r, key);
		json_object_set_new(done, key, json_true());
	}
}

/* The nodes that saved after they could have heard of the write, and early enough for the reply to depend on it. */
static lane_set savers_of(struct play *p, const struct op *write)
{
	lane_set savers = 0;
	uint64_t latest[NODES_MAX] = { 0 }; /* each node's event, which stands for the cost that follows it */
	for (uint64_t seq = write->call_seq; seq < write->return_seq; seq++) {
		const struct event *e = trace_at(p->trace, seq);
		if (lane_is_node(&p->lanes, event_lane(e)))
			latest[event_lane(e)] = seq;
		uint64_t save = e->kind == EVENT_COST && e->why == WORK_SYNC ? latest[e->src] : 0;
		if (save && was_known(p, write->call_seq, save, PAST_POSSIBLE) &&
			was_known(p, save, write->return_seq, PAST_POSSIBLE))
			savers |= lane_bit(e->src);
	}
	return savers;
}

/* This finds a shortcut that no crash happened to hit, and a save that the model did not charge for. A retry is left
 * out, because an earlier attempt may have been saved. */
static void need_saves_before_replies(struct fault_run *r)
{
	struct play *p = r->play;
	int copies = r->target->faults.copies;
	FOR_ACKNOWLEDGED(op, r) {
		if (op->before || op->call_seq < r->paid_from || op->return_seq > r->paid_until)
			continue;
		lane_set savers = savers_of(p, op);
		if (lane_set_count(savers) >= copies)
			continue;
		FAIL(p, .rule = "durability: a write is saved before it is acknowledged", .kind = FINDING_SAFETY,
			.expected = play_text(p, "that %s replies to %s only once it knows of a save on %d node%s",
				play_node_name(p, op->node), play_quote(p, op->request), copies, copies == 1 ? "" : "s"),
			.seen = play_text(p, "when it replied, it could know of %s since the request",
				savers ? play_text(p, "a save only on %s", say_nodes(p, savers)) : "no save"),
			.hint = "does the reply wait for the saves even in a large batch? dlab sees only the saves in "
				"DLAB_DATA_DIR, and a save that it cannot charge for does not count",
			.nodes = lane_bit(op->node), .t_ns = op->return_ns, .evidence = { op->call_seq, op->return_seq },
			.subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "acknowledged it") });
	}
}

/* --- the scripts --- */

static void assign_roles(struct fault_run *r, int round)
{
	struct play *p = r->play;
	int64_t busy_ns[NODES_MAX] = { 0 };
	int busiest = 0, others = play_nodes(p) - 1;
	FOR_EVENTS(e, p, 0, EVENT_COST, NULL) {
		busy_ns[e->src] += e->arg;
		busiest = busy_ns[e->src] > busy_ns[busiest] ? e->src : busiest;
	}
	r->role[0] = busiest;
	for (int i = 0; i < others; i++)
		r->role[1 + i] = (busiest + 1 + (i + round) % others) % play_nodes(p);
}

static lane_set nodes_in(const struct fault_run *r, struct slice letters)
{
	lane_set nodes = 0;
	for (size_t i = 0; i < letters.n; i++)
		nodes |= lane_bit(r->role[letters.s[i] - 'A']);
	return nodes;
}

static const char *with_node_names(const struct fault_run *r, struct slice line)
{
	const char *text = "";
	for (const char *c = line.s; c < line.s + line.n; c++)
		text = *c >= 'A' && *c <= 'Z' ? play_text(r->play, "%s%s", text, play_node_name(r->play, r->role[*c - 'A'])) :
			play_text(r->play, "%s%c", text, *c);
	return text;
}

static void repeat_writes(struct fault_run *r)
{
	int left = r->target->clients;
	FOR_ACKNOWLEDGED(op, r)
		if (left-- > 0)
			post(r, r->server, op->request);
	play_for(r->play, ATTEMPT_MS);
}

static void take_hot_key(struct fault_run *r)
{
	set_load(r, 100, 100);
	play_for(r->play, ATTEMPT_MS);
	r->key = latest_key(r->play);
}

static void take_step(struct fault_run *r, struct slice step)
{
	struct slice rest = step, verb = line_take_word(&rest), letters = line_take_word(&rest);
	const char *read = slice_is(verb, "read") ? read_of(r, r->key) : NULL;
	if (read || slice_is(verb, "write"))
		try_in_turn(r, nodes_in(r, letters), read, ATTEMPT_MS, letters.n > 1 ? FAILOVER_MS : 0);
	else if (slice_is(verb, "post"))
		post(r, lane_find(play_lanes(r->play), slice_of(with_node_names(r, letters))), slice_of(next_write(r)));
	else if (slice_is(verb, "hot"))
		take_hot_key(r);
	else if (slice_is(verb, "read-back"))
		read_back(r);
	else if (slice_is(verb, "repeat"))
		repeat_writes(r);
	else if (slice_is(verb, "for"))
		play_for(r->play, strtol(letters.s, NULL, 10));
	else
		execute(r, with_node_names(r, step));
}

static void take_steps(struct fault_run *r, const char *steps)
{
	while (*steps) {
		size_t n = strcspn(steps, ";");
		struct slice step = line_trim((struct slice){ steps, n });
		take_step(r, step);
		if (slice_is(step, "heal"))
			take_steps(r, r->network);
		steps += n + (steps[n] == ';');
	}
}

static void keep_writing(struct fault_run *r, int64_t ms)
{
	int64_t until_ns = play_now(r->play) + ms * NS_PER_MS;
	do
		try_in_turn(r, scene_all(r->play), NULL, FINAL_ATTEMPT_MS, PROGRESS_MS);
	while (play_now(r->play) < until_ns);
}

/* Every second round has more reads, since a node may have a fast path for them too. */
static void run_load(struct fault_run *r, int round, int64_t ms)
{
	struct play *p = r->play;
	execute(r, play_text(p, "slow * %dus", BENCH_MESSAGE_US));
	set_load(r, round % 2 ? MIXED_READS_PERCENT : r->target->reads_percent, r->target->hot_percent);
	play_for(p, RETRY_MS);
	bool has_text_keys = *latest_key(p) == '"';
	r->key = play_text(p, has_text_keys ? "\"probe%d\"" : "%d", FIRST_PROBE_KEY + r->number);
	r->server = r->number % play_nodes(p);
	keep_writing(r, 0); /* until there is a leader */
	keep_writing(r, WARM_UP_MS);
	r->paid_from = trace_count(p->trace);
	keep_writing(r, ms);
}

static void play_faults(struct play *p)
{
	const json_t *options = play_json(p, slice_of(p->spec->options));
	struct fault_run *r = arena_zero(play_arena(p), sizeof *r);
	r->play = r->commands.play = p;
	const struct lab *lab = live_state(&r->commands).lab;
	r->target = &live_setup_of(lab)->bench.target;
	r->number = (int)json_get_int(options, "fault_run", 0);
	int scripts = (int)script_count(r->target);
	assert(scripts > 0);
	int round = r->number / scripts;
	monitor_begin(p, lab, MONITOR_FAILS);
	p->on_finding = monitor_excuse_finding;
	run_load(r, round, json_get_int(options, "faults_after_ms", 0));
	assign_roles(r, round / 2);
	r->network = round < RELIABLE_ROUNDS ? "" : r->target->faults.network;
	take_steps(r, r->network);
	if (*r->network)
		keep_writing(r, WARM_UP_MS);
	take_steps(r, r->target->faults.scripts[r->number % scripts].steps);
	execute(r, "heal");
	read_back(r);
	monitor_judge(p);
	need_saves_before_replies(r);
}

/* --- the runs --- */

struct fault_runs {
	const struct bench *bench;
	struct bench_point *points; /* owned */
	struct bench_point *failed;
};

size_t target_faults_count(const struct lab *lab)
{
	return RUNS_PER_SCRIPT * script_count(&live_setup_of(lab)->bench.target);
}

/* The moments are spread evenly over the length of the measurement. */
static void prepare_run(struct bench_point *point, const struct bench *b, size_t number)
{
	const struct bench_point *measured = b->points;
	const struct bench_target *t = &live_setup_of(b->plan->lab)->bench.target;
	double window_ms = bench_figure(measured, "to_ms") - bench_figure(measured, "from_ms");
	size_t scripts = script_count(t);
	assert(scripts > 0);
	json_t *options = json_loads(measured->options, 0, NULL);
	json_object_set_new(options, "fault_run", json_integer((json_int_t)number));
	json_object_set_new(options, "faults_after_ms",
		json_integer((json_int_t)(window_ms * (double)number / (double)target_faults_count(b->plan->lab))));
	*point = *measured;
	point->job = NULL;
	point->options = json_dumps(options, JSON_COMPACT);
	point->test.play = play_faults;
	point->test.title = t->faults.scripts[number % scripts].title;
	json_decref(options);
}

static void make_job(const void *runs, size_t i, struct job *job)
{
	const struct fault_runs *r = runs;
	bench_point_make_job(&r->points[i], r->bench->plan, job);
	free(job->store_path);
	job->store_path = xasprintf("%s/bench.%s.faults%zu.db", r->points[i].node->runs, r->bench->plan->lab->id, i + 1);
	job->spec.store_failed_only = true;
}

static bool take_job(void *runs, size_t i, struct job *job)
{
	struct fault_runs *r = runs;
	if (job->result.verdict == VERDICT_PASS)
		return true;
	*r->failed = r->points[i];
	r->points[i].options = NULL;
	r->failed->job = job_take(job);
	r->failed->job->spec.test = &r->failed->test;
	return false;
}

int target_faults_run(const struct bench *b, int workers, struct bench_point *failed, struct err *e)
{
	size_t n = target_faults_count(b->plan->lab);
	struct fault_runs r = { b, xcalloc(n, sizeof *r.points), failed };
	for (size_t i = 0; i < n; i++)
		prepare_run(&r.points[i], b, i);
	int rc = jobs_run(&(struct job_list){ .n = n, .ctx = &r, .make = make_job, .ended = take_job }, workers, e);
	for (size_t i = 0; i < n; i++)
		free(r.points[i].options);
	free(r.points);
	return rc;
}

void target_faults_done(struct bench_point *failed)
{
	job_free(failed->job);
	free(failed->options);
}

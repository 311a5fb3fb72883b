/* Random nodes under random faults. A model of fabric.h and fault.h must allow each event, and at the end no message
 * or timer may be left. A seed's trace must never change, so those of sim are also compared with a golden file. */
#include "fabric_node.h"
#include "golden.h"

#include <sys/wait.h>

#include "fabric/fabric.h"
#include "fabric/server_node.h"
#include "trace/trace.h"
#include "vtime/vtime.h"

enum { NODES = 3, TIMERS = 3, INPUTS = 4096, MESSAGES = 1 << 15, LONG_MS = 60000 };

struct node_model {
	bool is_up, is_ready, is_paused, is_killed;
	int64_t timer_ns[TIMERS];    /* deadlines; -1: not set */
	int64_t busy_until_ns;
	uint64_t input[INPUTS];      /* the events that gave it a line, which it must report in this order */
	size_t inputs, reported;
};

struct message_model {
	int firsts, ends; /* arrivals of the original; arrivals and drops of any copy */
	bool was_queued;
};

static struct world {
	const struct fabric_ops *ops;
	struct fabric *f;
	struct lanes lanes;
	struct arena arena;
	struct trace *trace;
	struct cluster cluster;
	enum manner manner;
	struct node_model node[NODES];
	struct message_model message[MESSAGES];
	lane_set cut[NODES + SERVICES];
	uint64_t newest[NODES][NODES]; /* the last message that arrived on a link */
	unsigned injected;             /* FAULT_BITs */
} *w;

static char *program;

static bool was_injected(unsigned kinds)
{
	return w->injected & kinds;
}

/* --- the model --- */

static void check_life(struct node_model *n, const struct event *e)
{
	assert_int_equal(n->is_up, e->kind != EVENT_START);
	assert_true(e->kind != EVENT_READY || !n->is_ready);
	assert_true((e->kind != EVENT_PAUSE && e->kind != EVENT_RESUME) || n->is_paused == (e->kind == EVENT_RESUME));
	assert_true(e->kind != EVENT_EXIT || n->is_killed);
	if (e->kind == EVENT_START || e->kind == EVENT_EXIT)
		*n = (struct node_model){ .is_up = e->kind == EVENT_START, .timer_ns = { -1, -1, -1 } };
	n->is_ready |= e->kind == EVENT_READY;
	n->is_killed |= e->kind == EVENT_KILL;
	n->is_paused = e->kind == EVENT_PAUSE || (n->is_paused && e->kind != EVENT_RESUME);
}

static void check_input(struct node_model *n, const struct event *e)
{
	assert_true(n->is_up && (n->is_ready || lane_is_service(&w->lanes, e->src)));
	assert_true(!n->is_paused || !w->ops->deterministic);
	assert_true(e->t_ns >= n->busy_until_ns && n->inputs < INPUTS);
	n->input[n->inputs++] = e->seq;
}

static void check_report(struct node_model *n, const struct event *e)
{
	assert_true(n->reported < n->inputs);
	const struct event *input = trace_at(w->trace, n->input[n->reported++]);
	struct slice line = json_member(e->text, "input"), body = json_member(line, "body");
	bool has_alias = w->cluster.as_maelstrom && input->arg >= 0;
	int lane = has_alias ? (int)input->arg : input->src;
	const char *src = input->kind == EVENT_TIMER ? "dlab" : lane_name(&w->lanes, lane);
	assert_true(slice_is(json_member(line, "src"), FORMAT("\"%s\"", src)));
	assert_true(input->kind == EVENT_TIMER ? json_member(body, "name").s[1] == input->text.s[0] :
		slice_eq(body, trace_body(w->trace, input)));
}

static void check_timer(struct node_model *n, const struct event *e)
{
	int64_t *due_ns = &n->timer_ns[e->text.s[0] - 'a'];
	if (e->kind == EVENT_ARM) {
		*due_ns = e->arg < 0 ? -1 : e->t_ns + e->arg * NS_PER_MS;
		return;
	}
	assert_true(*due_ns >= 0 && (e->t_ns >= *due_ns || was_injected(FAULT_BIT(FAULT_FIRE) | FAULT_BIT(FAULT_DRIFT))));
	*due_ns = -1;
	check_input(n, e);
}

static bool is_cut(const struct event *e)
{
	return e->src != e->dst && e->src < NODES + SERVICES && (w->cut[e->dst] & lane_bit(e->src));
}

static void check_drop(const struct event *e)
{
	unsigned losses = FAULT_BIT(FAULT_LOSS) | FAULT_BIT(FAULT_LOSE) | FAULT_BIT(FAULT_LOSE_EVERY);
	assert_true(e->why != DROP_DEAD || !w->node[e->dst].is_up);
	assert_true(e->why != DROP_CUT || is_cut(e));
	assert_true(e->why != DROP_LOSS || (was_injected(losses) && !lane_is_client(&w->lanes, e->src)));
	assert_true(e->why != DROP_WITHHELD || (w->cluster.traitors.who & lane_bit(e->src)));
}

static void check_arrival(const struct event *e, struct message_model *m)
{
	unsigned reorders = FAULT_BIT(FAULT_DELIVER) | FAULT_BIT(FAULT_HOLD_EVERY) | FAULT_BIT(FAULT_MANUAL);
	assert_true(!is_cut(e) || m->was_queued);
	assert_true(e->why ? was_injected(FAULT_BIT(FAULT_DUPLICATE) | FAULT_BIT(FAULT_REDELIVER)) : m->firsts++ == 0);
	if (lane_is_service(&w->lanes, e->dst)) {
		w->ops->post(w->f, &(struct parcel){ e->dst, e->src, SLICE("{\"type\":\"ok\"}"), .in_reply_to = -1 }, NO_ERROR);
		return;
	}
	check_input(&w->node[e->dst], e);
	if (e->why || e->src >= NODES || e->src == e->dst || !w->cluster.network.in_order || was_injected(reorders))
		return;
	assert_true(e->msg > w->newest[e->src][e->dst]);
	w->newest[e->src][e->dst] = e->msg;
}

static void check_message(const struct event *e)
{
	const struct event *sent = trace_message(w->trace, e->msg);
	assert_true(e->msg < MESSAGES && sent->kind == EVENT_SEND && sent->src == e->src && sent->dst == e->dst);
	struct message_model *m = &w->message[e->msg];
	m->was_queued |= e->kind == EVENT_QUEUE;
	m->ends += e->kind != EVENT_QUEUE;
	if (e->kind == EVENT_DROP)
		check_drop(e);
	else if (e->kind == EVENT_RECV)
		check_arrival(e, m);
}

static void check_event(const struct event *e)
{
	struct node_model *n = lane_is_node(&w->lanes, e->src) ? &w->node[e->src] : NULL;
	switch (e->kind) {
	case EVENT_START: case EVENT_READY: case EVENT_PAUSE: case EVENT_RESUME: case EVENT_KILL: case EVENT_EXIT:
		check_life(n, e);
		break;
	case EVENT_RECV: case EVENT_DROP: case EVENT_QUEUE: check_message(e); break;
	case EVENT_ARM: case EVENT_TIMER: check_timer(n, e); break;
	case EVENT_APPLY: check_report(n, e); break;
	case EVENT_CALL:
		if (e->src != lane_client(&w->lanes, 0))
			check_input(&w->node[e->dst], e);
		break;
	case EVENT_SEND: case EVENT_REPLY:
		assert_true(!n || (n->is_up && e->t_ns >= n->busy_until_ns));
		break;
	case EVENT_COST:
		assert_true(e->arg > 0 && was_injected(FAULT_BIT(FAULT_SLOW)));
		if (w->manner == MANNER_LOCKSTEP) /* otherwise the step began before its cost is known */
			n->busy_until_ns = (n->busy_until_ns > e->t_ns ? n->busy_until_ns : e->t_ns) + e->arg;
		break;
	default: break;
	}
}

static bool is_settled(void)
{
	for (const struct node_model *n = w->node; n < w->node + NODES; n++)
		if (n->reported < n->inputs || n->timer_ns[0] >= 0 || n->timer_ns[1] >= 0 || n->timer_ns[2] >= 0)
			return false;
	for (uint64_t seq = 1; seq <= trace_count(w->trace); seq++)
		if (trace_at(w->trace, seq)->kind == EVENT_SEND && !w->message[trace_at(w->trace, seq)->msg].ends)
			return false;
	return true;
}

/* --- running --- */

static uint16_t intern(void *trace, struct slice type)
{
	return trace_type(trace, type);
}

static void prepare(const struct fabric_ops *ops, int nodes, const char *way, uint64_t seed)
{
	begin_case(seed);
	enter_new_folder();
	w = xcalloc(1, sizeof *w);
	char **argv = arena_zero(&model_arena, 4 * sizeof *argv);
	argv[0] = program;
	argv[1] = FORMAT("node");
	argv[2] = FORMAT("%s", way);
	w->ops = ops;
	w->manner = strcmp(way, "own") == 0 ? MANNER_OWN_TIME : MANNER_LOCKSTEP;
	lanes_init(&w->lanes, nodes, 1);
	arena_init(&w->arena);
	w->trace = trace_new(&w->arena, &w->lanes);
	w->cluster = (struct cluster){ .lanes = &w->lanes, .arena = &w->arena, .argv = argv, .cwd = ".", .seed = seed,
		.data_root = FORMAT("%s/work", model_folder), .core = -1, .marker = FORMAT("model-%d", getpid()),
		.init_limit_ns = LONG_MS * NS_PER_MS, .step_limit_ns = LONG_MS * NS_PER_MS, .manner = &w->manner,
		.type_of = intern, .type_ctx = w->trace };
}

static void start(void)
{
	assert_non_null(w->f = w->ops->open(&w->cluster, NO_ERROR));
	for (int i = 0; i < w->lanes.nodes; i++)
		assert_int_equal(w->ops->start(w->f, i, NO_ERROR), 0);
}

static void finish(void)
{
	w->ops->close(w->f);
	trace_free(w->trace);
	arena_done(&w->arena);
	free(w);
}

static const struct event *take(int64_t until_ns)
{
	struct event e;
	int64_t now_ns = w->ops->now(w->f);
	int got = w->ops->next(w->f, until_ns > now_ns ? until_ns : now_ns, &e, NO_ERROR);
	assert_in_range(got, 0, 1);
	assert_true(got || w->ops->now(w->f) >= until_ns);
	return got ? trace_at(w->trace, trace_append(w->trace, &e)) : NULL;
}

static void run_for(int64_t ms)
{
	int64_t until_ns = w->ops->now(w->f) + ms * NS_PER_MS;
	for (const struct event *e; (e = take(until_ns));)
		check_event(e);
}

static void post(int node, const char *members)
{
	w->ops->post(w->f, &(struct parcel){ lane_client(&w->lanes, 1), node,
		slice_of(arena_printf(&w->arena, "{\"type\":\"x\",%s}", members)), .in_reply_to = -1 }, NO_ERROR);
}

static void inject(const char *text)
{
	struct fault f[2];
	struct err e = { "" };
	if (fault_parse(&w->lanes, slice_of(text), f, &e) != 1)
		fail_msg("%s: %s", text, e.text);
	bool is_possible = fabric_check_fault(w->ops, &w->cluster, f->kind, &e) == 0;
	assert_true(!is_possible || (w->ops->can & FAULT_BIT(f->kind)));
	if (!is_possible)
		return;
	assert_int_equal(w->ops->fault(w->f, f, &e), 0);
	w->injected |= FAULT_BIT(f->kind);
	for (int i = 0; i < NODES + SERVICES; i++) {
		lane_set from = f->to & lane_bit(i) ? f->from : 0;
		w->cut[i] = f->kind == FAULT_HEAL ? 0 : f->kind == FAULT_UNCUT ? w->cut[i] & ~from :
			f->kind == FAULT_CUT ? w->cut[i] | from : w->cut[i];
		if (f->kind == FAULT_SLOW && i < NODES && (f->from & lane_bit(i)))
			w->node[i].busy_until_ns = 0; /* a lower cost ends the step */
	}
	run_for(0);
}

/* N stands for a node, and L for some links. */
static void inject_random(bool may_trace)
{
	static const char *const forms[] = {
		"cut L", "uncut L", "heal", "loss L 30%", "duplicate L 50%", "reorder L 50%", "rate L 20kB/s", "rate L 5kB/s",
		"latency L mean 6ms jitter 3ms normal", "latency L mean 4ms jitter 4ms uniform", "late L 15ms",
		"late L x 20ms", "late L 30ms or 1 reports of N shuffled", "late L 0ms", "kill N", "start N", "start N",
		"pause N", "resume N", "resume N", "skew N +5s", "jump N -1s", "drift N +50%", "lose L", "lose L x number 4",
		"hold L for 9ms", "hold L y until released", "release L", "release L y", "lose L every x", "hold L every y",
		"redeliver L", "redeliver L x number 2", "deliver L", "deliver L y number 3", "fire N", "fire N b",
		"manual N", "manual N off", "slow N 1ms", "slow N 3ms", "slow N 3ms", "slow N off", "powerloss N", "corrupt N",
		"writecrash N 2",
	};
	static const char *const links[] = { "n1 > n2", "n2 > n1", "n3 > *", "* > n3", "* > *", "n1,n2 > n2,n3" };
	const char *text = "";
	for (const char *c = forms[pick(ARRAY_LEN(forms) - !may_trace)]; *c; c++)
		text = *c == 'L' ? FORMAT("%s%s", text, PICK(links)) :
			*c == 'N' ? FORMAT("%sn%d", text, 1 + pick(NODES)) : FORMAT("%s%c", text, *c);
	inject(text);
}

static void settle(void)
{
	static const char *const repairs[] = { "heal", "release * > *", "manual n1,n2,n3 off", "resume n1,n2,n3",
		"slow n1,n2,n3 off", "heal" };
	for (size_t i = 0; i < ARRAY_LEN(repairs); i++)
		inject(repairs[i]);
	for (int i = 0; i < LONG_MS / 10 && !is_settled(); i++)
		run_for(10);
	assert_true(is_settled());
}

static void play(int steps, bool may_trace)
{
	start();
	run_for(0);
	while (steps-- > 0) {
		if (one_in(2))
			inject_random(may_trace);
		int node = pick(NODES);
		post(node, FORMAT("\"hops\":%d", 1 + pick(3)));
		run_for(pick(5));
	}
	settle();
}

static const struct lie lies[] = {
	{ "x", .to = 2, .withhold = true }, { "y", "\"hops\":1", .swap = "id", .besides = true },
	{ "y", .to = 4, .set = "\"id\":7,\"text.a\":1" }, { .of = NULL },
};

static void sim_in_lockstep(void **)
{
	struct buf traces = BUF_EMPTY;
	for (uint64_t seed = 1; seed <= seeds(24); seed++) {
		prepare(&fabric_sim, NODES, seed % 3 ? "plain" : "ask", seed);
		w->cluster.network = (struct network){ 2 * NS_PER_MS, .dist = DIST_EXPONENTIAL, .in_order = seed % 2 };
		w->cluster.traitors = (struct traitors){ .who = seed % 4 == 0, .lies = lies };
		w->cluster.config = seed % 5 ? SLICE_NONE : SLICE("{\"a\":1}");
		w->cluster.as_maelstrom = seed % 7 == 0;
		play(120, false);
		if (seed <= 24)
			buf_printf(&traces, "seed %d: %d events, hash %016llx\n", (int)seed, (int)trace_count(w->trace),
				(unsigned long long)trace_hash(w->trace));
		finish();
	}
	assert_true(IS_SAMPLE || golden_file_matches("models", "fabric_traces", &traces));
	buf_done(&traces);
}

static bool can_trace(void)
{
	return !IS_SAMPLE && vtime_check(NO_ERROR) == 0;
}

/* These traces depend on the node's C library. */
static void sim_with_traced_nodes(void **)
{
	if (!can_trace())
		skip();
	for (uint64_t seed = 1; seed <= seeds(6); seed++) {
		prepare(&fabric_sim, NODES, seed % 3 ? "own" : "plain", seed);
		w->cluster.network = (struct network){ 2 * NS_PER_MS, .in_order = seed % 2 };
		w->cluster.has_disks = seed % 3 == 2;
		play(60, true);
		finish();
	}
}

static void proc(void **)
{
	for (uint64_t seed = 1; seed <= seeds(3); seed++) {
		prepare(&fabric_proc, NODES, seed % 3 ? "plain" : "ask", seed);
		w->cluster.network = (struct network){ NS_PER_MS, .in_order = seed % 2 };
		play(100, false);
		finish();
	}
}

/* While the node is paused, it gets several times as much as a pipe holds. */
static void a_backlog_arrives_whole(void **)
{
	for (int way = 0; way < 2 + can_trace(); way++) {
		prepare(way == 0 ? &fabric_proc : &fabric_sim, NODES, way == 2 ? "own" : "plain", 1);
		start();
		while (!w->node[0].is_ready)
			run_for(10);
		inject("pause n1");
		for (int i = 0; i < 100; i++)
			post(0, FORMAT("\"padding\":\"%*d\"", 2000 + pick(1000), i));
		run_for(1);
		settle();
		assert_int_equal(w->node[0].reported, 100);
		finish();
	}
}

/* --- misbehaviour --- */

enum { LOCKSTEP = 1, OWN_TIME = 2, PROC = 4, SIM = LOCKSTEP | OWN_TIME, ALL = SIM | PROC };

/* `events` has parts of the printed events that must follow, in order. */
static const struct misbehaviour {
	unsigned where;
	const char *way, *fail;
	const char *events[3];
} misbehaviours[] = {
	{ ALL, NULL, "signal", { "log n1 last words", "exit n1", "(1010)" } },
	{ ALL, NULL, "no newline", { ": xxx", "exit n1", "(3)" } },
	{ LOCKSTEP | PROC, NULL, "orphan", { "exit n1", "(3)" } },
	{ ALL, NULL, "long line", { "bad n1", "apply n1" } },
	{ ALL, NULL, "garbage", { "bad n1", "exceeded the output limits" } },
	{ LOCKSTEP, NULL, "flood", { "bad n1", "exceeded the output limits" } },
	{ LOCKSTEP | PROC, NULL, "endless line", { "exceeded the output limits" } },
	{ LOCKSTEP, NULL, "after done", { ": more", "wrote after" } },
	{ LOCKSTEP | PROC, NULL, "timers", { "arm n1 t1023", "pending timers" } },
	{ LOCKSTEP | PROC, NULL, "log", { "exceeded the log limit", "last words", "(3)" } },
	{ LOCKSTEP | PROC, NULL, "close stdout", { "closed its stdout" } },
	{ LOCKSTEP | PROC, NULL, "close stdin", { "closed its stdin" } },
	{ LOCKSTEP | PROC, NULL, "stop", { "suspended" } },
	{ LOCKSTEP, NULL, "hang", { "last words", "did not return from a handler" } },
	{ LOCKSTEP, "mute", NULL, { "before answering init" } },
	{ PROC, "mute", NULL, { "did not answer init" } },
	{ LOCKSTEP | PROC, "echo", NULL, { "bad n1" } },
};

static void expect_events(const struct misbehaviour *m, unsigned where)
{
	struct buf text = BUF_EMPTY;
	for (size_t i = 0; i < ARRAY_LEN(m->events) && m->events[i]; i++)
		while (!strstr(buf_cstr(&text), m->events[i])) {
			const struct event *e = take(w->ops->now(w->f) + LONG_MS * NS_PER_MS);
			if (!e)
				fail_msg("%s (%u): no \"%s\" after %s", m->way ? m->way : m->fail, where, m->events[i], text.s);
			text.n = 0;
			trace_print_event(&text, w->trace, e);
		}
	buf_done(&text);
}

static void misbehaviour_is_an_event(void **)
{
	for (const struct misbehaviour *m = misbehaviours; m < misbehaviours + ARRAY_LEN(misbehaviours); m++)
		for (unsigned where = LOCKSTEP; where <= PROC; where *= 2) {
			if (!(m->where & where) || (where == OWN_TIME && !can_trace()))
				continue;
			prepare(where == PROC ? &fabric_proc : &fabric_sim, 1, m->way ? m->way : where == OWN_TIME ? "own" : "", 1);
			if (m->way ? strcmp(m->way, "mute") == 0 && where == PROC : strstr("stop hang", m->fail) != NULL)
				*(m->way ? &w->cluster.init_limit_ns : &w->cluster.step_limit_ns) = NS_PER_S / 2;
			start();
			post(0, FORMAT("\"fail\":\"%s\"", m->fail ? m->fail : ""));
			post(0, "\"hops\":0");
			expect_events(m, where);
			finish();
		}
}

/* The second message finds its stdin closed, so the fabric notices the exit before it has polled the node's stdout. */
static void the_last_output_comes_before_the_exit(void **)
{
	prepare(&fabric_proc, 1, "", 1);
	start();
	while (!w->node[0].is_ready)
		run_for(10);
	pid_t pid = w->ops->pid(w->f, 0);
	post(0, "\"fail\":\"no newline\"");
	expect_events(&(struct misbehaviour){ .fail = "no newline", .events = { "no newline" } }, PROC);
	waitid(P_PID, (id_t)pid, &(siginfo_t){ 0 }, WEXITED | WNOWAIT);
	post(0, "\"hops\":0");
	expect_events(&(struct misbehaviour){ .fail = "exit", .events = { "apply n1", ": xxx", "exit n1" } }, PROC);
	finish();
}

/* --- what a fabric can do --- */

/* Of two files from one step, a crash can undo the second, but only if the node is watched and down. */
static void a_crash_can_tear_a_step(void **)
{
	struct buf what = BUF_EMPTY;
	prepare(&fabric_sim, NODES, "plain", 1);
	start();
	w->ops->watch_writes(w->f, lane_bit(0) | lane_bit(1));
	for (int i = 0; i < NODES; i++)
		post(i, "\"fail\":\"two files\"");
	run_for(1);
	inject("kill n1,n3");
	for (int i = 0; i < NODES; i++) {
		assert_int_equal(w->ops->wrote_several(w->f, i), i < 2);
		assert_int_equal(w->ops->tear(w->f, i, &what) != NOTE_PLAIN, i == 0);
		assert_true(file_exists(FORMAT("n%d/0", i + 1)));
		assert_int_equal(file_exists(FORMAT("n%d/1", i + 1)), i != 0);
	}
	buf_done(&what);
	finish();
}

static char **server_command(const char *needs)
{
	char *rest = FORMAT("python3 %s --needs %s=a-package --needs sh=dash --client c --run-timeout 7 --listen 80",
		DLAB_TESTS "/.." SERVER_NODE, needs), **argv = arena_zero(&model_arena, 16 * sizeof *argv);
	for (int i = 0; rest; i++)
		argv[i] = strsep(&rest, " ");
	return argv;
}

static void a_server_node_names_its_needs(void **)
{
	static const char *const programs[] = { "sh", "/bin/sh", "no-such-program", "/sh" };
	for (size_t i = 0; i < ARRAY_LEN(programs); i++) {
		struct err e = { "" };
		char **argv = server_command(programs[i]);
		assert_int_equal(server_node_check_installed(argv, &e) == 0, i < 2);
		assert_contains(e.text, "a-package", i >= 2);
		assert_true(server_node_listen_port(argv, 0) == 80 && server_node_run_limit_ns(argv) == 7 * NS_PER_MS);
	}
}

/* For each fabric, the nodes are JSON nodes, have disks, are socket servers, or are server nodes. */
static void each_fault_is_possible_or_refused(void **)
{
	const struct fabric_ops *fabrics[] = { &fabric_sim, &fabric_proc, &fabric_docker };
	const struct cluster clusters[] = { { .kind = CLUSTER_LINES }, { .has_disks = true }, { .kind = CLUSTER_SOCKETS },
		{ .argv = server_command("sh") } };
	struct buf table = BUF_EMPTY;
	if (vtime_check(NO_ERROR) != 0)
		skip();
	buf_str(&table, "sim  proc docker\n");
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++) {
		for (size_t i = 0; i < ARRAY_LEN(fabrics); i++) {
			for (size_t k = 0; k < ARRAY_LEN(clusters); k++) {
				struct err e = { "" };
				bool is_possible = fabric_check_fault(fabrics[i], &clusters[k], kind, &e) == 0;
				assert_int_equal(is_possible, !*e.text);
				buf_char(&table, is_possible ? 'y' : strstr(e.text, "--fabric") ? 'f' : '.');
			}
			buf_char(&table, ' ');
		}
		buf_printf(&table, "%s\n", fault_info(kind)->title);
	}
	buf_str(&table, "y: possible; f: refused, with another fabric to try\n");
	assert_true(golden_file_matches("models", "fabric_faults", &table));
	buf_done(&table);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(sim_in_lockstep), cmocka_unit_test(sim_with_traced_nodes), cmocka_unit_test(proc),
		cmocka_unit_test(a_backlog_arrives_whole), cmocka_unit_test(misbehaviour_is_an_event),
		cmocka_unit_test(the_last_output_comes_before_the_exit), cmocka_unit_test(a_crash_can_tear_a_step),
		cmocka_unit_test(a_server_node_names_its_needs), cmocka_unit_test(each_fault_is_possible_or_refused),
	};
	if (argc == 3 && strcmp(argv[1], "node") == 0)
		node_main(argv[2]);
	if (argc == 2)
		cmocka_set_test_filter(argv[1]);
	signal(SIGPIPE, SIG_IGN);
	setenv("DLAB_CONFIG", "of an outer run", 1);
	setenv("DLAB_LISTEN", "of an outer run", 1);
	setenv("INHERITED", "yes", 1);
	program = realpath(argv[0], NULL);
	int failed = cmocka_run_group_tests(tests, model_setup, model_teardown);
	free(program);
	return failed;
}

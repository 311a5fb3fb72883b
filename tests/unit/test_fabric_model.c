/* Random nodes under random faults. A model of fabric.h and fault.h must allow each event, and at the end no message
 * or timer may be left. A seed's trace must never change, so those of sim are also compared with a golden file. */
#include "fabric_node.h"
#include "golden.h"

#include <malloc.h>
#include <sched.h>
#include <sys/time.h>
#include <sys/wait.h>

#include "fabric/fabric.h"
#include "fabric/interceptor.h"
#include "fabric/server_node.h"
#include "trace/byzantine_mark.h"
#include "trace/node_steps.h"
#include "trace/trace.h"
#include "verdict/cited_steps.h"
#include "verdict/explanation.h"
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
	const char *process_before;
	struct arena texts;            /* if they move: the fabric's arena */
	bool moves_texts;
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

/* The twins are the one node n1, which has one life cycle. Each other event of theirs says which of them it was. */
static void check_twin_event(const struct event *e)
{
	unsigned by = event_mark(e) & (MARK_BY_A | MARK_BY_B);
	if (e->kind == EVENT_START || e->kind == EVENT_READY || e->kind == EVENT_KILL || e->kind == EVENT_EXIT ||
		e->kind == EVENT_PAUSE || e->kind == EVENT_RESUME)
		check_life(&w->node[e->src], e);
	if (e->kind == EVENT_SEND || e->kind == EVENT_LOG || e->kind == EVENT_ARM)
		assert_int_equal(by != 0, e->src == 0);
	if (e->kind == EVENT_RECV && lane_is_service(&w->lanes, e->dst))
		w->ops->post(w->f, &(struct parcel){ e->dst, e->src, SLICE("{\"type\":\"ok\"}"), .in_reply_to = -1 }, NO_ERROR);
}

/* --- running --- */

/* What a fabric may change while it is open. A process keeps its inotify descriptors, which are slow to close. */
static const char *process_state(void)
{
	struct sigaction io, alarm;
	struct itimerval timer;
	cpu_set_t cpus;
	int descriptors = 0;
	for (int fd = 0; fd < 40; fd++) {
		char target[32] = "";
		if (readlink(FORMAT("/proc/self/fd/%d", fd), target, sizeof target - 1) > 0)
			descriptors += !strstr(target, "inotify");
	}
	sigaction(SIGIO, nullptr, &io);
	sigaction(SIGALRM, nullptr, &alarm);
	getitimer(ITIMER_REAL, &timer);
	sched_getaffinity(0, sizeof cpus, &cpus);
	return FORMAT("%d descriptors, %d CPUs, default SIGIO %d and SIGALRM %d, a timer of %d us", descriptors,
		CPU_COUNT(&cpus), io.sa_handler == SIG_DFL, alarm.sa_handler == SIG_DFL, (int)timer.it_interval.tv_usec);
}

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
	w->process_before = process_state();
	assert_non_null(w->f = w->ops->open(&w->cluster, NO_ERROR));
	for (int i = 0; i < w->lanes.nodes; i++)
		assert_int_equal(w->ops->start(w->f, i, NO_ERROR), 0);
}

static void finish(void)
{
	pid_t pids[NODES] = {};
	for (int i = 0; i < w->lanes.nodes; i++)
		pids[i] = w->ops->pid(w->f, i);
	w->ops->close(w->f);
	for (int i = 0; i < NODES; i++)
		assert_true(!pids[i] || kill(pids[i], 0) != 0);
	assert_string_equal(process_state(), w->process_before);
	arena_done(&w->texts);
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
	if (got && w->moves_texts && e.text.n)
		e.text = arena_copy(&w->arena, e.text);
	return got ? trace_at(w->trace, trace_append(w->trace, &e)) : NULL;
}

static void run_for(int64_t ms)
{
	int64_t until_ns = w->ops->now(w->f) + ms * NS_PER_MS;
	for (const struct event *e; (e = take(until_ns));)
		(w->ops == &fabric_twins ? check_twin_event : check_event)(e);
}

/* The old arena is overwritten as it is freed, so a text that stayed there no longer matches the trace. */
static void move_texts(void)
{
	struct arena old = w->texts;
	arena_init(&w->texts);
	w->ops->move_texts(w->f, &w->texts);
	mallopt(M_PERTURB, '?');
	arena_done(&old);
	mallopt(M_PERTURB, 0);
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
	if (w->moves_texts)
		move_texts();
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
	if (w->ops == &fabric_twins) {
		run_for(LONG_MS);
		return;
	}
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
		if (w->moves_texts)
			move_texts();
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

static uint64_t hash_of_play(int steps)
{
	play(steps, false);
	uint64_t hash = trace_hash(w->trace);
	finish();
	return hash;
}

/* Neither a shortcut on one core, nor finding out how the nodes keep time, changes a run. */
static void the_way_of_running_does_not_matter(void **)
{
	for (uint64_t seed = 1; seed <= seeds(3); seed++) {
		prepare(&fabric_sim, NODES, "plain", seed);
		uint64_t usual = hash_of_play(40);
		prepare(&fabric_sim, NODES, "plain", seed);
		w->cluster.core = sched_getcpu();
		w->cluster.prompt = seed % 3;
		w->manner = MANNER_UNKNOWN;
		assert_int_equal(hash_of_play(40), usual);
	}
}

static void texts_can_move_at_any_time(void **)
{
	for (uint64_t seed = 1; seed <= seeds(6); seed++) {
		prepare(seed == 2 ? &fabric_proc : &fabric_sim, NODES, "plain", seed);
		w->cluster.network = (struct network){ 2 * NS_PER_MS, .in_order = seed % 2 };
		w->cluster.arena = &w->texts;
		w->moves_texts = true;
		hash_of_play(120);
	}
}

/* Sends a message to both twins. Now and then it also cuts, withholds, delays or alters one. */
static int intercept(void *, int, int dst, const struct envelope *e, struct delivery out[DELIVERIES_MAX])
{
	int n = 0, kind = pick(10);
	struct delivery d = { .body = e->body, .dst = dst, .delay_ns = kind == 0 ? 9 * NS_PER_MS : 0 };
	if (kind == 1 || kind == 2)
		d.fate = kind == 1 ? DELIVERY_CUT : DELIVERY_WITHHELD;
	if (kind == 3) {
		out[n++] = (struct delivery){ .note = SLICE("alters it") };
		d.body = SLICE("{\"type\":\"z\",\"hops\":1}");
		d.alteration = ALTERED_VALUE;
	}
	out[n++] = d;
	d.dst = NODES;
	out[n] = d;
	return n + (dst == 0);
}

static void delay_twin_b(void *, struct delivery both[2])
{
	both[1].delay_ns = NS_PER_MS;
}

static void twins_are_one_node(void **)
{
	static const struct interceptor interceptor = { .send = intercept, .twin = 0, .request = delay_twin_b };
	struct buf traces = BUF_EMPTY;
	for (uint64_t seed = 1; seed <= golden_seeds(4); seed++) {
		prepare(&fabric_twins, NODES, "plain", seed);
		w->cluster.network = (struct network){ 2 * NS_PER_MS, .in_order = seed % 2 };
		w->cluster.interceptor = &interceptor;
		buf_printf(&traces, "seed %d: hash %016llx\n", (int)seed, (unsigned long long)hash_of_play(80));
	}
	assert_true(IS_SAMPLE || golden_file_matches("models", "fabric_twins", &traces));
	buf_done(&traces);
}

static const struct event *any_event(void)
{
	const struct event *e;
	do
		e = trace_at(w->trace, 1 + (uint64_t)pick(trace_count(w->trace)));
	while (event_is_accounting(e) || !(lane_is_node(&w->lanes, e->src) || lane_is_node(&w->lanes, e->dst)));
	return e;
}

/* In the form that finding_resolve gives it. Its subject is a message's id. */
static struct finding_data any_finding(void)
{
	static const char *const kinds[] = { nullptr, "value", "request", "key" };
	const struct event *origin = any_event();
	const char *id = FORMAT("%d", (int)number_in(trace_body(w->trace, origin), "id"));
	struct finding_data f = { .subject = { PICK(kinds), id, one_in(4) ? 0 : origin->seq, 0 } };
	uint64_t last = 0;
	for (int n = 0, tries = pick(FINDING_CLAIMS_MAX); tries-- > 0 && last < UINT64_MAX;) {
		const struct event *e = any_event();
		bool is_omission = one_in(6);
		if (e->seq < last)
			continue;
		last = is_omission ? UINT64_MAX : e->seq;
		f.claims[n++] = (struct finding_claim){ is_omission ? 0 : e->seq, "did it",
			lane_is_node(&w->lanes, e->src) ? e->src : e->dst, one_in(2), one_in(4) };
	}
	return f;
}

/* Whatever a check cites, the verdict's assertions hold, and its story has the one decisive step that `debug` uses. */
static void check_explanation(const struct history *history)
{
	struct finding_data finding = any_finding();
	uint64_t evidence[] = { one_in(2) ? any_event()->seq : 0, one_in(2) ? any_event()->seq : 0 };
	json_t *diagnosed = one_in(3) ? json_pack("[I]", (json_int_t)any_event()->seq) : nullptr;
	struct failed_run run = { .trace = w->trace, .history = history, .network = &w->cluster.network,
		.evidence = evidence, .evidence_n = ARRAY_LEN(evidence), .finding = one_in(8) ? nullptr : &finding,
		.diagnosed = diagnosed, .nodes = (lane_set)pick(1 << NODES), .is_safety = one_in(2), .is_cost = one_in(8),
		.t_ns = one_in(2) ? any_event()->t_ns : w->ops->now(w->f), .has_causes = !one_in(4), .is_opaque = one_in(8) };
	json_t *explanation = explanation_make(&run), *line;
	struct cited_steps steps = cited_steps_of(explanation, w->trace);
	size_t i, decisive = 0;
	json_array_foreach(json_get(explanation, "story"), i, line)
		decisive += json_is_true(json_get(line, "decisive"));
	assert_in_range(decisive, 0, 1);
	for (const struct cited_step *s = steps.at; s < steps.at + steps.n; s++)
		assert_true(s->node == LANE_NONE || step_receiver(&w->lanes, trace_at(w->trace, s->step)) == s->node);
	json_decref(explanation);
	json_decref(diagnosed);
}

static void any_finding_can_be_explained(void **)
{
	for (uint64_t seed = 1; seed <= seeds(6); seed++) {
		prepare(&fabric_sim, NODES, "plain", seed);
		struct history *history = history_new(&w->arena);
		w->cluster.network = (struct network){ .mean_ns = 2 * NS_PER_MS };
		play(40, false);
		for (int i = 0; i < 100; i++)
			check_explanation(history);
		history_free(history);
		finish();
	}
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

/* One node that is ready. False if this machine cannot run it. */
static bool start_one(unsigned where)
{
	if (where == OWN_TIME && !can_trace())
		return false;
	prepare(where == PROC ? &fabric_proc : &fabric_sim, 1, where == OWN_TIME ? "own" : "", 1);
	start();
	while (!w->node[0].is_ready)
		run_for(10);
	return true;
}

/* The node logs a line without a newline, and goes on. At the end of the run, that line comes exactly once. */
static void an_unfinished_log_line_comes_last(void **)
{
	for (unsigned where = LOCKSTEP; where <= PROC; where *= 2) {
		struct event e;
		int lines = 0;
		if (!start_one(where))
			continue;
		post(0, "\"fail\":\"\"");
		expect_events(&(struct misbehaviour){ .fail = "", .events = { "apply n1" } }, where);
		while (w->ops->last_log(w->f, &e)) {
			assert_true(e.kind == EVENT_LOG && e.src == 0);
			lines += slice_is(e.text, "last words");
		}
		assert_int_equal(lines, 1);
		finish();
	}
}

/* A node in lockstep acts only on its inputs, and one that is down has no process. */
static void a_signal_reaches_a_running_node(void **)
{
	for (unsigned where = LOCKSTEP; where <= PROC; where *= 2) {
		if (!start_one(where))
			continue;
		w->ops->signal(w->f, 0, SIGUSR1);
		post(0, "\"hops\":0");
		const char *effect = where == LOCKSTEP ? "apply n1" : "(1010)";
		expect_events(&(struct misbehaviour){ .fail = "", .events = { effect } }, where);
		assert_int_equal(w->ops->pid(w->f, 0) != 0, where == LOCKSTEP);
		w->ops->signal(w->f, 0, SIGUSR1);
		finish();
	}
}

static void a_descriptor_wakes_proc(void **)
{
	struct event e;
	int ends[2];
	start_one(PROC);
	assert_true(pipe(ends) == 0 && write(ends[1], "", 1) == 1);
	w->ops->wake_on(w->f, ends[0]);
	int64_t until_ns = w->ops->now(w->f) + LONG_MS * NS_PER_MS;
	while (w->ops->next(w->f, until_ns, &e, NO_ERROR) != 0)
		continue;
	assert_true(w->ops->now(w->f) < until_ns);
	close(ends[0]);
	close(ends[1]);
	finish();
}

/* Whatever the way of running, a node that cannot be started is an error, and leaves nothing behind. */
static void a_missing_program_is_an_error(void **)
{
	for (unsigned where = LOCKSTEP; where <= PROC; where *= 2) {
		struct err e = {};
		if (!start_one(where))
			continue;
		inject("kill n1");
		program[0] = '?';
		int rc = w->ops->fault(w->f, &(struct fault){ .kind = FAULT_START, .from = lane_bit(0) }, &e);
		program[0] = '/';
		assert_true(rc == -1 && *e.text && !w->ops->pid(w->f, 0));
		inject("start n1");
		while (!w->node[0].is_ready)
			run_for(10);
		finish();
	}
}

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
		cmocka_unit_test(the_way_of_running_does_not_matter), cmocka_unit_test(texts_can_move_at_any_time),
		cmocka_unit_test(twins_are_one_node), cmocka_unit_test(an_unfinished_log_line_comes_last),
		cmocka_unit_test(a_signal_reaches_a_running_node), cmocka_unit_test(a_descriptor_wakes_proc),
		cmocka_unit_test(a_missing_program_is_an_error), cmocka_unit_test(any_finding_can_be_explained),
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

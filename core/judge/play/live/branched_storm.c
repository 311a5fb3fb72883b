#include "branched_storm.h"

#include <stdlib.h>

#include "judge/lab/calls.h"
#include "judge/lab/finding_kind.h"
#include "judge/lab/phase.h"
#include "judge/lab/registry.h"
#include "judge/lab/scenario_limits.h"
#include "judge/play/faults/storm.h"
#include "judge/play/faults/storm_clock.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/scenario_test.h"
#include "judge/search/byzantine.h"
#include "verdict/log_text.h"
#include "live_command.h"
#include "monitor.h"
#include "test_fork.h"

enum {
	STREAM_BRANCH = 43,
	EVERY_SEEDS = 7, /* a prime, because labs give rare phases to the multiples of other numbers */
	MOST_NODES = 9,
	LEAST_EVENTS = 100, MOST_EVENTS = 4000, /* of the directed test */
	LOOK_MS = 5,
	STORM_MS = 800, RECOVERY_MS = 500,
	CLIENTS = 3, REQUESTS_PER_S = 30, TIMEOUT_MS = 250
};

struct branch {
	jmp_buf back;
	struct rng rng;
	uint64_t at_event;
	finding_handler *outer; /* a fork's; or NULL */
	const struct op **requests; /* of the directed test; in the run's arena */
	size_t requests_n;
};

/* --- the choice of a test --- */

/* The first directed test of the same part; NULL if there is none. */
static const struct test *first_of_part(const struct lab *lab, const struct test *test)
{
	for (const struct test *t = lab->tests; test->part && test->part->id && t->id; t++)
		if (!t->storms && t->part && t->part->id && strcmp(t->part->id, test->part->id) == 0)
			return t;
	return NULL;
}

/* A storm that belongs to a part demands nothing of the later ones. */
static bool is_in_later_part(const struct play *p, const struct test *t)
{
	const struct test *of_storm = first_of_part(p->lab, p->spec->test), *of_test = first_of_part(p->lab, t);
	return of_storm && of_test && of_test > of_storm;
}

static bool storm_needs_all_parts(const struct play *p)
{
	for (const struct test *t = p->lab->tests; t->id; t++)
		if (is_in_later_part(p, t))
			return false;
	return true;
}

/* `make bench` names the test that was written for a node's bug, because that test would prove nothing. */
static bool is_origin(const struct play *p, const struct test *t)
{
	bool is_left_out = slice_is(slice_of(getenv("DLAB_STORMS_WITHOUT")), t->id);
	bool can_be_abandoned = !t->etcd && !t->day.garbage && !scenario_of_test(t) && !treason_is_generated(&t->treason) &&
		!(t->needs & NEEDS_DATA_FOLDERS);
	return t->kind == TEST_SAFETY && !t->storms && t->nodes <= MOST_NODES && can_be_abandoned &&
		!is_in_later_part(p, t) && !is_left_out;
}

/* The tests take turns, from the last one, which usually reaches the deepest state. */
static const struct test *choose_origin(const struct play *p, uint64_t turn)
{
	const struct lab *lab = p->lab;
	uint64_t origins = 0;
	for (const struct test *t = lab->tests; t->id; t++)
		origins += is_origin(p, t);
	if (origins == 0)
		return NULL;
	uint64_t before = origins - 1 - turn % origins;
	const struct test *t = lab->tests;
	for (; !is_origin(p, t) || before > 0; t++)
		before -= is_origin(p, t);
	return t;
}

bool branched_storm_draw(struct play *p)
{
	const struct lab *lab = p->lab;
	const struct test *storm = p->spec->test;
	if (!test_is_swarm(storm) || p->spec->seed % EVERY_SEEDS != 0 || !play_time_is_exact(p))
		return false;
	if (!lab->live || lab->kind != LAB_LINES || registry_folder(lab->id) || strcmp(storm->id, "storm") != 0)
		return false;
	uint64_t turn = p->spec->seed / EVERY_SEEDS - 1;
	const struct test *origin = choose_origin(p, turn);
	if (!origin || (p->spec->nodes && p->spec->nodes != origin->nodes))
		return false;
	swarm_draw_branch(p, origin, turn);
	phases_name_variant(p, &(struct test){ .id = origin->id, .title = "a storm that starts from this directed test" });
	return true;
}

bool storm_is_branched(const struct play *p)
{
	return p->swarm && p->swarm->origin;
}

/* --- the directed test --- */

static struct branch *branch_of(const struct play *p)
{
	return p->swarm->branch;
}

static void sort_finding(struct play *p, enum verdict verdict, const struct finding *f)
{
	struct branch *b = branch_of(p);
	bool is_violation = verdict == VERDICT_FAIL && finding_kind_of(f) == FINDING_SAFETY;
	if (!is_violation && !test_fork_is_changed(p))
		longjmp(b->back, 1);
	if (b->outer)
		b->outer(p, verdict, f);
}

static void leave_test_if_due(struct play *p, void *branch)
{
	struct branch *b = branch;
	if (test_fork_is_changed(p))
		return;
	if (trace_count_without_prints(p->trace) >= b->at_event)
		longjmp(b->back, 1);
	play_at(p, LOOK_MS, leave_test_if_due, b);
}

/* --- the storm --- */

/* A live check may have to stop if a write is repeated, so some seeds repeat only the reads. */
static void collect_requests(struct play *p, struct branch *b, bool with_writes)
{
	b->requests = arena_alloc(&p->arena, (history_count(p->history) + 1) * sizeof *b->requests);
	for (size_t i = 0; i < history_count(p->history); i++) {
		const struct op *op = history_at(p->history, i);
		const struct call *call = op->request.n ? call_asked(p->lab, slice_of(op->f)) : NULL;
		if (call && !(call->use & (CALL_PRIVATE | CALL_ONCE)) && (with_writes || (call->use & CALL_READS)))
			b->requests[b->requests_n++] = op;
	}
}

/* Recent requests are the most likely ones. */
static void repeat_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *branch)
{
	const struct branch *b = branch;
	size_t age = (size_t)log_uniform(rng, 1, (double)b->requests_n + 1);
	const struct op *earlier = b->requests[b->requests_n - (age < b->requests_n ? age : b->requests_n)];
	int any_node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	op->node = earlier->alike || call_asked(p->lab, slice_of(earlier->f))->to ? earlier->node : any_node;
	op->alike = earlier->alike;
	const char *msg_id = memrchr(earlier->request.s, ',', earlier->request.n); /* play_call has appended it */
	buf_printf(body, "%.*s}", (int)(msg_id - earlier->request.s), earlier->request.s);
}

static void start_clients(struct play *p, struct branch *b)
{
	collect_requests(p, b, swarm_pick(p, "repeated writes", 3) != 0);
	if (b->requests_n)
		play_workload_start(p, &(struct workload){ .clients = CLIENTS, .first_client = SKIP_CLIENTS - CLIENTS - 1,
			.duration_ms = 3600 * 1000, .rate = REQUESTS_PER_S, .timeout_ms = TIMEOUT_MS, .next = repeat_request,
			.arg = b });
	if (!storm_needs_all_parts(p)) /* the lab's load may use any request */
		return;
	struct live_commands *c = arena_zero(&p->arena, sizeof *c);
	c->play = p;
	struct run_state state = live_state(c);
	if (live_load_set(&c->load, p, &state, slice_of(play_text(p, "on %s", p->swarm->origin->id)), &p->err) != 0)
		play_stop_world(p);
}

/* The test may have left nodes down or paused. */
static void revive_nodes(struct play *p, void *)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (!p->node[node].up || p->node[node].paused)
			play_strike(p, &(struct fault){ .kind = p->node[node].up ? FAULT_RESUME : FAULT_START,
				.from = lane_bit(node) }, false);
}

static enum storm_kind kind_of_storm(struct play *p)
{
	const struct scenario_limits *limits = monitor_limits(p);
	if (!(limits->faults & FAULT_BIT(FAULT_KILL)))
		return GALE;
	return limits->first_stays_up ? SQUALL : STORM;
}

/* The test's state is lost soonest if a crash comes first: of all nodes, or of those that a coin chooses. */
static void crash_nodes(struct play *p, struct branch *b, enum storm_kind kind)
{
	lane_set all = lanes_all_nodes(&p->lanes), coins = (lane_set)rng_next(&b->rng) & all;
	lane_set nodes = (lane_set[]){ all, coins, 0 }[swarm_pick(p, "first crash", 3)];
	if (kind == SQUALL)
		nodes &= ~lane_bit(0);
	if (nodes && kind != GALE && !(p->test->swarm.without & SWARM_CRASH))
		play_strike(p, &(struct fault){ .kind = FAULT_KILL, .from = nodes }, true);
}

static void play_storm(struct play *p)
{
	struct branch *b = branch_of(p);
	crash_nodes(p, b, kind_of_storm(p));
	play_at(p, rng_between(&b->rng, 1, STORM_MS / 4), revive_nodes, NULL);
	storm_begin(p, kind_of_storm(p), STORM_MS, NULL);
	start_clients(p, b);
	storm_for(p, STORM_MS);
	play_calm(p);
	play_for(p, RECOVERY_MS);
}

static void play_storm_as_phase(struct play *p)
{
	static const struct test_phase phases[] = {
		{ .id = "faults", .title = "random faults, from the state that the test has reached", .play = play_storm },
		{ 0 }
	};
	p->swarm->test.phases = phases;
	play_phases(p, NULL);
}

static void run_until_finding(struct play *p, struct branch *b, void (*step)(struct play *))
{
	if (setjmp(b->back) == 0)
		step(p);
}

void branched_storm_play(struct play *p, void (*play_origin)(struct play *))
{
	struct branch *b = p->swarm->branch = arena_zero(&p->arena, sizeof *b);
	rng_seed(&b->rng, rng_derive(p->spec->seed, STREAM_BRANCH));
	b->at_event = (uint64_t)log_uniform(&b->rng, LEAST_EVENTS, MOST_EVENTS);
	b->outer = p->on_finding;
	p->on_finding = sort_finding;
	monitor_fail_test(p);
	play_at(p, 0, leave_test_if_due, b);
	run_until_finding(p, b, play_origin);
	if (!test_fork_is_changed(p)) {
		play_abandon_test(p);
		run_until_finding(p, b, play_storm_as_phase);
		run_until_finding(p, b, monitor_judge);
	}
	p->on_finding = b->outer;
	json_object_del(p->result->phase_log, "skipped"); /* the directed test reports these itself */
	p->result->measures_n = 0;
}

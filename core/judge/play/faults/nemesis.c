/* nemesis.c - the verbs of a judge that hurt: faults by hand, named partitions, and seeded schedules. */
#include <stdlib.h>

#include "fabric/fault_support.h"
#include "judge/lab/claims.h"
#include "judge/lab/phase.h"
#include "judge/play/diagnosis/slips.h"
#include "judge/play/machine_trouble.h"
#include "judge/play/missing_node.h"
#include "judge/play/play.h"
#include "crash_point.h"
#include "machine_faults.h"
#include "storm.h"
#include "storm_clock.h"

enum { START_GRACE_MS = 1000 }; /* the fabric gives up first, and says more about why a node did not answer */

/* --- faults by hand --- */

static void trace_fault(struct play *p, const struct fault *f)
{
	if (fault_has(f->kind, FAULT_PROCESS)) /* the fabric reports these itself */
		return;
	struct buf b = BUF_EMPTY;
	fault_print(&b, &p->lanes, f);
	struct event e = { .kind = EVENT_FAULT, .src = LANE_NONE, .dst = LANE_NONE, .arg = f->kind,
		.why = p->is_probing ? WHY_GRADER : 0, .text = arena_copy(&p->arena, buf_as_slice(&b)) };
	buf_done(&b);
	if (!p->ops->defer_fault || !p->ops->defer_fault(p->fabric, &e))
		play_record(p, &e);
}

static void note_asked(struct play *p, const struct fault *f)
{
	p->holds_messages |= f->kind == FAULT_HOLD;
	p->bites.asked_cut |= f->kind == FAULT_CUT;
	p->bites.asked_loss |= f->kind == FAULT_LOSS && f->p_million >= 50000;
	p->bites.asked_dup |= f->kind == FAULT_DUPLICATE && f->p_million >= 50000;
}

void play_fault_quietly(struct play *p, const struct fault *f)
{
	const struct fault power_loss = { .kind = FAULT_POWERLOSS, .from = f->from };
	if (f->kind == FAULT_KILL && (p->test->disk & POWER_LOSS))
		f = &power_loss;
	if (fault_check_supported(p->ops, &p->cluster, f, &p->err) != 0)
		play_cannot_run(p, play_text(p, "%s", p->err.text));
	trace_fault(p, f);
	note_asked(p, f);
	clock_faults_note(p, f);
	if (f->kind == FAULT_SLOW)
		p->slow = f->mean_ns ? p->slow | f->from : p->slow & ~f->from;
	p->was_slow |= p->slow != 0;
	if (p->ops->fault(p->fabric, f, &p->err) != 0)
		play_stop_world(p);
	if (f->kind == FAULT_KILL || f->kind == FAULT_POWERLOSS)
		bit_flips_after_crash(p, f->from);
}

/* Gives the next fault its number; true when it is left out. */
static bool fault_is_skipped(struct play *p, int kind)
{
	uint32_t ordinal;
	bool is_crash = kind == FAULT_KILL || kind == FAULT_POWERLOSS || kind == FAULT_WRITECRASH;
	return play_skips(p, p->nemesis_acts ? STREAM_NEMESIS : STREAM_PLAY, &ordinal) ||
		(is_crash && p->spec->crashes == CRASHES_LEFT_OUT);
}

/* What would follow from this one is not to be demanded. */
static bool is_left_out(struct play *p, int kind)
{
	bool skipped = fault_is_skipped(p, kind);
	p->partial |= skipped && !p->nemesis_acts;
	return skipped;
}

void play_fault(struct play *p, struct fault f)
{
	if (!fault_is_skipped(p, f.kind))
		play_fault_quietly(p, &f);
}

/* The links of nodes and services. */
static lane_set all_links(const struct play *p)
{
	return lanes_all_nodes(&p->lanes) | ((((lane_set)1 << SERVICES) - 1) << p->lanes.nodes);
}

/* A partition is left out by shrink as a whole. */
bool play_partition(struct play *p, const struct partition *part)
{
	if (is_left_out(p, FAULT_CUT))
		return false;
	lane_set nodes = lanes_all_nodes(&p->lanes);
	play_fault_quietly(p, &(struct fault){ .kind = FAULT_UNCUT, .from = nodes, .to = nodes });
	for (int b = 0; b < p->lanes.nodes; b++)
		if (part->drop[b])
			play_fault_quietly(p, &(struct fault){ .kind = FAULT_CUT, .from = part->drop[b], .to = lane_bit(b) });
	return true;
}

void play_cut_off(struct play *p, lane_set part)
{
	struct partition cut = { { 0 } };
	partition_split(&cut, &p->lanes, part);
	play_partition(p, &cut);
}

void play_cut_one_way(struct play *p, lane_set from, lane_set to)
{
	play_fault(p, (struct fault){ .kind = FAULT_CUT, .from = from, .to = to });
}

static void everywhere(struct play *p, int kind, uint32_t percent)
{
	play_fault(p, (struct fault){ .kind = (uint8_t)kind, .from = all_links(p), .to = all_links(p),
		.p_million = percent * 10000 });
}

void play_loss(struct play *p, uint32_t percent) { everywhere(p, FAULT_LOSS, percent); }
void play_duplicate(struct play *p, uint32_t percent) { everywhere(p, FAULT_DUPLICATE, percent); }
void play_reorder(struct play *p, uint32_t percent) { everywhere(p, FAULT_REORDER, percent); }

void play_latency(struct play *p, lane_set from, lane_set to, int64_t mean_ms, int64_t jitter_ms, enum fault_dist dist)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATENCY, .dist = (uint8_t)dist, .from = from, .to = to,
		.mean_ns = mean_ms * NS_PER_MS, .jitter_ns = jitter_ms * NS_PER_MS });
}

/* Healing is never left out by shrink: what fails without a heal fails for another reason. */
void play_heal(struct play *p)
{
	p->cuts = (struct partition){ { 0 } };
	p->apart = 0;
	play_fault_quietly(p, &(struct fault){ .kind = FAULT_HEAL, .from = all_links(p), .to = all_links(p) });
}

void play_release_held(struct play *p)
{
	if (p->holds_messages)
		play_fault_quietly(p, &(struct fault){ .kind = FAULT_RELEASE, .from = all_links(p), .to = all_links(p) });
	p->holds_messages = false;
}

/* --- nodes --- */

static void node_fault(struct play *p, int kind, int node)
{
	if (node < 0)
		missing_node();
	play_fault_quietly(p, &(struct fault){ .kind = (uint8_t)kind, .from = lane_bit(node) });
}

/* Nodes that are there already (up for START, down for the rest) stay as they are. */
static lane_set to_strike(const struct play *p, const struct fault *f)
{
	lane_set nodes = 0;
	for (int i = 0; i < p->lanes.nodes; i++)
		if ((f->from & lane_bit(i)) && (f->kind == FAULT_START ? !p->node[i].up : p->node[i].up))
			nodes |= lane_bit(i);
	return nodes;
}

void play_strike(struct play *p, const struct fault *f, bool shrinkable)
{
	if (shrinkable && fault_is_skipped(p, f->kind))
		return;
	if (!fault_has(f->kind, FAULT_PROCESS)) {
		if (f->from || fault_is_of_links(f->kind))
			play_fault_quietly(p, f);
		return;
	}
	lane_set nodes = to_strike(p, f);
	struct fault one = *f;
	for (int i = 0; i < p->lanes.nodes; i++)
		if ((one.from = nodes & lane_bit(i)))
			play_fault_quietly(p, &one);
}

void play_kill(struct play *p, int node)
{
	if (!is_left_out(p, FAULT_KILL) && p->node[node].up)
		node_fault(p, FAULT_KILL, node);
	play_pump(p, play_now(p));
}

void play_power_loss(struct play *p, int node)
{
	if (!is_left_out(p, FAULT_POWERLOSS))
		node_fault(p, FAULT_POWERLOSS, node);
	play_pump(p, play_now(p));
}

static bool all_ready(struct play *p, void *arg)
{
	(void)arg;
	for (int i = 0; i < p->lanes.nodes; i++)
		if (p->node[i].up && !p->node[i].ready)
			return false;
	return true;
}

static int first_unready(const struct play *p)
{
	for (int i = 0; i < p->lanes.nodes; i++)
		if (p->node[i].up && !p->node[i].ready)
			return i;
	return 0;
}

/* Whether a node in real time deserves more time, because the machine was busy or the engine slow. */
static bool keeps_waiting(struct play *p, int64_t elapsed_ns)
{
	pid_t pids[NODES_MAX];
	int node = first_unready(p);
	if (p->ops->uptime_ns)
		return p->ops->uptime_ns(p->fabric, node) < p->cluster.init_limit_ns + START_GRACE_MS * NS_PER_MS;
	if (p->ops != &fabric_proc)
		return false;
	for (int i = 0; i < p->lanes.nodes; i++)
		pids[i] = p->ops->pid(p->fabric, i);
	enum slow_start start = slow_start_check(pids, p->lanes.nodes, node, elapsed_ns, p->cluster.init_limit_ns);
	if (start == SLOW_START_STARVED)
		play_starved(p, node);
	return start == SLOW_START_WAIT;
}

void play_ready(struct play *p)
{
	play_pump(p, play_now(p)); /* the START events */
	int64_t began_ns = play_now(p);
	bool ready = play_until(p, all_ready, NULL, p->cluster.init_limit_ns / NS_PER_MS + START_GRACE_MS);
	while (!ready && keeps_waiting(p, play_now(p) - began_ns - START_GRACE_MS * NS_PER_MS))
		ready = play_until(p, all_ready, NULL, START_GRACE_MS);
	if (ready)
		return;
	int node = first_unready(p);
	bool sockets = p->lab->kind == LAB_SOCKETS;
	p->result->start_failed = p->phase == PLAY_STARTING;
	struct wrong_port port = sockets ? wrong_port_explain(p, node) : (struct wrong_port){ 0 };
	p->result->timed_out = true;
	FAIL(p, .rule = sockets ? "a node accepts connections" : "a node answers init", .kind = FINDING_OTHER,
		.expected = sockets ? "the port in DLAB_LISTEN accepts connections within 10 s" :
			"every node answers init with init_ok within 10 s",
		.seen = sockets ? port.seen : play_text(p, "%s did not answer init", play_node_name(p, node)),
		.hint = sockets ? port.hint :
			"write the reply as one line on stdout and flush it: most languages buffer output when stdout is not a terminal",
		.nodes = lane_bit(node),
		.property = "initialization", .subject = SUBJECT("node", play_node_name(p, node), 0),
		.claims = { CLAIM_NEVER(node, "did not start") });
}

void play_start(struct play *p, int node)
{
	if (p->node[node].up)
		return;
	node_fault(p, FAULT_START, node);
	play_ready(p);
}

void play_pause(struct play *p, int node)
{
	if (!is_left_out(p, FAULT_PAUSE) && p->node[node].up)
		node_fault(p, FAULT_PAUSE, node);
	play_pump(p, play_now(p));
}

void play_resume(struct play *p, int node)
{
	if (p->node[node].up && p->node[node].paused)
		node_fault(p, FAULT_RESUME, node);
	play_pump(p, play_now(p));
}

/* --- a table of cuts --- */

static void cut_all(struct partition *part, const struct play *p, lane_set of)
{
	for (int b = 0; b < p->lanes.nodes; b++)
		part->drop[b] = of & ~lane_bit(b);
}

static void cut_oddly(struct partition *part, struct play *p)
{
	struct rng *rng = play_rng(p);
	switch (rng_below(rng, 3)) {
	case 0: partition_bridge(part, &p->lanes, rng); break;
	case 1: partition_majorities_ring(part, &p->lanes, rng); break;
	default: partition_one_way(part, &p->lanes, lane_bit((int)rng_below(rng, (uint64_t)p->lanes.nodes))); break;
	}
}

void play_cut(struct play *p, enum cut_kind kind)
{
	struct partition part = { { 0 } };
	switch (kind) {
	case CUT_NOTHING: play_heal(p); return;
	case CUT_HALVES: partition_halves(&part, &p->lanes, play_rng(p)); break;
	case CUT_RING: partition_majorities_ring(&part, &p->lanes, play_rng(p)); break;
	case CUT_ODDLY: cut_oddly(&part, p); break;
	case CUT_ALL_NODES: cut_all(&part, p, lanes_all_nodes(&p->lanes)); break;
	case CUT_ALL_AND_SERVICES: cut_all(&part, p, all_links(p)); break;
	}
	play_partition(p, &part);
}

/* --- a seeded schedule --- */

struct nemesis_run {
	struct nemesis plan;
	struct rng rng;
	int64_t end_ns;
	lane_set killed, paused;
	lane_set swizzled; /* nodes that the running swizzle has cut off */
	bool on, links_hurt, stopped;
};

/* A bad day that began: how it is undone. */
static void undo(struct play *p, struct nemesis_run *n)
{
	if (n->links_hurt)
		play_heal(p);
	for (int i = 0; i < p->lanes.nodes; i++) {
		if ((n->paused & lane_bit(i)) && p->node[i].paused)
			node_fault(p, FAULT_RESUME, i);
		if ((n->killed & lane_bit(i)) && !p->node[i].up)
			node_fault(p, FAULT_START, i);
	}
	n->links_hurt = false;
	n->killed = n->paused = n->swizzled = 0;
	n->on = false;
}

/* Drawn among all that may be hurt, up or not, and in any case: so leaving out one fault leaves the others as they
 * were. When the one that was drawn is down or paused, it is the next that is not. */
static int choose_victim(const struct play *p, struct nemesis_run *n)
{
	int candidates[NODES_MAX], count = 0;
	for (int i = 0; i < p->lanes.nodes; i++)
		if (!(n->plan.spare & lane_bit(i)))
			candidates[count++] = i;
	uint64_t draw = rng_next(&n->rng);
	for (int k = 0; k < count; k++) {
		int node = candidates[(draw + (unsigned)k) % (unsigned)count];
		if (p->node[node].up && !p->node[node].paused)
			return node;
	}
	return -1;
}

/* Who has the role now, when it can be hurt. */
static int role_victim(struct play *p, const struct nemesis_run *n)
{
	int node = n->plan.role ? n->plan.role(p) : -1;
	return node >= 0 && p->node[node].up && !p->node[node].paused && !(n->plan.spare & lane_bit(node)) ? node : -1;
}

static void hurt_partition(struct play *p, struct nemesis_run *n, unsigned kind)
{
	struct partition part = { { 0 } };
	int one = (int)rng_below(&n->rng, (uint64_t)p->lanes.nodes);
	int role = kind == NEMESIS_ISOLATE_ROLE ? role_victim(p, n) : -1;
	switch (kind) {
	case NEMESIS_ISOLATE_ROLE: partition_isolate(&part, &p->lanes, role >= 0 ? role : one); break;
	case NEMESIS_HALVES: partition_halves(&part, &p->lanes, &n->rng); break;
	case NEMESIS_ISOLATE: partition_isolate(&part, &p->lanes, one); break;
	case NEMESIS_BRIDGE: partition_bridge(&part, &p->lanes, &n->rng); break;
	case NEMESIS_RING: partition_majorities_ring(&part, &p->lanes, &n->rng); break;
	default: partition_one_way(&part, &p->lanes, lane_bit(one)); break;
	}
	n->links_hurt = true;
	play_partition(p, &part);
}

static void hurt_node(struct play *p, struct nemesis_run *n, unsigned kind)
{
	int victim = choose_victim(p, n), role = kind == NEMESIS_KILL_ROLE ? role_victim(p, n) : -1;
	victim = role >= 0 ? role : victim;
	int fault = kind == NEMESIS_PAUSE ? FAULT_PAUSE : FAULT_KILL;
	if (fault_is_skipped(p, fault) || victim < 0)
		return;
	node_fault(p, fault, victim);
	*(kind == NEMESIS_PAUSE ? &n->paused : &n->killed) |= lane_bit(victim);
}

static void swizzle_step(struct play *p, void *arg)
{
	struct nemesis_run *n = arg;
	lane_set all = lanes_all_nodes(&p->lanes);
	if (n->stopped || !n->on || n->swizzled == all)
		return;
	int node = (int)rng_below(&n->rng, (uint64_t)p->lanes.nodes);
	while (n->swizzled & lane_bit(node))
		node = (node + 1) % p->lanes.nodes;
	n->swizzled |= lane_bit(node);
	struct fault cut = { .kind = FAULT_CUT, .from = all, .to = lane_bit(node) };
	p->nemesis_acts = true;
	play_fault(p, cut);
	cut.from = lane_bit(node);
	cut.to = all;
	play_fault(p, cut);
	p->nemesis_acts = false;
	storm_at(p, 1 + n->plan.hold_ms / (2 * p->lanes.nodes), swizzle_step, n);
}

static void unswizzle_step(struct play *p, void *arg)
{
	struct nemesis_run *n = arg;
	lane_set all = lanes_all_nodes(&p->lanes);
	if (n->stopped || !n->on || !n->swizzled)
		return;
	int node = (int)rng_below(&n->rng, (uint64_t)p->lanes.nodes);
	while (!(n->swizzled & lane_bit(node)))
		node = (node + 1) % p->lanes.nodes;
	n->swizzled &= ~lane_bit(node);
	play_fault_quietly(p, &(struct fault){ .kind = FAULT_UNCUT, .from = all & ~n->swizzled, .to = lane_bit(node) });
	play_fault_quietly(p, &(struct fault){ .kind = FAULT_UNCUT, .from = lane_bit(node), .to = all & ~n->swizzled });
	storm_at(p, 1 + n->plan.hold_ms / (2 * p->lanes.nodes), unswizzle_step, n);
}

static void hurt(struct play *p, struct nemesis_run *n, unsigned kind)
{
	n->on = true;
	p->nemesis_acts = true;
	switch (kind) {
	case NEMESIS_KILL:
	case NEMESIS_KILL_ROLE:
	case NEMESIS_PAUSE: hurt_node(p, n, kind); break;
	case NEMESIS_LOSS: n->links_hurt = true; play_loss(p, 30); break;
	case NEMESIS_LATENCY:
		n->links_hurt = true;
		play_latency(p, all_links(p), all_links(p), 50 + (int64_t)rng_below(&n->rng, 200), 0, DIST_EXPONENTIAL);
		break;
	case NEMESIS_SWIZZLE:
		n->links_hurt = true;
		swizzle_step(p, n);
		storm_at(p, n->plan.hold_ms / 2, unswizzle_step, n);
		break;
	default: hurt_partition(p, n, kind); break;
	}
	p->nemesis_acts = false;
}

static unsigned choose_kind(struct nemesis_run *n)
{
	unsigned bits[16], count = 0;
	for (unsigned i = 0; i < 16; i++)
		if (n->plan.kinds & (1u << i))
			bits[count++] = 1u << i;
	return count ? bits[rng_below(&n->rng, count)] : 0;
}

static void nemesis_begin(struct play *p, void *arg);

static int64_t about(struct rng *r, int64_t ms)
{
	return rng_between(r, ms / 2, ms + ms / 2);
}

static void nemesis_end(struct play *p, void *arg)
{
	struct nemesis_run *n = arg;
	if (n->stopped)
		return;
	undo(p, n);
	storm_at(p, about(&n->rng, n->plan.every_ms), nemesis_begin, n);
}

static void nemesis_begin(struct play *p, void *arg)
{
	struct nemesis_run *n = arg;
	int64_t left_ms = (n->end_ns - storm_now(p)) / NS_PER_MS;
	if (n->stopped || left_ms < 10)
		return;
	hurt(p, n, choose_kind(n));
	int64_t hold = about(&n->rng, n->plan.hold_ms);
	storm_at(p, hold < left_ms ? hold : left_ms, nemesis_end, n);
}

void play_nemesis(struct play *p, const struct nemesis *plan)
{
	struct nemesis_run *n = arena_zero(&p->arena, sizeof *n);
	n->plan = *plan;
	n->end_ns = storm_now(p) + plan->duration_ms * NS_PER_MS;
	rng_seed(&n->rng, rng_derive(p->spec->seed, 40));
	p->nemesis = n;
	storm_at(p, about(&n->rng, plan->every_ms / 2 + 1), nemesis_begin, n);
}

void play_calm(struct play *p)
{
	if (p->nemesis)
		p->nemesis->stopped = true;
	storm_end(p);
	clock_faults_end(p);
	play_cancel_write_crashes(p);
	play_heal(p);
	play_release_held(p);
	for (int i = 0; i < p->lanes.nodes; i++) {
		if (p->node[i].up && p->node[i].paused)
			node_fault(p, FAULT_RESUME, i);
		if (!p->node[i].up)
			node_fault(p, FAULT_START, i);
	}
	play_ready(p);
}

#include "monitor_state.h"

#include "fabric/server_node.h"
#include "judge/lab/no_verdict.h"
#include "judge/play/kit.h"
#include "judge/play/machine_trouble.h"
#include "judge/play/scene.h"
#include "trace/node_steps.h"
#include "trace/work_meter.h"
#include "model_bounds.h"

enum { NEGLIGIBLE_DELAY_MS = 10 };

/* The kinds that scenario-limits.json can allow. Whether a rule relies on clocks is up to its check. */
#define LIMITED_FAULTS (FAULT_BIT(FAULT_CUT) | FAULT_BIT(FAULT_LATENCY) | FAULT_BIT(FAULT_LOSS) | \
	FAULT_BIT(FAULT_DUPLICATE) | FAULT_BIT(FAULT_REORDER) | FAULT_BIT(FAULT_LATE) | FAULT_BIT(FAULT_KILL) | \
	FAULT_BIT(FAULT_PAUSE) | FAULT_BIT(FAULT_POWERLOSS) | FAULT_BIT(FAULT_CORRUPT))

void assumptions_begin(struct assumptions *a, struct play *p, const struct lab *lab)
{
	const struct test *storm = lab->tests; /* a lab from lab.txt has its fault model there */
	while (!storm->storms && storm[1].id)
		storm++;
	if (scenario_limits_read(&a->limits, lab, storm, &p->arena, &p->err) != 0)
		play_stop_world(p);
	const struct network *links = &p->cluster.network;
	a->faults = links->dup_million ? FAULT_BIT(FAULT_DUPLICATE) : 0;
}

void assumptions_see(struct assumptions *a, const struct play *p, const struct event *e)
{
	a->liars |= play_traitors(p);
	if (e->kind == EVENT_FAULT)
		a->faults |= FAULT_BIT(e->arg) | scenario_limits_needed((int)e->arg);
	if (e->kind == EVENT_FAULT && e->arg == FAULT_MANUAL)
		a->faults |= FAULT_BIT(FAULT_LATE);
	if (e->kind == EVENT_START || e->kind == EVENT_PAUSE)
		a->faults |= FAULT_BIT(e->kind == EVENT_START ? FAULT_KILL : FAULT_PAUSE);
	a->has_restart |= e->kind == EVENT_START;
}

/* --- restarts --- */

/* Only JSON messages that pass through dlab have an event for each arrival and each loss. */
static bool traces_all_messages(const struct play *p)
{
	return !p->ops->in_containers && p->cluster.kind != CLUSTER_SOCKETS && !is_server_node(p->cluster.argv);
}

/* `informed` has the event at which each node first heard of a request, directly or not. */
static bool tells_of_request(struct play *p, const struct event *e, const uint64_t informed[NODES_MAX])
{
	const struct event *sent = trace_message(p->trace, e->msg);
	if (!sent || !lane_is_node(&p->lanes, e->src))
		return !event_is(p, e, "init");
	return informed[e->src] && informed[e->src] < sent->seq;
}

/* From this event on, a restart makes the returned lane forget or miss something; or LANE_NONE. A check with `watch`
 * also holds a node to what it has said unasked, such as a vote. */
static int lane_with_state(const struct assumptions *a, struct play *p, const struct live_check *check,
	const struct event *e, const uint64_t informed[NODES_MAX])
{
	if (e->kind == EVENT_CALL || e->kind == EVENT_RECV)
		return tells_of_request(p, e, informed) ? e->dst : LANE_NONE;
	if (e->kind == EVENT_DROP && e->why == DROP_DEAD)
		return a->limits.faults & FAULT_BIT(FAULT_LOSS) ? LANE_NONE : e->dst;
	if (e->kind == EVENT_READY)
		return traces_all_messages(p) ? LANE_NONE : e->src;
	return e->kind == EVENT_SEND && check->watch ? e->src : LANE_NONE;
}

static const struct event *find_harmful_restart(const struct assumptions *a, struct play *p,
	const struct live_check *check, lane_set nodes)
{
	uint64_t informed[NODES_MAX] = { 0 };
	for (uint64_t seq = 1, end = live_violation_end(p)->seq; seq <= end; seq++) {
		const struct event *e = trace_at(p->trace, seq);
		int lane = lane_with_state(a, p, check, e, informed);
		if (lane_is_node(&p->lanes, lane) && !informed[lane])
			informed[lane] = seq;
		if (e->kind == EVENT_START && (nodes & lane_bit(e->src)) && informed[e->src])
			return e;
	}
	return NULL;
}

static const char *say_restart(struct play *p, const char *assumption, const struct event *restart)
{
	return !restart ? NULL : play_text(p, "%s, but %s restarted at %s", assumption, play_node_name(p, restart->src),
		say_time(p, restart->t_ns));
}

/* --- other faults --- */

static bool pause_has_lasted(struct play *p, const struct event *pause)
{
	FOR_EVENTS_TO_VIOLATION(e, p, pause->seq, EVENT_RESUME)
		if (e->src == pause->src)
			return e->t_ns > pause->t_ns;
	return live_violation_end(p)->t_ns > pause->t_ns;
}

static bool is_effect_of(struct play *p, const struct event *e, int kind)
{
	switch (kind) {
	case FAULT_CUT: return e->kind == EVENT_DROP && e->why == DROP_CUT;
	case FAULT_LOSS: return e->kind == EVENT_DROP && e->why == DROP_LOSS;
	case FAULT_DUPLICATE: return event_is_duplicate(e);
	case FAULT_PAUSE: return e->kind == EVENT_PAUSE && pause_has_lasted(p, e);
	case FAULT_POWERLOSS:
	case FAULT_CORRUPT: return event_is_damage(e) && e->arg == kind;
	default: return e->kind == EVENT_FAULT && e->arg == kind;
	}
}

static bool has_had_effect(struct play *p, int kind)
{
	const struct network *usual = &p->cluster.network;
	if (fault_is_of_links(kind) && !traces_all_messages(p))
		return true;
	if (kind == FAULT_REORDER)
		return live_overtaken_message(p);
	if (kind == FAULT_LATENCY || kind == FAULT_LATE)
		return live_slow_message(p, (usual->mean_ns + usual->jitter_ns) / NS_PER_MS + NEGLIGIBLE_DELAY_MS);
	for (uint64_t seq = live_violation_end(p)->seq; seq > 0; seq--)
		if (is_effect_of(p, trace_at(p->trace, seq), kind))
			return true;
	return false;
}

/* A slow node delays its messages and its timers, as if it were paused between them. */
static bool excludes_slow_nodes(const struct assumptions *a, const struct live_check *check)
{
	const unsigned delays = FAULT_BIT(FAULT_PAUSE) | FAULT_BIT(FAULT_LATENCY) | FAULT_BIT(FAULT_LATE);
	return (delays & ~(a->limits.faults | check->tolerates)) || (check->assumes & (delays | FAULT_BIT(FAULT_MANUAL)));
}

/* A step and the wait before it take a noticeable time, or a crash loses the messages of a step. */
static bool slowness_has_effect(const struct node_work *w, const struct event *e, int64_t waited_ns)
{
	int64_t left_ns = w->busy_until_ns - e->t_ns;
	if (e->kind == EVENT_KILL)
		return left_ns >= 0 && w->charged_ns > 0;
	return e->kind == EVENT_COST && waited_ns + left_ns > NEGLIGIBLE_DELAY_MS * NS_PER_MS;
}

static const char *find_slow_step(struct play *p)
{
	struct work_meter meter = { 0 };
	int64_t waited_ns[NODES_MAX] = { 0 };
	for (uint64_t seq = 1, end = live_violation_end(p)->seq; seq <= end; seq++) {
		const struct event *e = trace_at(p->trace, seq);
		work_meter_add(&meter, &p->lanes, e);
		if (!lane_is_node(&p->lanes, e->dst))
			continue;
		if (step_receiver(&p->lanes, e) != LANE_NONE)
			waited_ns[e->dst] = event_waited_ns(e);
		if (slowness_has_effect(&meter.node[e->dst], e, waited_ns[e->dst]))
			return play_text(p, "the lesson assumes that nodes respond promptly, but %s was slow at %s",
				play_node_name(p, e->dst), say_time(p, e->t_ns));
	}
	return NULL;
}

static const char *broken_by(const struct assumptions *a, struct play *p, const struct live_check *check, int kind)
{
	const char *excluded = play_text(p, "the lesson's fault model excludes %s", fault_info(kind)->title);
	switch (kind) {
	case FAULT_KILL: return say_restart(p, excluded, find_harmful_restart(a, p, check, scene_all(p)));
	case FAULT_SKEW:
	case FAULT_JUMP: return live_skewed_clock(p, scene_all(p), 0);
	case FAULT_DRIFT: return live_drifting_clock(p, scene_all(p), 0);
	case FAULT_FIRE: return live_early_timer(p, scene_all(p));
	case FAULT_MANUAL: return live_late_timer(p, NEGLIGIBLE_DELAY_MS);
	case FAULT_SLOW: return find_slow_step(p);
	default: return has_had_effect(p, kind) ? excluded : NULL;
	}
}

const char *assumptions_broken(const struct assumptions *a, struct play *p, const struct live_check *check,
	const struct finding *f)
{
	unsigned excluded = a->faults & ((LIMITED_FAULTS & ~(a->limits.faults | check->tolerates)) | check->assumes);
	if (excludes_slow_nodes(a, check))
		excluded |= a->faults & FAULT_BIT(FAULT_SLOW);
	live_violation_set(f);
	const char *why = check->broken_assumption ? check->broken_assumption(p) : NULL;
	if (!why && a->limits.first_stays_up)
		why = say_restart(p, play_text(p, "the lesson assumes that %s stays up", play_node_name(p, 0)),
			find_harmful_restart(a, p, check, lane_bit(0)));
	for (int kind = 0; kind < FAULT_KIND_COUNT && !why; kind++)
		if (excluded & FAULT_BIT(kind))
			why = broken_by(a, p, check, kind);
	live_violation_set(NULL);
	return why;
}

[[noreturn]] void assumptions_refuse_verdict(struct play *p, const struct finding *f, const char *assumption)
{
	play_undecided(p, RULE_OUTSIDE_MODEL, play_text(p, "the rule \"%s\" is broken, but a correct node could break it "
		"too, because %s", f->rule, assumption));
}

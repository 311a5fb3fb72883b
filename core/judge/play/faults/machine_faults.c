#include "machine_faults.h"

#include "judge/lab/phase.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "trace/loops.h"

enum {
	PURPOSE_CLOCKS = 60, PURPOSE_FLIPS = 61,
	PERIOD_MIN_MS = 50, PERIOD_DOUBLINGS = 6, /* a clock keeps its fault for 50 ms to 3.2 s */
};

static bool names_disk_fault(const char *text)
{
	return text && (strstr(text, "powerloss ") || strstr(text, "corrupt "));
}

bool test_has_disk_faults(const struct test *t)
{
	for (const struct test_phase *phase = t->phases; phase && phase->id; phase++)
		if (names_disk_fault(phase->script) && !(phase->needs & NEEDS_DISK_MODEL))
			return true;
	return t->disk || names_disk_fault(t->day.weather) || names_disk_fault(t->script);
}

bool test_needs_disks(const struct test *t)
{
	unsigned needs = t->needs;
	for (const struct test_phase *phase = t->phases; phase && phase->id; phase++)
		needs |= phase->needs;
	return (needs & NEEDS_DISK_MODEL) || test_has_disk_faults(t);
}

static bool has_clock_faults(const struct test *t)
{
	return t->clocks.skew_ms > 0 || t->clocks.drift_percent > 0;
}

void machine_faults_check(struct play *p)
{
	struct err e;
	if (has_clock_faults(p->test) && fabric_check_fault(p->ops, &p->cluster, FAULT_SKEW, &e) != 0)
		play_cannot_run(p, play_text(p, "%s", e.text));
	if (p->test->clocks.drift_percent * PPM / 100 > DRIFT_MAX_PPM)
		play_unknown(p, "the test's clock drift is above the limit of 50%");
}

/* --- clocks --- */

void clock_faults_note(struct play *p, const struct fault *f)
{
	for (int i = 0; fault_is_of_clocks(f->kind) && i < p->lanes.nodes; i++)
		if (f->from & lane_bit(i))
			fault_change_clock(f, play_now(p), &p->node[i].clock);
}

/* Injects only what changes the clock. */
static void set_drift(struct play *p, int node, int64_t drift_ppm)
{
	if (p->node[node].clock.drift_ppm != drift_ppm)
		play_fault_quietly(p, &(struct fault){ .kind = FAULT_DRIFT, .from = lane_bit(node),
			.drift_ppm = (int32_t)drift_ppm });
}

static void set_skew(struct play *p, int node, int64_t offset_ns)
{
	if (local_clock_skew(&p->node[node].clock, play_now(p)) != offset_ns)
		play_fault_quietly(p, &(struct fault){ .kind = FAULT_SKEW, .from = lane_bit(node), .offset_ns = offset_ns });
}

/* The bounds themselves are the likeliest values to break a node. */
static int64_t draw_within(struct rng *rng, int64_t bound)
{
	int64_t any = rng_between(rng, -bound, bound);
	return (int64_t[]){ -bound, bound, 0, any }[rng_below(rng, 4)];
}

struct clock_schedule {
	struct rng rng;
	int node;
};

/* Drift also moves the wall clock. The period and the offset leave room for that, so the skew stays within its bound.
 * If shrink leaves a change out, the clock is correct for that period, which keeps the bounds too. */
static void change_clock(struct play *p, void *arg)
{
	enum { DRIFT_STEP_PPM = 100 };
	struct clock_schedule *s = arg;
	const struct clock_bounds *b = &p->test->clocks;
	uint32_t ordinal;
	if (p->clocks_are_calm)
		return;
	int64_t shortest_ms = (int64_t)PERIOD_MIN_MS << rng_below(&s->rng, PERIOD_DOUBLINGS);
	int64_t period_ms = rng_between(&s->rng, shortest_ms, 2 * shortest_ms);
	int64_t drift_ppm = draw_within(&s->rng, (int64_t)(b->drift_percent * PPM / 100 / DRIFT_STEP_PPM)) * DRIFT_STEP_PPM;
	int64_t speed_ppm = drift_ppm < 0 ? -drift_ppm : drift_ppm;
	if (b->skew_ms > 0 && period_ms * speed_ppm > b->skew_ms * PPM / 2)
		period_ms = b->skew_ms * PPM / 2 / speed_ppm;
	int64_t room_ms = b->skew_ms - (period_ms * speed_ppm + PPM - 1) / PPM;
	int64_t offset_ms = draw_within(&s->rng, room_ms > 0 ? room_ms : 0);
	bool is_left_out = play_skips(p, STREAM_NEMESIS, &ordinal);
	set_drift(p, s->node, is_left_out ? 0 : drift_ppm);
	if (b->skew_ms > 0)
		set_skew(p, s->node, is_left_out ? 0 : offset_ms * NS_PER_MS);
	play_at(p, period_ms, change_clock, s);
}

void clock_faults_begin(struct play *p)
{
	for (int i = 0; has_clock_faults(p->test) && i < p->lanes.nodes; i++) {
		struct clock_schedule *s = arena_zero(&p->arena, sizeof *s);
		s->node = i;
		rng_seed(&s->rng, rng_derive(rng_derive(p->spec->seed, PURPOSE_CLOCKS), (uint64_t)i));
		change_clock(p, s);
	}
}

void clock_faults_end(struct play *p)
{
	bool only_drifts = has_clock_faults(p->test) && p->test->clocks.skew_ms <= 0; /* it has promised no jumps */
	p->clocks_are_calm = true;
	for (int i = 0; i < p->lanes.nodes; i++) {
		set_drift(p, i, 0);
		if (!only_drifts)
			set_skew(p, i, 0);
	}
}

/* --- disks --- */

/* A client's request that the verdict cites was most likely hit by the first damage after it. */
static const struct event *likeliest_damage(const struct play *p, int *count)
{
	const struct event *chosen = NULL;
	uint64_t after = p->result->evidence[0];
	FOR_TRACE(e, p->trace, 1) {
		*count += event_is_damage(e);
		if (event_is_damage(e) && (!chosen || !after || chosen->seq < after))
			chosen = e;
	}
	return chosen;
}

void damage_notice(struct play *p)
{
	struct result *r = p->result;
	int count = 0;
	const struct event *e = p->cluster.has_disks && r->verdict == VERDICT_FAIL ? likeliest_damage(p, &count) : NULL;
	if (e)
		result_warn(r, WARNING_OTHER, LANE_NONE,
			"after a disk fault at %s, %s %.*s%s", say_time(p, e->t_ns),
			play_node_name(p, e->src), SLICE_ARG(e->text),
			count > 1 ? play_text(p, " (one of %d such faults)", count) : "");
}

/* Only one node is ever corrupted, so a replicated system can always recover from the others. */
void bit_flips_after_crash(struct play *p, lane_set crashed)
{
	uint64_t seed = rng_derive(p->spec->seed, PURPOSE_FLIPS);
	lane_set victim = lane_bit((int)(seed % (uint64_t)p->lanes.nodes));
	if ((p->test->disk & BIT_FLIPS) && (crashed & victim) && rng_derive(seed, (uint64_t)(play_now(p) / NS_PER_MS)) % 2)
		play_fault_quietly(p, &(struct fault){ .kind = FAULT_CORRUPT, .from = victim });
}

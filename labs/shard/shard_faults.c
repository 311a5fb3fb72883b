#include "shard.h"

#include "scene.h"

enum { COORDINATOR = 0 };

static void set_coordinator_up(struct play *p, bool up)
{
	if (play_is_up(p, COORDINATOR) != up)
		play_fault(p, (struct fault){ .kind = up ? FAULT_START : FAULT_KILL, .from = lane_bit(COORDINATOR) });
}

static void recover(struct play *p, void *arg)
{
	struct shard_faults *faults = arg;
	play_heal(p);
	set_coordinator_up(p, true);
	faults->active = false;
}

static void crash_coordinator(struct play *p, void *arg)
{
	const struct shard_faults *faults = arg;
	set_coordinator_up(p, false);
	play_at(p, faults->down_ms, recover, arg);
}

void shard_disturb_change(struct play *p, struct shard_faults *faults)
{
	enum { DELAY, CRASH, LOSE_REPLIES, KINDS };
	if (faults->active)
		return;
	struct rng *rng = play_rng(p);
	lane_set victim = lane_bit((int)rng_between(rng, 1, play_nodes(p) - 1)), others = scene_all(p) & ~victim;
	faults->active = true;
	switch (rng_below(rng, KINDS)) {
	case DELAY:
		play_latency(p, others, victim, rng_between(rng, 150, 450), 0, DIST_CONSTANT);
		play_at(p, rng_between(rng, 5, 30), recover, faults);
		break;
	case CRASH:
		faults->down_ms = rng_between(rng, 10, 100);
		play_cut_one_way(p, lane_bit(COORDINATOR), victim);
		play_at(p, rng_between(rng, 2, 30), crash_coordinator, faults);
		break;
	default:
		play_cut_one_way(p, others, victim);
		play_at(p, rng_between(rng, 150, 450), recover, faults);
		break;
	}
}

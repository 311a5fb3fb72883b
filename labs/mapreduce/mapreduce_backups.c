#include "mapreduce_backups.h"

#include "scene.h"
#include "situation.h"

enum { COORDINATOR, FAST_WORKER };
enum { STEP_MS = 1500, HOLD_MS = 3 * STEP_MS, LEAD_MS = 50 };

struct awaited_message {
	uint64_t since;
	lane_set from, to;
};

static bool has_arrived(struct play *p, void *arg)
{
	const struct awaited_message *m = arg;
	return message_since(p, m->since, EVENT_RECV, NULL, m->from, m->to) != NULL;
}

static bool await_message(struct play *p, lane_set from, lane_set to)
{
	return play_until(p, has_arrived, &(struct awaited_message){ trace_count(play_trace(p)), from, to }, STEP_MS);
}

/* A time of 0 releases them. */
static void hold_results(struct play *p, lane_set workers, int64_t ms)
{
	for (; workers; workers &= workers - 1)
		play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(lane_first(workers)),
			.to = lane_bit(COORDINATOR), .mean_ns = ms * NS_PER_MS });
}

void hold_results_until_backup(struct play *p, int straggler)
{
	lane_set coordinator = lane_bit(COORDINATOR), fast = lane_bit(FAST_WORKER), workers = scene_all(p) & ~coordinator;
	bool shuffles = await_message(p, workers, workers);
	hold_results(p, workers & ~fast, HOLD_MS);
	bool is_idle = shuffles && await_message(p, fast, coordinator);
	bool runs_backup = is_idle && await_message(p, coordinator, fast);
	play_sometimes(p, runs_backup && await_message(p, fast, coordinator),
		"an idle worker finishes another task while two results are delayed");
	hold_results(p, fast, HOLD_MS);
	hold_results(p, lane_bit(straggler), 0);
	play_for(p, LEAD_MS);
	play_heal(p);
}

#include "pivot.h"

#include "judge/play/scene.h"
#include "judge/search/redelivery.h"
#include "write_crash.h"

enum {
	COMMITS_MOST = 3, WRITES_MOST = 4, CRASHES_MOST = 3,
	STEP_MS = 2,   /* for a node with threads to handle a message */
	UPDATE_MS = 10
};

/* One crash is not enough, because a node that saves after every message would crash over a heartbeat. */
static void deliver_old_messages(struct play *p, int leader, int node, uint64_t since)
{
	const struct past_messages old = past_messages(p, since, lane_bit(leader), lane_bit(node));
	play_pause(p, leader);
	write_crash_arm(p, node, 1);
	for (int i = old.n - 1, crashes = 0; i >= 0; i--) {
		redeliver(p, old.send[i]);
		write_crash_await(p, node, STEP_MS);
		if (play_is_up(p, node))
			continue;
		if (++crashes == CRASHES_MOST)
			break;
		play_start(p, node);
		write_crash_arm(p, node, 1);
	}
}

static void crash_in_updates(struct play *p, const struct pivot *v, int leader, int node)
{
	int nth = (int)rng_between(play_rng(p), 1, WRITES_MOST);
	if (!write_crash_arm(p, node, nth))
		return;
	for (int i = 0; i < nth && play_is_up(p, node); i++) {
		v->begin(p, leader);
		write_crash_await(p, node, UPDATE_MS);
	}
}

void pivot_run(struct play *p, const struct pivot *v, int leader, enum pivot_fault fault)
{
	int spare = (lane_set_count(v->group) - 1) / 2;
	lane_set behind = play_some(p, v->group & ~lane_bit(leader), spare), first = v->group & ~behind;
	int node = fault == PIVOT_LEADER_WRITES ? leader : play_one(p, first & ~lane_bit(leader));
	lane_set holders = lane_bit(leader) & ~lane_bit(node);
	holders |= play_some(p, first & ~lane_bit(node) & ~holders, spare - lane_set_count(holders));

	uint64_t since = trace_count(play_trace(p));
	scene_alone(p, behind);
	for (int64_t n = rng_between(play_rng(p), 2, COMMITS_MOST); n > 0; n--)
		v->commit(p);
	if (fault == PIVOT_OLD_MESSAGES)
		deliver_old_messages(p, leader, node, since);
	else
		crash_in_updates(p, v, leader, node);
	write_crash_disarm(p, node);
	scene_alone(p, holders);
	play_resume(p, leader);
	play_start(p, node);
	v->check(p);
	play_heal(p);
}

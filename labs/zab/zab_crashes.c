#include "zab.h"

#include "kit.h"
#include "kv.h"
#include "parts/boundary_crashes.h"
#include "parts/write_crash.h"

enum { SWEPT_NODE = 0, SWEPT_KEY = 252 }; /* no other client uses the key */

static bool has_joined(struct play *p, void *epoch)
{
	return zab_of(p)->node[SWEPT_NODE].saved.epoch >= *(const int64_t *)epoch;
}

/* The others establish an epoch without the node, so that it joins as a follower. */
static void join_new_epoch(struct play *p, int64_t)
{
	lane_set node = lane_bit(SWEPT_NODE);
	scene_kill(p, node);
	scene_restart(p, scene_all(p) & ~node);
	zab_await_leader(p);
	int64_t epoch = zab_of(p)->established;
	scene_start(p, node);
	play_until(p, has_joined, &epoch, SETTLE_MS);
	play_for(p, POLL_MS);
}

/* A leader is spared: it could save a transaction without proposing it, and zab_rules.c would not know that one. */
static const struct op *begin_write(struct play *p, int64_t round)
{
	int leader = zab_of(p)->leader;
	if (leader == SWEPT_NODE)
		write_crash_disarm(p, SWEPT_NODE);
	const char *body = play_text(p, "{\"type\":\"write\",\"key\":%d,\"value\":1,\"session\":\"w%lld\",\"seq\":1}",
		SWEPT_KEY, (long long)round);
	return play_send_body(p, -1, leader, slice_of(body), KV_TRY_MS);
}

/* The restarted node is part of the only quorum. */
static void write_through_swept(struct play *p, int64_t)
{
	scene_alone(p, play_some(p, scene_all(p) & ~lane_bit(SWEPT_NODE) & ~zab_await_leader(p), 1));
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	kv_need(p, c, kv_read(p, c, 0));
	kv_need(p, c, kv_write(p, c, 0));
	play_heal(p);
}

void zab_crash_in_first_proposal(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = SWEPT_NODE, .reach = join_new_epoch, .begin = begin_write,
		.write = write_through_swept });
	/* A node that saves its map reports deliveries after a restart only if there are new ones. */
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	kv_need(p, c, kv_write(p, c, 1));
}

/* raft_backlog.c - a log that is longer than any batch, file segment or table of a fixed size. */
#include "raft_steps.h"

enum {
	BURST = 100,
	BURST_PAUSE_MS = 500, /* keeps a leader within the limits on messages per second and on pending timers */
	PER_ENTRY_MS = 120    /* enough for one entry per heartbeat */
};

/* No reply is required. Those that come are checked as always. */
static void propose_burst(struct play *p)
{
	const struct op *ops[BURST];
	int leader = raft_need_leader(p);
	for (int i = 0; i < BURST; i++)
		ops[i] = raft_send(p, leader, BURST * PER_ENTRY_MS);
	for (int i = 0; i < BURST; i++)
		play_wait(p, ops[i]);
	play_for(p, BURST_PAUSE_MS);
}

/* A follower is down for so many commands, and catches up. Then all nodes restart and apply the whole log again. */
void raft_backlog(struct play *p, lane_set, int64_t commands)
{
	const int64_t limit_ms = CAUGHT_UP_MS + commands * PER_ENTRY_MS;
	lane_set behind = lane_bit(play_one(p, scene_all(p) & ~lane_bit(raft_need_leader(p))));
	scene_kill(p, behind);
	for (int64_t sent = 0; sent < commands; sent += BURST)
		propose_burst(p);
	raft_need_commits(p, 1, 0);
	scene_start(p, behind);
	raft_need_applied(p, limit_ms);
	scene_restart(p, scene_all(p));
	raft_need_commits(p, 1, 0);
	raft_need_applied(p, limit_ms);
}

/* Commands of the largest size must commit. A follower that misses them needs a message for each. */
void raft_large_backlog(struct play *p)
{
	enum { COMMANDS = 3, PAD = 30980 }; /* with its number, a command has at most 31,000 bytes */
	lane_set behind = lane_bit(play_one(p, scene_all(p) & ~lane_bit(raft_need_leader(p))));
	scene_kill(p, behind);
	raft_world(p)->at_stake.hint = "the commands of this phase have about 31,000 bytes. Does a batch always take one "
		"entry, however large it is, and a further one only if the message stays within 60,000 bytes?";
	for (int i = 0; i < COMMANDS; i++)
		raft_need_commits(p, 1, PAD);
	raft_world(p)->at_stake.hint = NULL;
	scene_start(p, behind);
	raft_need_applied(p, CAUGHT_UP_MS);
}

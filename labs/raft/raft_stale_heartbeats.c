/* raft_stale_heartbeats.c - an election while the network keeps duplicating a former leader's heartbeat.
 *
 * A leader that checks its quorum soon stops sending, so a partition alone cannot keep stale heartbeats coming. */
#include "raft_steps.h"
#include "redelivery.h"
#include "situation.h"

enum {
	RECORD_MS = 500,
	SETTLE_MS = 200, /* until every follower has the successor's term */
	REPEAT_MS = 100  /* less than an election timeout */
};

struct repetition {
	struct past_messages heartbeats; /* one for each follower */
	lane_set receivers;              /* 0 ends it */
};

static void repeat(struct play *p, void *arg)
{
	struct repetition *r = arg;
	if (!r->receivers)
		return;
	for (int i = 0; i < r->heartbeats.n; i++)
		if (r->receivers & lane_bit(r->heartbeats.send[i]->dst))
			redeliver(p, r->heartbeats.send[i]);
	play_at(p, REPEAT_MS, repeat, r);
}

/* An idle leader's last message is a heartbeat, whatever its type is called. */
static struct past_messages record_heartbeats(struct play *p, int leader)
{
	struct past_messages last = { .n = 0 };
	uint64_t since = trace_count(play_trace(p));
	play_for(p, RECORD_MS);
	for (lane_set rest = scene_all(p) & ~lane_bit(leader); rest; rest &= rest - 1) {
		const struct past_messages sent = past_messages(p, since, lane_bit(leader), lane_bit(lane_first(rest)));
		if (sent.n > 0)
			last.send[last.n++] = sent.send[sent.n - 1];
	}
	return last;
}

void raft_repeat_stale_heartbeats(struct play *p)
{
	struct repetition *r = arena_zero(play_arena(p), sizeof *r);
	int old = raft_need_leader(p);
	r->heartbeats = record_heartbeats(p, old);
	int64_t term = raft_node(p, old)->term;
	play_pause(p, old);
	raft_need_leader(p);
	play_for(p, SETTLE_MS);
	scene_alone(p, lane_bit(raft_need_leader(p)));
	for (lane_set rest = raft_company(p); rest; rest &= rest - 1)
		if (raft_node(p, lane_first(rest))->term > term)
			r->receivers |= lane_bit(lane_first(rest));
	play_sometimes(p, r->receivers && r->heartbeats.n > 0, "copies of a stale heartbeat arrive during an election");
	repeat(p, r);
	raft_need_leader(p);
	r->receivers = 0;
	play_resume(p, old);
}

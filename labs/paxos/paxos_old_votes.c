#include "paxos.h"

#include "kit.h"
#include "kv_checks.h"
#include "situation.h"

enum {
	WRITES = 6, /* more slots than the leader in between uses */
	KEY = 900,  /* no other client has this key, or these values */
	FIRST_VALUE = 987650,
	STEP_MS = 60, ATTEMPTS = 60, HOLD_MS = 60000
};

/* A delay of 0 releases the messages. */
static void hold(struct play *p, const char *type, lane_set from, lane_set to, int64_t ms)
{
	struct fault late = { .kind = FAULT_LATE, .from = from, .to = to, .mean_ns = ms * NS_PER_MS };
	snprintf(late.type, sizeof late.type, "%s", type);
	play_fault(p, late);
}

/* No reply is required. paxos_rules.c checks that an acknowledged write is chosen. */
static void send_write(struct play *p, lane_set node, int number)
{
	play_send_body(p, -1, lane_first(node), slice_of(play_text(p,
		"{\"type\":\"write\",\"key\":%d,\"value\":%d,\"session\":\"o%d\",\"seq\":1}", KEY,
		FIRST_VALUE + number, number)),
		KV_TRY_MS);
	play_for(p, STEP_MS);
}

/* The writes have the numbers after `first`. Returns whether the leader has started a new ballot. */
static bool propose_slots_twice(const struct paxos *x, struct play *p, lane_set leader, lane_set slow, int first)
{
	int node = lane_first(leader);
	scene_star(p, node, slow);
	for (int i = 1; i <= WRITES; i++)
		send_write(p, leader, first + i);
	scene_alone(p, leader | slow);
	kv_need_read(p, 0);

	int64_t ballot = x->leading_ballot;
	lane_set quorum = play_some(p, scene_all(p) & ~leader & ~slow & ~lane_bit(x->leader), 2);
	hold(p, "accept", leader, play_some(p, quorum, 1), HOLD_MS);
	scene_star(p, node, quorum);
	for (int i = 0; i < ATTEMPTS && x->leading_ballot == ballot; i++)
		send_write(p, leader, first + WRITES);
	send_write(p, leader, first + WRITES);
	return x->leader == node && x->leading_ballot > ballot;
}

void paxos_deliver_old_votes(const struct paxos *x, struct play *p, lane_set leader)
{
	lane_set slow = play_some(p, scene_all(p) & ~leader, 1);
	hold(p, "accept_ok", slow, leader, HOLD_MS);
	bool leads_again = propose_slots_twice(x, p, leader, slow, 0);

	uint64_t since = trace_count(play_trace(p));
	play_fault(p, (struct fault){ .kind = FAULT_UNCUT, .from = slow, .to = leader });
	hold(p, "accept_ok", slow, leader, 0);
	play_for(p, STEP_MS);
	play_sometimes(p, leads_again && message_since(p, since, EVENT_RECV, "accept_ok", slow, leader),
		"a leader receives votes from its earlier ballot");
	play_calm(p);
}

void paxos_outlive_votes(const struct paxos *x, struct play *p, lane_set leader)
{
	lane_set voter = play_some(p, scene_all(p) & ~leader, 1);
	play_sometimes(p, propose_slots_twice(x, p, leader, voter, WRITES),
		"a leader proposes a slot again, after one acceptor voted in its earlier ballot");
	play_calm(p);
}

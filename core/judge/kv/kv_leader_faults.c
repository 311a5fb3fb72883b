#include "kv_leader_faults.h"

#include "judge/search/redelivery.h"

/* --- a paused leader --- */

enum {
	LAST_REPLIES_MS = 20, /* shorter than any election */
	HEARTBEAT_MS = 60,    /* a read's round may wait for the next heartbeat */
	ANSWER_MS = 100, READS = 2
};

struct single_read {
	struct kv_client *client;
	struct kv_op *op;
};

static struct single_read send_read(struct play *p, int node)
{
	struct single_read r = { .client = kv_client_new(p, kv_of(p), lane_bit(node)) };
	r.op = kv_read(p, r.client, 0);
	kv_try(p, r.op, node);
	return r;
}

static void end_read(struct play *p, const struct single_read *r)
{
	play_wait(p, r->op->tries[0]);
	kv_take(p, r->op);
	kv_let_go(r->client, r->op);
}

/* A majority confirms the read, and the replies of the other followers are dropped, to arrive late. */
static struct kv_op *read_without_minority(struct play *p, lane_set group, int leader)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), group);
	struct kv_op *o = kv_read(p, c, 0);
	play_cut_one_way(p, play_some(p, group & ~lane_bit(leader), (lane_set_count(group) - 1) / 2), lane_bit(leader));
	kv_try(p, o, leader);
	kv_need(p, c, o);
	return o;
}

/* The other nodes replace the paused leader, and commit a write. The leader resumes with two reads waiting. Between
 * them come a retry of `last_read`, unless that is NULL, and what its followers have sent it since event `since`. */
static void replace_and_read(struct play *p, lane_set group, int leader, uint64_t since, struct kv_op *last_read)
{
	const lane_set old = lane_bit(leader), others = group & ~old;
	struct past_messages replies = past_messages(p, since, others, old);

	struct kv_client *writer = kv_client_new(p, kv_of(p), others);
	kv_need(p, writer, kv_write(p, writer, 0));

	struct single_read reads[READS];
	play_heal(p); /* no time passes until the next partition, so no message of the new leader gets through */
	reads[0] = send_read(p, leader);
	const struct op *retry = last_read ? kv_try(p, last_read, leader) : NULL;
	redeliver_all(p, &replies);
	reads[1] = send_read(p, leader);
	play_resume(p, leader);
	scene_alone(p, old);
	play_for(p, ANSWER_MS);
	play_heal(p);
	if (retry)
		play_wait(p, retry);
	for (int i = 0; i < READS; i++)
		end_read(p, &reads[i]);
}

void kv_pause_leader(struct play *p, lane_set group, int leader)
{
	uint64_t since = trace_count(play_trace(p));
	struct kv_op *last_read = read_without_minority(p, group, leader);
	play_pause(p, leader);
	scene_alone(p, lane_bit(leader));
	play_for(p, LAST_REPLIES_MS);
	replace_and_read(p, group, leader, since, last_read);
}

void kv_pause_between_rounds(struct play *p, int leader)
{
	enum { QUIET_MS = 10, TRIES = 10 };
	for (int i = 0; i < TRIES; i++) {
		uint64_t since = trace_count(play_trace(p));
		play_for(p, QUIET_MS);
		if (past_messages(p, since, lane_bit(leader), scene_all(p)).n == 0)
			break;
	}
	play_pause(p, leader);
}

void kv_pause_after_round(struct play *p, lane_set group, int leader, bool during_read)
{
	const lane_set old = lane_bit(leader);
	uint64_t since = trace_count(play_trace(p));
	struct single_read pending = { 0 };
	if (during_read) {
		play_cut_one_way(p, group & ~old, old);
		pending = send_read(p, leader);
		play_for(p, HEARTBEAT_MS);
	}
	kv_pause_between_rounds(p, leader);
	scene_alone(p, old);
	replace_and_read(p, group, leader, since, NULL);
	if (during_read)
		end_read(p, &pending);
}

/* --- two majorities with one node in common --- */

static void write_key(struct play *p)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	kv_need(p, c, kv_write(p, c, 0));
}

/* Another key, because this write could hide the loss of an earlier one. */
static void begin_write(struct play *p, int node)
{
	enum { OTHER_KEY = 8 }; /* in shard-kv, it is in the same shard */
	struct kv_client *c = kv_client_new(p, kv_of(p), lane_bit(node));
	struct kv_op *o = kv_write(p, c, OTHER_KEY);
	kv_try(p, o, node);
	kv_let_go(c, o);
}

static void read_key(struct play *p)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	kv_need(p, c, kv_read(p, c, 0));
}

void kv_pivot(struct play *p, lane_set group, int leader, enum pivot_fault fault)
{
	const struct pivot steps = { .group = group, .commit = write_key, .begin = begin_write, .check = read_key };
	pivot_run(p, &steps, leader, fault);
}

/* --- words --- */

static void pause_leader(struct play *p, lane_set leader, int64_t)
{
	kv_pause_leader(p, scene_all(p), lane_first(leader));
}

static void pause_after_round(struct play *p, lane_set leader, int64_t during_read)
{
	kv_pause_after_round(p, scene_all(p), lane_first(leader), during_read);
}

static void pivot(struct play *p, lane_set leader, int64_t fault)
{
	if (fault == PIVOT_FAULTS)
		fault = (int64_t)rng_below(play_rng(p), PIVOT_FAULTS);
	kv_pivot(p, scene_all(p), lane_first(leader), (enum pivot_fault)fault);
}

const struct scene_word kv_leader_fault_words[] = {
	{ .name = "pause-leader", .act = pause_leader },
	{ .name = "pause-idle", .act = pause_after_round },
	{ .name = "pause-reading", .act = pause_after_round, .n = true },
	{ .name = "pivot", .act = pivot, .n = PIVOT_FAULTS },
	{ .name = "pivot-messages", .act = pivot, .n = PIVOT_OLD_MESSAGES },
	{ .name = "pivot-follower", .act = pivot, .n = PIVOT_FOLLOWER_WRITES },
	{ .name = "pivot-leader", .act = pivot, .n = PIVOT_LEADER_WRITES },
	{ .more = kv_words },
};

#include "lock.h"

enum {
	N2 = 1, N3, N4,
	MANY = LOCKS - USUAL_LOCKS,
	REPLY_MS = 5000, PER_REQUEST_MS = 250 /* a node may work through a burst one request at a time */
};

static const char TOO_MANY[] = "the node asked for 70 locks at once, with names such as job-1 and job-10. Is the "
	"number of requests, znodes or watches limited anywhere? Are names compared whole, and tokens as numbers?";

static void send_burst(struct play *p, const char *type, int node, struct znode *results)
{
	struct op *ops[MANY];
	for (int i = 0; i < MANY; i++)
		ops[i] = lock_send_patiently(p, type, node, USUAL_LOCKS + i, REPLY_MS + MANY * PER_REQUEST_MS);
	for (int i = 0; i < MANY; i++) {
		play_wait(p, ops[i]);
		if (ops[i]->status != OP_OK)
			lock_fail_liveness(p, (struct finding){ .rule = "a node answers every valid request", .kind = FINDING_OTHER,
				.expected = play_text(p, "%s_ok for each of %d concurrent requests", type, MANY),
				.seen = say_answer(p, ops[i]), .hint = TOO_MANY, .nodes = lane_bit(node),
				.evidence = { ops[i]->call_seq, ops[i]->return_seq },
				.lesson_rule = RULE_REPLIES, .subject = SUBJECT("request", type, ops[i]->call_seq),
				.claims = { CLAIM_WRONG(ops[i]->return_seq ? ops[i]->return_seq : ops[i]->call_seq,
					"did not execute it") } });
		results[i] = lock_await(p, ops[i]);
	}
}

static void hold_and_write(struct play *p, const struct znode *znodes)
{
	for (int i = 0; i < MANY; i++) {
		need_lock_held(p, &znodes[i], RULE_PROGRESS, TOO_MANY);
		lock_write(p, &znodes[i]);
	}
}

/* The second restart shows whether the first has restored all that must be saved again. */
static void restart_server_twice(struct play *p)
{
	for (int i = 0; i < 2; i++) {
		play_kill(p, LOCK_SERVER);
		play_start(p, LOCK_SERVER);
		play_for(p, LOCK_LEASE_MS / 2);
	}
}

void lock_use_many(struct play *p)
{
	struct znode first[MANY], second[MANY], none[MANY];
	lock_monitor_stop(p);
	send_burst(p, "enqueue", N2, first);
	send_burst(p, "enqueue", N3, second);
	need_znodes(p, first, MANY, RULE_ENQUEUE, TOO_MANY);
	hold_and_write(p, first);
	restart_server_twice(p);
	need_znodes(p, second, MANY, RULE_SURVIVING_LOCKS,
		"the server restarted twice with 140 znodes. Does it save and restore all of them?");
	play_kill(p, N2);
	need_znode_deleted(p, &first[MANY - 1], LOCK_PROGRESS_MS, RULE_EXPIRY,
		"does an expiry delete all 70 znodes of the session?");
	hold_and_write(p, second);
	send_burst(p, "release", N3, none);
	restart_server_twice(p);
	for (int i = 0; i < MANY; i++)
		lock_write(p, &first[i]);
	need_znode_deleted(p, &second[MANY - 1], 0, RULE_RELEASE, TOO_MANY);
	need_lock_safety(p);
}

/* The node may have backed off, so it gets twice the outage. */
static struct znode need_return(struct play *p, int node, int lock)
{
	const int64_t deadline_ms = play_elapsed_ms(p) + 2 * LOCK_OUTAGE_MS;
	for (;;) {
		play_for(p, LOCK_PROGRESS_MS);
		struct op *op = lock_send(p, "enqueue", node, lock);
		play_wait(p, op);
		if (op->status == OP_OK)
			return lock_await(p, op);
		if (play_elapsed_ms(p) >= deadline_ms)
			lock_fail_liveness(p, (struct finding){ .rule = "a reconnected node can enqueue again",
				.expected = "enqueue_ok, two minutes after the partition has healed", .seen = say_answer(p, op),
				.hint = "the node was cut off for a minute. Does it ever stop trying to reach the server?",
				.kind = FINDING_OTHER, .nodes = lane_bit(node), .evidence = { op->call_seq, op->return_seq },
				.lesson_rule = RULE_NEW_SESSIONS, .subject = SUBJECT("request", "enqueue", op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "did not execute it") } });
	}
}

void lock_wait_long(struct play *p)
{
	const struct znode *stale = &PLAY_STATE(p, struct lock_run)->znode;
	static const char IDLE[] = "its owner was connected and idle for a minute. Does a session, a lock or a watch end "
		"after a fixed time, or after a number of keep-alives?";
	struct znode queue[2];
	queue[0] = lock_enqueue(p, N3, stale->lock);
	queue[1] = lock_enqueue(p, N4, stale->lock);
	play_cut_off(p, lane_bit(N2));
	play_for(p, LOCK_OUTAGE_MS);
	play_heal(p);
	need_znodes(p, queue, ARRAY_LEN(queue), RULE_LIVE_SESSIONS, IDLE);
	need_lock_held(p, &queue[0], RULE_PROGRESS, IDLE);
	lock_write(p, stale);
	lock_is_held(p, &queue[1]);
	lock_list(p);
	lock_release(p, &queue[0]);
	need_lock_held(p, &queue[1], RULE_PROGRESS, IDLE);
	struct znode again = need_return(p, N2, stale->lock);
	need_znode(p, &again, RULE_NEW_SESSIONS,
		"its old session expired. Does the node find that out, forget its znodes and open a new one?");
	need_lock_safety(p);
}

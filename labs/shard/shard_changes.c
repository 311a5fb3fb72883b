/* shard_changes.c - joins and leaves that follow one another, in schedules that random faults rarely produce.
 *
 * They run at the end of a workload. Each begins and ends with all nodes as members, and without faults. */
#include "op_claims.h"
#include "shard.h"

#include "parts/boundary_crashes.h"
#include "parts/torn_save.h"
#include "scene.h"
#include "swarm.h"

enum {
	COORDINATOR = 0,
	FAULT_MS = 200,
	SLOW_MS = 40, /* long enough for a new request to overtake a message, but no timeout */
};

static const bool JOIN = true, LEAVE = false;

static lane_set last_node(struct play *p) { return lane_bit(play_nodes(p) - 1); }
static lane_set givers(struct play *p) { return scene_all(p) & ~last_node(p) & ~lane_bit(COORDINATOR); }

/* Ends the faults. n1 may have refused the change while it was busy, and the operator then repeats it. */
static void complete_change(struct play *p, const struct op *op, bool joins, lane_set node)
{
	play_calm(p);
	play_wait(p, op);
	play_for(p, SHARD_SETTLE_MS);
	if (op->status != OP_OK)
		shard_change(p, joins, node);
	shard_need_owners(p);
}

static void change_during_faults(struct play *p, bool joins, lane_set node)
{
	const struct op *op = shard_send_change(p, joins, node);
	play_for(p, FAULT_MS);
	complete_change(p, op, joins, node);
}

/* Each change is requested twice. */
static void repeat_changes(struct play *p)
{
	lane_set node = play_some(p, givers(p) | last_node(p), 1);
	for (int i = 0; i < 4; i++) {
		const struct op *op = shard_send_change(p, i < 2 ? LEAVE : JOIN, node);
		play_wait(p, op);
		if (i % 2 && op->status != OP_OK && op->answer.n)
			FAIL_OPS(p, OPS(op), .rule = play_text(p, "a node answers %s", op->f), .kind = FINDING_LIVENESS,
				.expected = play_text(p, "%s_ok, as for the same request just before", op->f),
				.seen = say_answer(p, op), .lesson_rule = RULE_REPEATED_CHANGES,
				.hint = "does a join or leave succeed even if it has already taken effect?");
		need_answer(p, op);
		shard_need_owners(p);
	}
}

/* A leave cannot finish, because its node is isolated, and the operator repeats it. */
static void repeat_unfinished_leave(struct play *p)
{
	lane_set last = last_node(p);
	const struct op *leave[2];
	scene_alone(p, last);
	for (size_t i = 0; i < ARRAY_LEN(leave); i++) {
		leave[i] = shard_send_change(p, LEAVE, last);
		play_for(p, FAULT_MS);
		if (leave[i]->status != OP_OK)
			continue;
		const struct op *list = play_ask(p, lane_first(last), "{\"type\":\"keys\"}");
		if (json_array_size(json_get(play_need_answer(p, list), "keys")) > 0)
			FAIL_OPS(p, OPS(leave[i], list),
				.rule = "completed changes: leave_ok means that the node's keys have migrated", .kind = FINDING_SAFETY,
				.expected = play_text(p, "no leave_ok while %s is isolated and still has keys", say_nodes(p, last)),
				.seen = play_text(p, "%s; then %s", say_answer(p, leave[i]), say_answer(p, list)),
				.hint = i ? "this request repeated a leave whose migration had not finished. Does n1 wait for that "
					"migration, even though the node is no longer in its member list?" :
					"does n1 wait until the leaving node has handed over its keys, however long that takes?",
				.lesson_rule = RULE_COMPLETED_CHANGES, .subject = subject_in_request(p, leave[i], "node"),
				.claims = { CLAIM_WRONG(leave[i]->return_seq, "acknowledged its leave"),
					claim_result(p, list, "keys") });
	}
	play_calm(p);
	play_wait(p, leave[0]);
	play_wait(p, leave[1]);
	play_for(p, SHARD_SETTLE_MS);
	shard_change(p, LEAVE, last);
	shard_need_owners(p);
	shard_change(p, JOIN, last);
}

/* A node gives keys to the last one and crashes. A new epoch begins before it can repeat the transfer, so the keys
 * come back if their deletion was not saved. */
static void crash_after_transfer(struct play *p)
{
	lane_set last = last_node(p), giver = play_some(p, givers(p), 1);
	shard_change(p, LEAVE, last);
	shard_change(p, JOIN, last);
	play_cut_one_way(p, last, giver);
	scene_restart(p, giver);
	change_during_faults(p, JOIN, last);
}

/* A restarted node repeats its last transfer, and then leaves. The acknowledgement of the old transfer arrives in the
 * new epoch, whose own transfer is lost. */
static void acknowledge_late(struct play *p)
{
	lane_set last = last_node(p), giver = play_some(p, givers(p), 1);
	shard_change(p, LEAVE, last);
	shard_change(p, JOIN, last);
	play_latency(p, last, giver, SLOW_MS, 0, DIST_CONSTANT);
	scene_restart(p, giver);
	play_for(p, SLOW_MS / 4);
	play_cut_one_way(p, giver, last);
	change_during_faults(p, LEAVE, giver);
	shard_change(p, JOIN, giver);
}

/* The first transfers of a join are delayed until the node joins again, and waits for the same senders. By then, every
 * key has a newer value. */
static void transfer_late(struct play *p)
{
	enum { LATE_MS = 1500 };
	lane_set last = last_node(p);
	shard_change(p, LEAVE, last);
	int64_t rejoin_ms = play_elapsed_ms(p) + LATE_MS - FAULT_MS / 2;
	play_latency(p, givers(p), last, LATE_MS, 0, DIST_CONSTANT);
	const struct op *join = shard_send_change(p, JOIN, last);
	play_for(p, SLOW_MS);
	play_heal(p);
	play_wait(p, join);
	if (join->status != OP_OK) {
		play_for(p, SHARD_SETTLE_MS);
		shard_change(p, JOIN, last);
	}
	shard_overwrite_all(p);
	shard_change(p, LEAVE, last);
	if (play_elapsed_ms(p) < rejoin_ms)
		play_for(p, rejoin_ms - play_elapsed_ms(p));
	play_latency(p, givers(p), last, FAULT_MS, 0, DIST_CONSTANT);
	change_during_faults(p, JOIN, last);
}

/* A request reaches n1 while it announces its old configuration after a restart. */
static void change_after_restart(struct play *p)
{
	play_latency(p, givers(p), lane_bit(COORDINATOR), SLOW_MS, 0, DIST_CONSTANT);
	scene_restart(p, lane_bit(COORDINATOR));
	change_during_faults(p, LEAVE, last_node(p));
	shard_change(p, JOIN, last_node(p));
}

/* Puts wait at a joining node for its slow transfers. It is told to leave as soon as the join is acknowledged, so a
 * key can move on before its put is retried. The puts are 1 ms apart, to meet every phase of a retry timer. */
static void leave_right_after_join(struct play *p)
{
	enum { PUTS = 30 };
	const struct table *t = shard_table(p);
	const struct op *puts[PUTS];
	lane_set last = last_node(p);
	size_t n = t->n < PUTS ? t->n : PUTS;
	shard_change(p, LEAVE, last);
	play_latency(p, scene_all(p), scene_all(p), 0, 0, DIST_CONSTANT);
	play_latency(p, givers(p), last, SLOW_MS, 0, DIST_CONSTANT);
	const struct op *join = shard_send_change(p, JOIN, last);
	for (size_t i = 0; i < n; i++) {
		play_for(p, 1);
		puts[i] = play_send(p, lane_first(last), "%s", shard_ask_put(p, t->key[i]));
	}
	play_wait(p, join);
	if (join->status == OP_OK)
		change_during_faults(p, LEAVE, last);
	play_calm(p);
	for (size_t i = 0; i < n; i++)
		play_wait(p, puts[i]);
	play_for(p, SHARD_SETTLE_MS);
	shard_change(p, JOIN, last);
}

/* The last node crashes while it saves a new epoch, an arrived transfer or an acknowledged one. */
void shard_tear_saves(struct play *p)
{
	enum { STEPS = 3 };
	play_for(p, SHARD_SETTLE_MS);
	for (int i = 0; i < 2 * STEPS; i++) {
		bool joins = i % 2;
		const struct op *op = shard_send_change(p, joins, last_node(p));
		crash_between_saves(p, play_nodes(p) - 1, 1 + i / 2);
		complete_change(p, op, joins, last_node(p));
	}
	shard_need_readable(p);
}

static const struct op *begin_join(struct play *p, int64_t)
{
	shard_table(p)->members |= last_node(p);
	const char *body = play_text(p, "{\"type\":\"join\",\"node\":\"%s\"}", play_node_name(p, play_nodes(p) - 1));
	return play_send_body(p, -1, COORDINATOR, slice_of(body), FAULT_MS);
}

/* The operator repeats a join, whose reply the crash may have delayed. */
static void verify_owners(struct play *p, int64_t)
{
	play_for(p, SHARD_SETTLE_MS);
	if (shard_table(p)->members & last_node(p))
		shard_change(p, JOIN, last_node(p));
	shard_need_owners(p);
}

static void leave_again(struct play *p, int64_t)
{
	shard_change(p, LEAVE, last_node(p));
}

/* The last node is not a member, before and afterwards. */
void shard_crash_in_first_join(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = play_nodes(p) - 1, .begin = begin_join, .verify = verify_owners,
		.write = leave_again });
}

enum { REPEATED, CRASH, LATE_ACK, LATE_TRANSFER, RESTART, UNFINISHED, JOIN_LEAVE };

static const struct {
	const char *option;
	void (*play)(struct play *);
} schedules[] = {
	[REPEATED] = { "repeated changes", repeat_changes },
	[CRASH] = { "crash after a transfer", crash_after_transfer },
	[LATE_ACK] = { "late acknowledgement", acknowledge_late },
	[LATE_TRANSFER] = { "late transfer", transfer_late },
	[RESTART] = { "change after a restart", change_after_restart },
	[UNFINISHED] = { "repeated unfinished leave", repeat_unfinished_leave },
	[JOIN_LEAVE] = { "leave right after a join", leave_right_after_join },
};

static bool is_chosen(struct play *p)
{
	return swarm_option(p, schedules[play_phase_number(p)].option);
}

static void play_schedule(struct play *p)
{
	schedules[play_phase_number(p)].play(p);
	shard_need_readable(p);
}

static void settle(struct play *p)
{
	play_for(p, SHARD_SETTLE_MS);
}

#define SCHEDULE(index) .play = play_schedule, .when = is_chosen, .n = (index), .slot = AFTER_JUDGE

const struct test_phase shard_change_phases[] = {
	{ "load", "clients contend for one key during the changes", .play = day_play },
	{ "quiet", "2 s pass without requests", .play = settle, .slot = AFTER_JUDGE },
	{ "repeated", "each change is requested twice", SCHEDULE(REPEATED) },
	{ "sender-crash", "a node restarts right after it has given keys away", SCHEDULE(CRASH) },
	{ "late-ack", "an acknowledgement arrives in the next epoch", SCHEDULE(LATE_ACK) },
	{ "late-transfer", "a transfer arrives two epochs later", SCHEDULE(LATE_TRANSFER) },
	{ "n1-restart", "a change reaches n1 right after its restart", SCHEDULE(RESTART) },
	{ "unfinished", "a leave is repeated while its node is isolated", SCHEDULE(UNFINISHED) },
	{ "join-leave", "a leave follows a join while puts are waiting", SCHEDULE(JOIN_LEAVE) },
	{ 0 },
};

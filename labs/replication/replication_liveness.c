/* replication_liveness.c - requests that must succeed, and the final checks of a workload. */
#include "op_claims.h"
#include "query.h"
#include "replication.h"

#include "canon.h"
#include "day.h"
#include "kit.h"
#include "parts/state_reads.h"
#include "scene.h"
#include "validation.h"

/* The rule under which this request must succeed. */
static int progress_rule(struct play *p, const struct op *op)
{
	if (repl_has_mode(p, "async"))
		return op_is(op, "read") && json_member(op->request, "token").s ? RULE_BOUNDED_WAITING : RULE_NO_WAITING;
	if (repl_has_mode(p, "sync"))
		return op_is(op, "failover") ? RULE_PROMOTION : RULE_SYNC_PROGRESS;
	if (op_is(op, "failover"))
		return RULE_RECONFIGURATION;
	bool is_at_tail = op_is(op, "read") && op->node == repl_tail_of(repl_store(p)->chain);
	return is_at_tail ? RULE_LOCAL_READS : RULE_CHAIN_PROGRESS;
}

/* Waits for a request that must succeed. A safety violation is reported first, because it is often the cause. */
const struct op *repl_demand(struct play *p, const struct op *op, const char *because, const char *hint)
{
	play_wait(p, op);
	need_keys(p, op);
	if (op->status == OP_OK)
		return op;
	repl_check_safety(p);
	FAIL_OPS(p, OPS(op), .kind = FINDING_LIVENESS, .rule = play_text(p, "a node answers %s", op->f),
		.expected = play_text(p, "%s_ok within 5 s, because %s", op->f, because), .seen = say_answer(p, op),
		.hint = hint,
		.lesson_rule = progress_rule(p, op));
}

const struct op *repl_demand_access(struct play *p, int node, enum request type, int64_t key)
{
	const struct op *op = repl_send_request(p, node, type, key);
	if (repl_has_mode(p, "async"))
		return repl_demand(p, op, "asynchronous replication never waits for another node",
			"can the leader acknowledge a write, and a follower serve a read, from its own log alone?");
	if (repl_has_mode(p, "sync"))
		return repl_demand(p, op, "this node is the leader and can reach a majority",
			"which acknowledgements is the leader waiting for? Does it resend entries, and can a follower that fell "
			"behind or has a different log catch up?");
	if (type == READ && node == repl_tail_of(repl_store(p)->chain))
		return repl_demand(p, op, "this node is the tail",
			"can the tail serve reads from its own log, without any message?"
			IF_RESTART(" Does it still know the chain after a restart?"));
	return repl_demand(p, op, "every node of the chain is up and can reach its neighbours",
		"follow the request along the chain and back. Does each node talk to its current neighbours, and resend the "
		"entries that the tail has not acknowledged?");
}

void repl_write_at(struct play *p, lane_set at, int64_t n)
{
	for (int64_t i = 0; i < n; i++)
		repl_demand_access(p, lane_first(at), WRITE, repl_store(p)->writes % KEYS);
}

void repl_read_at(struct play *p, lane_set at, int64_t)
{
	for (; at; at &= at - 1)
		for (int64_t key = 0; key < repl_store(p)->keys; key++)
			repl_demand_access(p, lane_first(at), READ, key);
}

/* The first follower's read that differs from the leader's, or NULL. */
static const struct op *find_divergence(struct play *p, const struct op **at_leader)
{
	for (int64_t key = 0; key < repl_store(p)->keys; key++) {
		*at_leader = repl_demand_access(p, 0, READ, key);
		for (int node = 1; node < play_nodes(p); node++) {
			const struct op *read = repl_demand_access(p, node, READ, key);
			if (repl_value_in(p, read->answer) != repl_value_in(p, (*at_leader)->answer))
				return read;
		}
	}
	return NULL;
}

void repl_need_convergence(struct play *p, lane_set, int64_t)
{
	const struct op *at_leader = NULL, *read;
	int64_t deadline_ms = play_elapsed_ms(p) + CONVERGE_MS;
	for (bool late = false; (read = find_divergence(p, &at_leader)) && !late; late = play_elapsed_ms(p) >= deadline_ms)
		play_for(p, CONVERGE_MS / 6);
	if (!read)
		return;
	repl_check_safety(p);
	FAIL_OPS(p, OPS(at_leader, read), .kind = FINDING_LIVENESS,
		.rule = "convergence: every follower catches up with the leader",
		.expected = play_text(p, "the same value for key %s on every node, 3 s after the last write and fault",
			play_quote(p, json_member(read->request, "key"))),
		.seen = play_text(p, "%s, but %s", repl_say_read(p, at_leader), repl_say_read(p, read)),
		.hint = "what became of this write between the leader and this follower? Does the leader resend each write "
			"until it is acknowledged" IF_CRASH(", even after a restart") "? Does the follower apply writes in the "
			"leader's order?",
		.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, read, "key"),
		.claims = { claim_result(p, at_leader, "value"), claim_wrong_result(p, read, "value") });
}

/* The nodes have converged, so each must accept every token, however old it is. */
static void resume_sessions(struct play *p)
{
	for (int client = 0; client < CLIENTS_MAX; client++) {
		struct slice token = repl_store(p)->token[client];
		for (int node = 0; token.s && node < play_nodes(p); node++)
			repl_demand(p, play_send(p, node, "%s", repl_request_body(p, READ, 0, token)),
				"this node has caught up with the leader",
				"compare the token in the read with this node's log. Is the read held although the log is long enough?"
				IF_CRASH(" Does a token still mean the same position after a restart?"));
	}
}

void repl_judge_async(struct play *p)
{
	if (day_is_whole(p)) {
		repl_need_convergence(p, 0, 0);
		resume_sessions(p);
	}
	if (day_is_whole(p) && play_test(p)->storms) {
		repl_write_at(p, lane_bit(0), 1);
		repl_need_convergence(p, 0, 0);
	}
	repl_check_safety(p);
}

void repl_owe_replies_during_faults(struct play *p)
{
	day_set_reply_limit(p, REPLY_MS);
}

/* need_odd_refused sends an object as the chain, which a node can reject just because its name is not in it. Its
 * malformed writes have the key 1. The last write fails if a rejected failover has changed an epoch. */
static void need_validation(struct play *p)
{
	static const char *const malformed[] = { "{\"type\":\"write\",\"key\":777}",
		"{\"type\":\"failover\",\"epoch\":2,\"chain\":7}", NULL };
	static const char *const reads[] = { "{\"type\":\"read\",\"key\":0}", "{\"type\":\"read\",\"key\":1}",
		"{\"type\":\"read\",\"key\":777}", NULL };
	const struct state_reads *before = read_state(p, lane_bit(repl_tail_of(scene_all(p))), reads);
	need_odd_refused(p);
	need_rejected(p, 0, malformed);
	need_state_unchanged(p, before);
	const struct op *write = repl_send_request(p, 0, WRITE, 0);
	play_wait(p, write);
	if (write->status != OP_OK)
		FAIL_OPS(p, OPS(write), .rule = "input validation: a rejected request has no effect", .kind = FINDING_SAFETY,
			.expected = "write_ok, as before the malformed requests", .seen = say_answer(p, write),
			.hint = "does a failover change the epoch or the chain before its fields are checked?",
			.lesson_rule = RULE_MALFORMED);
}

void repl_judge_chain(struct play *p)
{
	if (day_is_whole(p)) {
		repl_read_at(p, scene_all(p), 0);
		repl_write_at(p, lane_bit(0), 1);
	}
	repl_check_safety(p);
	if (play_test(p)->day.garbage && day_is_whole(p))
		need_validation(p);
}

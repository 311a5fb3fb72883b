/* replication_load.c - long logs, many concurrent requests and repeated requests, as the last phases of scripts.
 *
 * A run stays below the lesson's 1,000 requests. The long phases run only in the simulator. */
#include "op_claims.h"
#include "replication.h"

#include "kit.h"
#include "phase.h"
#include "scene.h"

enum {
	BACKLOG = 270,     /* writes, each to a key of its own */
	BACKLOG_MS = 3 * CONVERGE_MS,
	BURST = 70,        /* concurrent requests */
	FIRST_CLIENT = 7,  /* the clients from here on have taken no part in a workload */
	SESSIONS = 65,
};

/* Returns the writes, in the run's arena. */
static const struct op **write_backlog(struct play *p, int node)
{
	const struct op **writes = (const struct op **)arena_alloc(play_arena(p), BACKLOG * sizeof *writes);
	repl_check_safety(p);
	for (int i = 0; i < BACKLOG; i++)
		writes[i] = repl_demand_access(p, node, WRITE, KEYS + i);
	return writes;
}

static void need_backlog(struct play *p, int node, const struct op **writes, int step, struct finding finding)
{
	for (int i = BACKLOG - 1; i >= 0; i -= step) {
		const struct op *read = repl_demand_access(p, node, READ, KEYS + i);
		int64_t value = repl_value_in(p, writes[i]->request);
		if (repl_value_in(p, read->answer) == value)
			continue;
		finding.expected = play_text(p, "%lld for key %d, from write %d of the %d that %s had missed", (long long)value,
			KEYS + i, i + 1, BACKLOG, play_node_name(p, node));
		finding.seen = repl_say_read(p, read);
		finding.subject = subject_in_request(p, writes[i], "key");
		finding_add_claim(&finding, claim_write(p, writes[i], "value"));
		finding_add_claim(&finding, claim_wrong_result(p, read, "value"));
		play_fail_ops(p, OPS(writes[i], read), finding);
	}
}

/* The follower misses only one write, so that a minute of retransmissions stays cheap. */
void repl_miss_one_write(struct play *p, lane_set at, int64_t)
{
	scene_alone(p, at);
	const struct op *write = repl_demand_access(p, 0, WRITE, 0);
	play_for(p, LONG_OUTAGE_MS);
	play_heal(p);
	play_for(p, CONVERGE_MS);
	const struct op *read = repl_demand_access(p, lane_first(at), READ, 0);
	if (repl_value_in(p, read->answer) != repl_value_in(p, write->request))
		FAIL_OPS(p, OPS(write, read), .kind = FINDING_LIVENESS,
			.rule = "convergence: every follower catches up with the leader", .seen = repl_say_read(p, read),
			.expected = play_text(p, "%lld, 3 s after the partition has healed",
				(long long)repl_value_in(p, write->request)),
			.hint = "this follower was isolated for over a minute, and no write has come since. Does the leader keep "
				"resending?",
			.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, write, "key"),
			.claims = { claim_write(p, write, "value"), claim_wrong_result(p, read, "value") });
}

void repl_catch_up(struct play *p, lane_set at, int64_t)
{
	enum { SAMPLE = 8 };
	scene_alone(p, at);
	const struct op **writes = write_backlog(p, 0);
	play_heal(p);
	play_for(p, BACKLOG_MS);
	need_backlog(p, lane_first(at), writes, 1, (struct finding){ .kind = FINDING_LIVENESS,
		.rule = "convergence: every follower catches up with the leader",
		.hint = "this follower was isolated, and no write has come since. Is there a limit on the entries that the "
			"leader keeps or sends?",
		.lesson_rule = RULE_CONVERGENCE });
	scene_kill(p, scene_all(p));
	scene_start(p, at);
	need_backlog(p, lane_first(at), writes, SAMPLE, (struct finding){
		.rule = "durability: a follower keeps its log across a restart", .kind = FINDING_SAFETY,
		.hint = "the follower had this entry before its restart. Does it save and load its whole log, however long?",
		.lesson_rule = RULE_DURABILITY });
}

void repl_promote_far_behind(struct play *p, lane_set leader, int64_t)
{
	lane_set next = play_some(p, scene_all(p) & ~leader, 1);
	scene_alone(p, next);
	const struct op **writes = write_backlog(p, lane_first(leader));
	scene_kill(p, leader);
	play_heal(p);
	repl_promote(p, next, 0);
	need_backlog(p, lane_first(next), writes, 3, (struct finding){
		.rule = "durability: an acknowledged write survives a failover", .kind = FINDING_SAFETY,
		.hint = "compare the log that the new leader received with the one that it adopted. Is there a limit on the "
			"entries in a message or a log?",
		.lesson_rule = RULE_NO_LOST_WRITES });
}

void repl_burst(struct play *p, lane_set at, int64_t)
{
	const struct op *ops[BURST];
	for (enum request type = WRITE; type <= READ; type++) {
		for (int i = 0; i < BURST; i++)
			ops[i] = repl_send_request(p, lane_first(at), type, KEYS + i);
		for (int i = 0; i < BURST; i++)
			repl_demand(p, ops[i], "a majority, or the whole chain, is up and reachable",
				"70 requests arrived together. Does the node keep each one until it can reply, "
				"and resend what is lost?");
	}
}

void repl_repeat_write(struct play *p, lane_set at, int64_t)
{
	struct slice body = slice_of(repl_request_body(p, WRITE, 0, SLICE_NONE));
	scene_alone(p, at);
	play_wait(p, play_send_body(p, -1, lane_first(at), body, ATTEMPT_MS));
	repl_check_safety(p);
	const struct op *again = play_send_body(p, -1, lane_first(at), body, REPLY_MS);
	play_wait(p, again);
	if (again->status == OP_OK && !play_is_partial(p))
		FAIL_OPS(p, OPS(again), .rule = "durability: an isolated leader acknowledges no write", .kind = FINDING_SAFETY,
			.expected = "an error or no reply, because no other node can have stored this write",
			.seen = say_acknowledged(p, again),
			.hint = "the client repeated a write that had timed out, and waited 5 s. Does the leader take an equal "
				"entry in its log for a committed one? What does it reply when it stops waiting?",
			.lesson_rule = repl_has_mode(p, "sync") ? RULE_MAJORITY_COMMIT : RULE_COMMIT_AT_TAIL,
			.subject = subject_in_request(p, again, "value"),
			.claims = { CLAIM_WRONG(again->return_seq, "acknowledged it alone") });
}

/* The follower cannot send when the old message arrives, so the leader repairs nothing before the second read. */
void repl_deliver_late(struct play *p)
{
	enum { LATE_MS = 900, SEND_MS = 250, COPY_MS = 500 };
	int last = play_nodes(p) - 1;
	play_latency(p, lane_bit(0), lane_bit(last), LATE_MS, 0, DIST_CONSTANT);
	repl_demand_access(p, 0, WRITE, 0);
	play_for(p, SEND_MS);
	play_heal(p);
	repl_demand_access(p, 0, WRITE, 0);
	play_for(p, COPY_MS);
	repl_demand_access(p, last, READ, 0);
	play_cut_one_way(p, lane_bit(last), lane_bit(0));
	play_for(p, LATE_MS - COPY_MS);
	repl_demand_access(p, last, READ, 0);
	play_heal(p);
	repl_check_safety(p);
}

void repl_restore_value(struct play *p)
{
	const char *body = repl_request_body(p, WRITE, 0, SLICE_NONE);
	need_answer(p, play_ask(p, 0, "%s", body));
	repl_demand_access(p, 0, WRITE, 0);
	const struct op *again = play_ask(p, 0, "%s", body);
	need_answer(p, again);
	int64_t value = repl_value_in(p, again->request);
	play_for(p, CONVERGE_MS);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *read = play_ask(p, node, "%s", repl_request_body(p, READ, 0, SLICE_NONE));
		need_answer(p, read);
		if (repl_value_in(p, read->answer) != value)
			FAIL_OPS(p, OPS(again, read), .kind = FINDING_LIVENESS, .seen = repl_say_read(p, read),
				.rule = "convergence: every node returns the last write",
				.expected = play_text(p, "%lld, 3 s after that write", (long long)value),
				.hint = "the log already had an entry with this key and value. Does a node recognize a duplicate by "
					"its position, or by its content?",
				.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, again, "key"),
				.claims = { claim_write(p, again, "value"), claim_wrong_result(p, read, "value") });
	}
}

/* --- sessions --- */

static struct op *send_in_session(struct play *p, int client, int node, enum request type, int64_t key)
{
	const char *body = repl_request_body(p, type, key, repl_store(p)->token[client]);
	return play_send_body(p, client, node, slice_of(body), REPLY_MS);
}

static void ask_leader(struct play *p, int client, enum request type, int64_t key)
{
	repl_keep_token(p, repl_demand(p, send_in_session(p, client, 0, type, key), "the leader has every write",
		"compare the token in the request with the leader's log"));
}

/* Each client writes a key of its own, or reads the one before. Some then read a key without a value, which must not
 * cost them their token. Then all read at the last node. */
static void move_to_follower(struct play *p, const struct op *reads[SESSIONS])
{
	int64_t first = repl_store(p)->keys, unwritten = first + SESSIONS;
	for (int i = 0; i < SESSIONS; i++) {
		ask_leader(p, FIRST_CLIENT + i, i % 2 ? READ : WRITE, first + i / 2);
		if (i % 4 < 2)
			ask_leader(p, FIRST_CLIENT + i, READ, unwritten);
		reads[i] = send_in_session(p, FIRST_CLIENT + i, play_nodes(p) - 1, READ, first + i / 2);
	}
}

void repl_move_to_lagging(struct play *p)
{
	enum { LAG_MS = 100 }; /* any more, and a read that is forwarded to the leader may time out */
	const struct op *reads[SESSIONS];
	play_latency(p, lane_bit(0), lane_bit(play_nodes(p) - 1), LAG_MS, 0, DIST_CONSTANT);
	move_to_follower(p, reads);
	for (int i = 0; i < SESSIONS; i++)
		repl_demand(p, reads[i], "this node lags by only 100 ms",
			"65 reads with new tokens came to this node. Does it keep all of them, "
			"and check each one whenever its log grows?");
	repl_check_safety(p);
}

/* The reads may fail or time out, but must neither be stale nor delay a read that has no token. */
void repl_move_to_isolated(struct play *p)
{
	const struct op *reads[SESSIONS];
	int last = play_nodes(p) - 1;
	scene_alone(p, lane_bit(last));
	move_to_follower(p, reads);
	repl_demand(p, send_in_session(p, 0, last, READ, 0), "a read without a token never waits",
		"other reads are waiting for their tokens at this isolated node. Does this one queue behind them?");
	for (int i = 0; i < SESSIONS; i++) {
		play_wait(p, reads[i]);
		need_keys(p, reads[i]);
	}
	repl_check_safety(p);
}

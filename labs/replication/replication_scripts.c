/* replication_scripts.c - the words of the scripted tests, and the failovers after a storm. */
#include "op_claims.h"
#include "replication.h"

#include "kit.h"
#include "kv_leader_faults.h"
#include "parts/boundary_crashes.h"
#include "parts/torn_save.h"
#include "phase.h"
#include "scene.h"
#include "situation.h"
#include "stored_data.h"

/* Writes without a reply may take effect at any time. They all use key 0, so that they hide no loss on other keys. */
static void attempt_all(struct play *p, int node, enum request type, int64_t n)
{
	const struct op *last = NULL;
	for (int64_t i = 0; i < n; i++)
		last = play_send_body(p, -1, node, slice_of(repl_request_body(p, type, type == READ ? i : 0, SLICE_NONE)),
			ATTEMPT_MS);
	play_wait(p, last);
}

/* Reads, n concurrent writes and reads again, at a node that may refuse them or stay silent. */
static void attempt(struct play *p, lane_set at, int64_t n)
{
	attempt_all(p, lane_first(at), READ, KEYS);
	attempt_all(p, lane_first(at), WRITE, n);
	attempt_all(p, lane_first(at), READ, KEYS);
}

/* A read that may fail or get no reply, from a client that outwaits the node's own timeouts. */
static void attempt_patiently(struct play *p, lane_set at, int64_t key)
{
	play_wait(p, repl_send_request(p, lane_first(at), READ, key));
}

/* The followers had converged, and have been restarted while the leader is down. */
static void need_unchanged(struct play *p, lane_set at, int64_t)
{
	for (int64_t key = 0; key < KEYS; key++) {
		const struct op *before = NULL, *read = repl_demand_access(p, lane_first(at), READ, key);
		for (size_t i = 0; history_at(play_history(p), i) != read; i++) {
			const struct op *op = history_at(play_history(p), i);
			if (op->node == read->node && !repl_is_write(op) &&
				json_get_int(play_json(p, op->request), "key", -1) == key)
				before = op;
		}
		if (before && repl_value_in(p, before->answer) != repl_value_in(p, read->answer))
			FAIL_OPS(p, OPS(before, read), .rule = "durability: a follower keeps its log across a restart",
				.expected = play_text(p, "the same value for key %lld as before the restart", (long long)key),
				.seen = play_text(p, "%s; after the restart, %s", repl_say_read(p, before), repl_say_read(p, read)),
				.hint = "does a follower save each entry before it serves it, and load its log in init?",
				.kind = FINDING_SAFETY, .lesson_rule = RULE_DURABILITY, .subject = subject_in_request(p, read, "key"),
				.claims = { claim_result(p, before, "value"),
					CLAIM(last_event(p, EVENT_KILL, read->node, LANE_NONE, read->call_seq), "crashed"),
					claim_wrong_result(p, read, "value") });
	}
}

/* Skips an epoch, which promote_late can use. */
static const struct op *send_failover(struct play *p, lane_set at)
{
	repl_store(p)->epoch += 2;
	return play_send(p, lane_first(at), "{\"type\":\"failover\",\"epoch\":%lld}", (long long)repl_store(p)->epoch);
}

static void demand_failover(struct play *p, const struct op *op)
{
	repl_demand(p, op, "the epoch is new and this node can reach a majority",
		"which nodes is the new leader waiting for? A majority, including itself, must be enough, "
		"and messages can be lost");
}

void repl_promote(struct play *p, lane_set at, int64_t)
{
	demand_failover(p, send_failover(p, at));
}

/* The node is cut off when it gets the failover, and for a moment afterwards. */
static void promote_after_loss(struct play *p, lane_set at, int64_t)
{
	enum { LOSS_MS = 60 };
	scene_alone(p, at);
	const struct op *failover = send_failover(p, at);
	play_for(p, LOSS_MS);
	play_heal(p);
	repl_demand(p, failover, play_text(p, "the epoch is new, and this node was cut off for only %d ms", LOSS_MS),
		"the first messages of this failover were lost. Does the node resend them until a majority has answered?");
}

/* A node is promoted twice, and another leads in between. The first reply that it gets the second time is a delayed
 * one from the first time, whose log lacks that leader's writes. */
static void promote_twice(struct play *p, lane_set at, int64_t writes)
{
	enum { HOLD_MS = 60000, DELIVERY_MS = 30 };
	lane_set other = play_some(p, scene_all(p) & ~at, 1);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = other, .to = at, .mean_ns = HOLD_MS * NS_PER_MS });
	repl_promote(p, at, 0);
	play_for(p, DELIVERY_MS);
	scene_alone(p, at);
	repl_promote(p, other, 0);
	repl_write_at(p, other, writes);
	const struct op *second = send_failover(p, at);
	play_for(p, DELIVERY_MS);
	play_heal(p);
	demand_failover(p, second);
}

/* What the followers reply during one read is held until the leader has been replaced, and has received a second read.
 * Those replies say nothing about who leads during the second one. */
static void acknowledge_late(struct play *p, lane_set leader, int64_t key)
{
	enum { HOLD_MS = 60000, DELIVERY_MS = 30 };
	lane_set followers = scene_all(p) & ~leader, successor = play_some(p, followers, 1);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = followers, .to = leader,
		.mean_ns = HOLD_MS * NS_PER_MS });
	const struct op *first = repl_send_request(p, lane_first(leader), READ, key);
	play_for(p, DELIVERY_MS);
	scene_alone(p, leader);
	repl_promote(p, successor, 0);
	repl_demand_access(p, lane_first(successor), WRITE, key);
	const struct op *second = repl_send_request(p, lane_first(leader), READ, key);
	play_for(p, DELIVERY_MS);
	play_heal(p);
	play_wait(p, first);
	play_wait(p, second);
}

/* The followers acknowledge all that the leader sent before its pause. It is replaced, and gets a read before an
 * overdue timer can begin another round. */
static void pause_idle_leader(struct play *p, lane_set leader, int64_t key)
{
	enum { DELIVERY_MS = 30 };
	lane_set successor = play_some(p, scene_all(p) & ~leader, 1);
	kv_pause_between_rounds(p, lane_first(leader));
	scene_alone(p, leader);
	repl_promote(p, successor, 0);
	repl_demand_access(p, lane_first(successor), WRITE, key);
	const struct op *read = repl_send_request(p, lane_first(leader), READ, key);
	play_resume(p, lane_first(leader));
	play_for(p, DELIVERY_MS);
	play_heal(p);
	play_wait(p, read);
}

/* The successor's first fences are lost, so the leader can learn the new epoch from a rejected write, before it is
 * fenced. It completes the successor's majority, restarts, and then reaches only the node that knows of no failover. */
static void fence_after_rejection(struct play *p, lane_set leader, int64_t writes)
{
	enum { LOSS_MS = 30 };
	lane_set successor = play_some(p, scene_all(p) & ~leader, 1);
	scene_alone(p, scene_all(p));
	const struct op *failover = send_failover(p, successor);
	play_for(p, LOSS_MS);
	scene_alone(p, scene_all(p) & ~leader & ~successor);
	play_send_body(p, -1, lane_first(leader), slice_of(repl_request_body(p, WRITE, 0, SLICE_NONE)), ATTEMPT_MS);
	demand_failover(p, failover);
	scene_alone(p, scene_all(p));
	scene_restart(p, leader);
	scene_alone(p, successor);
	attempt(p, leader, writes);
	play_heal(p);
	repl_read_at(p, successor, 0);
}

/* The client of an isolated leader is still waiting when that node learns that it has been replaced. */
static void depose_during_write(struct play *p, lane_set leader, int64_t key)
{
	enum { PATIENCE_MS = 2000 };
	lane_set successor = play_some(p, scene_all(p) & ~leader, 1);
	scene_alone(p, leader);
	const struct op *write = play_send_body(p, -1, lane_first(leader),
		slice_of(repl_request_body(p, WRITE, key, SLICE_NONE)), PATIENCE_MS);
	repl_promote(p, successor, 0);
	play_fault(p, (struct fault){ .kind = FAULT_UNCUT, .from = successor, .to = leader });
	repl_demand_access(p, lane_first(successor), WRITE, key + 1);
	play_wait(p, write);
	play_heal(p);
}

static bool followers_have_sent(struct play *p, void *arg)
{
	const struct op *read = arg;
	return message_since(p, read->call_seq, EVENT_SEND, nullptr, scene_all(p) & ~lane_bit(read->node),
		lane_bit(read->node));
}

/* need_order would find this too, but cannot tell which of the two reads is at fault. */
static void need_no_dirty_read(struct play *p, const struct op *write, const struct op *read, const struct op *failover,
	const struct op *later)
{
	int64_t value = repl_value_in(p, write->request);
	if (repl_value_in(p, read->answer) == value && repl_value_in(p, later->answer) != value)
		FAIL_OPS(p, OPS(write, read, failover, later), .kind = FINDING_SAFETY,
			.rule = "linearizability: a read returns only committed writes",
			.expected = play_text(p, "no read returns %lld while only %s has that write", (long long)value,
				play_node_name(p, write->node)),
			.seen = play_text(p, "%s; after a failover, %s", repl_say_read(p, read), repl_say_read(p, later)),
			.hint = "does a read return the value at its own position in the log, or at the log's end?",
			.lesson_rule = RULE_SYNC_LINEARIZABILITY, .subject = subject_in_request(p, write, "key"),
			.claims = { CLAIM(write->call_seq, "got the write"), claim_wrong_result(p, read, "value"),
				CLAIM(failover->return_seq, "became the leader"), claim_result(p, later, "value") });
}

/* The acknowledgements of a read are held until the leader has a write that no other node gets. Only the failover shows
 * whether the read may return that write: a leader that stays in office commits its whole log eventually. */
static void write_during_read(struct play *p, lane_set leader, int64_t key)
{
	enum { HOLD_MS = 60000, SEND_MS = 1000, DELIVERY_MS = 30 };
	lane_set followers = scene_all(p) & ~leader, successor = play_some(p, followers, 1);
	struct fault hold = { .kind = FAULT_LATE, .from = followers, .to = leader, .mean_ns = HOLD_MS * NS_PER_MS };
	play_fault(p, hold);
	struct op *read = repl_send_request(p, lane_first(leader), READ, key);
	play_until(p, followers_have_sent, read, SEND_MS);
	play_for(p, DELIVERY_MS);
	play_cut_one_way(p, leader, followers);
	const struct op *write = play_send_body(p, -1, read->node, slice_of(repl_request_body(p, WRITE, key, SLICE_NONE)),
		ATTEMPT_MS);
	play_for(p, DELIVERY_MS);
	hold.mean_ns = 0;
	play_fault(p, hold);
	play_for(p, ATTEMPT_MS);
	bool has_answered = play_sometimes(p, read->status == OP_OK,
		"a leader answers a read while a later write is uncommitted");
	const struct op *failover = send_failover(p, successor);
	demand_failover(p, failover);
	const struct op *later = repl_demand_access(p, failover->node, READ, key);
	if (has_answered && write->status != OP_OK && !play_is_partial(p))
		need_no_dirty_read(p, write, read, failover, later);
	play_heal(p);
	play_wait(p, read);
}

/* Long before `tear`, so that two saves of one file can be separated there. */
static void watch_saves(struct play *p, lane_set nodes, int64_t)
{
	play_watch_saves(p, nodes);
}

/* The leader has just been promoted, and only `at` can hear it. That follower crashes while it saves the new log. */
static void crash_while_saving(struct play *p, lane_set at, int64_t)
{
	if (play_supports(p, EXACT_TIME, "a crash between two saves"))
		crash_between_saves(p, lane_first(at), 1);
}

static const struct op *begin_write(struct play *p, int64_t round)
{
	return play_send_body(p, -1, 0, slice_of(repl_request_body(p, WRITE, round % KEYS, SLICE_NONE)), ATTEMPT_MS);
}

static void verify_leader(struct play *p, int64_t round)
{
	repl_read_at(p, lane_bit(0), round);
}

static void write_again(struct play *p, int64_t round)
{
	repl_demand_access(p, 0, WRITE, round % KEYS);
}

void repl_crash_in_first_write(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .begin = begin_write, .verify = verify_leader, .write = write_again });
	repl_check_safety(p);
}

static void need_refusals(struct play *p, lane_set at, int64_t)
{
	for (; at; at &= at - 1)
		for (enum request type = WRITE; type <= READ; type++) {
			const struct op *op = repl_send_request(p, lane_first(at), type, 0);
			play_wait(p, op);
			need_refused_by_follower(p, op);
		}
}

/* An operator's request that was overtaken by the latest one. `more` has its other fields. */
void repl_need_old_epoch_rejected(struct play *p, int node, const char *more)
{
	const char *body = play_text(p, "{\"type\":\"failover\",\"epoch\":%lld%s}",
		(long long)repl_store(p)->epoch - 1, more);
	const struct op *op = play_send_body(p, -1, node, slice_of(body), ATTEMPT_MS);
	play_wait(p, op);
	if (op->status == OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "fencing: an old epoch never replaces a newer one", .kind = FINDING_SAFETY,
			.expected = play_text(p, "an error or no reply, because the failover to epoch %lld has succeeded",
				(long long)repl_store(p)->epoch),
			.seen = play_text(p, "%s, with epoch %lld", say_acknowledged(p, op), (long long)repl_store(p)->epoch - 1),
			.hint = "how did the others answer this node's old epoch, and which answers did it count? Does every node "
				"compare a request's epoch with the highest that it has seen" IF_CRASH(", and keep that on disk")
				"? Does this node count a rejection toward its majority?",
			.lesson_rule = RULE_OLD_EPOCHS, .subject = subject_in_request(p, op, "epoch"),
			.claims = { CLAIM_WRONG(op->return_seq, "accepted this old epoch") });
}

static void promote_late(struct play *p, lane_set at, int64_t)
{
	repl_need_old_epoch_rejected(p, lane_first(at), "");
}

/* Leaves each node only the links to its successor and to the nodes before it. */
static void cut_shortcuts(struct play *p, lane_set, int64_t)
{
	for (int node = 0; node + 2 < play_nodes(p); node++)
		play_cut_one_way(p, lane_bit(node), scene_all(p) & ~(lane_bit(node + 2) - 1));
}

/* For each of these nodes in turn, what it sends up the chain is lost for a moment. No other request follows the write,
 * so no later acknowledgement covers it. */
static void lose_acknowledgements(struct play *p, lane_set from, int64_t key)
{
	enum { LOSS_MS = 60 };
	for (; from; from &= from - 1) {
		lane_set node = lane_bit(lane_first(from));
		play_cut_one_way(p, node, node - 1);
		const struct op *write = repl_send_request(p, 0, WRITE, key);
		play_for(p, LOSS_MS);
		play_heal(p);
		repl_demand(p, write, play_text(p, "every node is up, and the messages from %s towards the head were lost for "
			"only %d ms", say_nodes(p, node), LOSS_MS), "no other write followed this one. Is an entry resent until it "
			"is acknowledged, and does a node acknowledge again when it receives an entry that is already committed?");
	}
}

static const struct scene_word words[] = {
	{ .name = "write", .act = repl_write_at }, { .name = "read", .act = repl_read_at },
	{ .name = "attempt", .act = attempt },
	{ .name = "converge", .act = repl_need_convergence }, { .name = "promote", .act = repl_promote },
	{ .name = "overtaken", .act = promote_late }, { .name = "shortcuts", .act = cut_shortcuts },
	{ .name = "unchanged", .act = need_unchanged }, { .name = "twice", .act = promote_twice },
	{ .name = "refuse", .act = need_refusals }, { .name = "tear", .act = crash_while_saving },
	{ .name = "await", .act = attempt_patiently }, { .name = "backlog", .act = repl_catch_up },
	{ .name = "far-behind", .act = repl_promote_far_behind }, { .name = "burst", .act = repl_burst },
	{ .name = "repeat", .act = repl_repeat_write }, { .name = "late-acks", .act = acknowledge_late },
	{ .name = "long-outage", .act = repl_miss_one_write }, { .name = "lose-acks", .act = lose_acknowledgements },
	{ .name = "watch-saves", .act = watch_saves }, { .name = "lose-fence", .act = promote_after_loss },
	{ .name = "fence-late", .act = fence_after_rejection }, { .name = "pause-idle", .act = pause_idle_leader },
	{ .name = "depose", .act = depose_during_write }, { .name = "write-during-read", .act = write_during_read }, { 0 },
};

void repl_play_script(struct play *p)
{
	play_phases(p, words);
	repl_check_safety(p);
}

/* --- after random faults in mode sync --- */

/* The leader of the highest epoch must still serve, without a further failover. Then any node takes over, and crashes
 * together with as many others as the next leader can do without. */
void repl_fail_over_twice(struct play *p)
{
	struct store *s = repl_store(p);
	if (s->epoch == 1 || s->epoch == s->leader_epoch)
		repl_read_at(p, lane_bit(s->leader), 0);
	lane_set leader = play_some(p, scene_all(p), 1);
	const struct op *last = play_send(p, lane_first(leader), "%s", play_test(p)->part->last);
	s->epoch = json_get_int(play_json(p, last->request), "epoch", 0);
	demand_failover(p, last);
	repl_read_at(p, leader, 0);
	repl_write_at(p, leader, 1);
	scene_kill(p, leader | play_some(p, scene_all(p) & ~leader, (play_nodes(p) - 1) / 2 - 1));
	leader = play_some(p, scene_here(p), 1);
	repl_promote(p, leader, 0);
	repl_read_at(p, leader, 0);
}

/* With fewer nodes, whatever a follower has acknowledged is committed, or the others are no majority. */
bool repl_has_five_nodes(struct play *p)
{
	return play_nodes(p) == 5;
}

/* One follower acknowledges writes that the next leader discards. The first leader returns with a shorter log, and its
 * next write reaches only one other follower. */
void repl_lead_again(struct play *p)
{
	scene_play(p, "start all; a = 1 of all; b = 1 of all-a; c = 1 of all-ab; promote a; write a 1; for 300; "
		"star a b; attempt a 12; alone a b; promote c; write c 1; alone b; promote a; write a 1; "
		"star a c; attempt a 1; heal; read a", words);
}

/* shard_kv_steps.c - the words of shard-kv's scripts, beside those of kv_steps.c.
 *
 *   g0, g1, g2        the nodes of a group;   lead0, lead1, lead2: its leader
 *   join N, leave N   a change;   move N: shard 0, which has the key of `write` and `read`, goes to group N
 *   shuffle MS        random changes beside the steps that follow
 *   fill              writes every key;   settle: reads one key of each shard at its owner
 *   probe SET         sends each node a read and a write of key 0, and accepts any outcome
 *   census            sends each node a read of each shard, likewise
 *   drain             waits for unanswered probes to time out. A workload needs this first, as it takes their clients
 *
 * The other words are whole scenarios, and are described where they are defined. */
#include "shard_kv.h"

#include "calls.h"
#include "kv_retries.h"
#include "kv_bulk.h"
#include "kv_compaction.h"
#include "kv_leader_faults.h"
#include "kv_shortcuts.h"
#include "parts/boundary_crashes.h"
#include "redelivery.h"
#include "situation.h"
#include "storm_clock.h"
#include "swarm.h"
#include "validation.h"
#include "wording.h"

enum {
	LEADER_MS = 2000,  /* the wait for a group to report a leader */
	PROBE_MS = 300,    /* the wait for replies that are not required */
	NOTICE_MS = 500,   /* usually enough for a group to learn a configuration and act on it */
	LATE_MS = 1300,
	OUTAGE_MS = 35000,
	PROBES_MAX = 24    /* at least the number of nodes */
};

/* --- sets of nodes --- */

static bool has_leader(struct play *p, void *raft)
{
	return raft_leader(raft, p) >= 0;
}

/* Reports are optional. Without them, this is the last node of the group that answered, or else a random one. */
static lane_set leader_of(struct play *p, int group)
{
	struct raft *raft = shard_world(p)->raft[group];
	int guess = play_one(p, group_nodes(group));
	const struct op *answered = kv_of(p)->answered;
	if (raft->node[guess].state_seq || !play_is_up(p, guess))
		play_until(p, has_leader, raft, LEADER_MS);
	if (group == 0)
		guess = shard_world(p)->admin_node;
	else if (answered && group_of(answered->node) == group)
		guess = answered->node;
	return lane_bit(has_leader(p, raft) ? raft_leader(raft, p) : guess);
}

static lane_set group_0(struct play *p) { return (void)p, group_nodes(0); }
static lane_set group_1(struct play *p) { return (void)p, group_nodes(1); }
static lane_set group_2(struct play *p) { return (void)p, group_nodes(2); }
static lane_set leader_0(struct play *p) { return leader_of(p, 0); }
static lane_set leader_1(struct play *p) { return leader_of(p, 1); }
static lane_set leader_2(struct play *p) { return leader_of(p, 2); }

/* --- the controller --- */

static void join(struct play *p, lane_set set, int64_t n) { (void)set, admin_change(p, ADMIN_JOIN, (int)n, 0); }
static void leave(struct play *p, lane_set set, int64_t n) { (void)set, admin_change(p, ADMIN_LEAVE, (int)n, 0); }
static void audit(struct play *p, lane_set set, int64_t n) { (void)set, (void)n, admin_audit(p, true); }
static void shuffle(struct play *p, lane_set set, int64_t ms) { (void)set, admin_shuffle(p, 1, 4, ms, KV_KEYS); }
static void race(struct play *p, lane_set set, int64_t ms) { (void)set, admin_shuffle(p, 3, 0, ms, SHARD_COUNT); }

static void move_shard(struct play *p, int shard, int group)
{
	play_note(p, "the operator moves shard %d to group %d", shard, group);
	admin_change(p, ADMIN_MOVE, group, shard);
}

static void move(struct play *p, lane_set set, int64_t n) { (void)set, move_shard(p, 0, (int)n); }

static void first_queries(struct play *p, lane_set, int64_t)
{
	admin_query(p, LATEST);
	admin_query(p, 0);
	admin_query(p, 1);
	admin_query(p, -2);
}

/* Each kind of invalid change, while only group 1 has joined. */
static void invalid_changes(struct play *p, lane_set, int64_t)
{
	const struct { enum admin_kind kind; int group, shard; } changes[] = {
		{ ADMIN_JOIN, 1, 0 }, { ADMIN_JOIN, 0, 0 }, { ADMIN_JOIN, shard_world(p)->groups, 0 }, { ADMIN_LEAVE, 1, 0 },
		{ ADMIN_LEAVE, 2, 0 }, { ADMIN_MOVE, 2, 0 }, { ADMIN_MOVE, 1, SHARD_COUNT }, { ADMIN_MOVE, 1, -1 },
	};
	for (size_t i = 0; i < ARRAY_LEN(changes); i++)
		admin_change(p, changes[i].kind, changes[i].group, changes[i].shard);
}

/* Joins and leaves in turn with moves, so that rebalancing also starts from uneven assignments. */
static void random_changes(struct play *p, lane_set, int64_t n)
{
	const struct shard_world *w = shard_world(p);
	while (n-- > 0) {
		int group = (int)rng_between(play_rng(p), 1, w->groups - 1);
		admin_change(p, w->config[w->latest].groups >> group & 1 ? ADMIN_LEAVE : ADMIN_JOIN, group, 0);
		group = owner_now(w, (int)rng_below(play_rng(p), SHARD_COUNT));
		admin_change(p, ADMIN_MOVE, group, (int)rng_below(play_rng(p), SHARD_COUNT));
	}
}

/* A change is retried at the next leader. */
static void retry_change(struct play *p, lane_set, int64_t)
{
	const struct admin_op *o = admin_change(p, ADMIN_MOVE, owner_now(shard_world(p), 1), 0);
	lane_set leader = leader_of(p, 0);
	scene_kill(p, leader);
	admin_repeat(p, o);
	admin_audit(p, true);
	scene_start(p, leader);
}

/* A refusal and a success are retried after they have gone into a snapshot. The refused change would succeed by
 * then. */
static void retry_after_restart(struct play *p, lane_set, int64_t)
{
	const struct shard_world *w = shard_world(p);
	int group = owner_now(w, 0);
	for (int other = 1; other < w->groups; other++)
		admin_change(p, ADMIN_JOIN, other, 0);
	const struct admin_op *refused = admin_change_by(p, 1, ADMIN_JOIN, group, 0);
	const struct admin_op *done = admin_change_by(p, 2, ADMIN_LEAVE, group, 0);
	admin_repeat(p, refused);
	for (int i = 0; i < 12; i++)
		admin_change(p, ADMIN_MOVE, owner_now(w, 1), i % SHARD_COUNT);
	scene_restart(p, group_nodes(0));
	admin_repeat(p, refused);
	admin_repeat(p, done);
	admin_change(p, ADMIN_JOIN, group, 0);
}

/* A follower with some configurations misses enough changes to need a snapshot. Leaders crash until it leads. */
static void lead_after_snapshot(struct play *p, lane_set, int64_t)
{
	lane_set behind = lane_bit(play_one(p, group_nodes(0) & ~leader_of(p, 0)));
	scene_kill(p, behind);
	const struct admin_op *done = admin_change_by(p, 3, ADMIN_MOVE, owner_now(shard_world(p), 1), 0);
	for (int i = 0; i < 8; i++)
		admin_change(p, ADMIN_MOVE, owner_now(shard_world(p), 1), i);
	scene_start(p, behind);
	play_for(p, NOTICE_MS);
	lane_set leader;
	for (int i = 0; i < 6 && (leader = leader_of(p, 0)) != behind; i++) {
		scene_kill(p, leader);
		admin_query(p, LATEST);
		scene_start(p, leader);
		play_for(p, PROBE_MS);
	}
	admin_repeat(p, done);
	admin_audit(p, true);
}

/* A follower knows an operator's session, and gets its next change in a snapshot. Then only it can win an election. */
static void retry_known_session(struct play *p, lane_set, int64_t)
{
	enum { OPERATOR = 3, MISSED = 12 };
	int group = owner_now(shard_world(p), 1);
	admin_change_by(p, OPERATOR, ADMIN_MOVE, group, 0);
	play_for(p, PROBE_MS);
	lane_set leader = leader_of(p, 0), behind = play_some(p, group_nodes(0) & ~leader, 1);
	scene_alone(p, behind);
	const struct admin_op *done = admin_change_by(p, OPERATOR, ADMIN_MOVE, group, 0);
	for (int i = 0; i < MISSED; i++)
		admin_change(p, ADMIN_MOVE, group, 0);
	scene_alone(p, group_nodes(0) & ~leader & ~behind);
	admin_change(p, ADMIN_MOVE, group, 0);
	scene_alone(p, leader);
	admin_repeat(p, done);
	play_heal(p);
}

/* The isolated leader gets a query after the others have created a newer configuration. If it is paused until
 * then, its last round has been acknowledged, and no timer has begun another one or made it step down. */
static void stale_query(struct play *p, lane_set, int64_t is_paused)
{
	lane_set leader = leader_of(p, 0);
	if (is_paused)
		kv_pause_between_rounds(p, lane_first(leader));
	scene_alone(p, leader);
	shard_world(p)->admin_node = play_one(p, group_nodes(0) & ~leader);
	move_shard(p, 0, owner_now(shard_world(p), 1));
	struct admin_op *o = arena_zero(play_arena(p), sizeof *o);
	*o = (struct admin_op){ .kind = ADMIN_QUERY, .asked = LATEST, .body = SLICE("{\"type\":\"query\"}") };
	o->first = o->reply = play_send_body(p, -1, lane_first(leader), o->body, PROBE_MS);
	if (is_paused)
		play_resume(p, lane_first(leader));
	play_wait(p, o->reply);
	if (o->reply->status == OP_OK)
		configs_take(p, o);
	configs_judge(p, false);
	play_heal(p);
}

static bool has_successor(struct play *p, void *former)
{
	int leader = raft_leader(shard_world(p)->raft[0], p);
	return leader >= 0 && leader != *(const int *)former;
}

/* The isolated leader is the first to get a request that is valid only after a change that it has missed. */
static void ask_after_missed_change(struct play *p, struct admin_op missed, struct admin_op request)
{
	int former = lane_first(leader_of(p, 0)), other = (former + 1) % GROUP_SIZE;
	scene_alone(p, lane_bit(former));
	if (play_until(p, has_successor, &former, NOTICE_MS))
		other = raft_leader(shard_world(p)->raft[0], p);
	request.asked = admin_ask_at(p, other, missed)->number;
	admin_ask_at(p, former, request);
	play_heal(p);
	play_for(p, PROBE_MS);
	admin_audit(p, false);
}

/* Groups 1 and 2 must have joined. */
static void stale_refusals(struct play *p, lane_set, int64_t)
{
	const struct admin_op leaves = { .kind = ADMIN_LEAVE, .group = 2 }, joins = { .kind = ADMIN_JOIN, .group = 2 };
	ask_after_missed_change(p, leaves, (struct admin_op){ .kind = ADMIN_QUERY });
	ask_after_missed_change(p, joins, (struct admin_op){ .kind = ADMIN_MOVE, .group = 2 });
	ask_after_missed_change(p, leaves, joins);
}

/* --- clients --- */

static struct kv_client *new_client(struct play *p)
{
	return kv_client_new(p, kv_of(p), scene_here(p) & ~group_nodes(0));
}

static void settle(struct play *p, lane_set set, int64_t n) { (void)set, (void)n, need_handoffs(p, SHARD_COUNT); }

static void fill(struct play *p, lane_set, int64_t)
{
	struct kv_client *c = new_client(p);
	for (int key = 0; key < KV_KEYS_MAX; key++)
		kv_need(p, c, kv_write(p, c, key));
}

/* The key is in a shard that has a session. `fill` overwrites it before any client of kv.h reads it. */
static void plain_requests(struct play *p, lane_set, int64_t)
{
	struct kv_client *c = new_client(p);
	kv_try_plain_requests(p, kv_need(p, c, kv_write(p, c, 0))->answered->node, SHARD_COUNT);
}

static void ask_deposed(struct play *p, lane_set leader, int64_t)
{
	kv_ask_deposed_leader(p, group_nodes(1), lane_first(leader));
}

static void pause_leader(struct play *p, lane_set leader, int64_t)
{
	kv_pause_leader(p, group_nodes(group_of(lane_first(leader))), lane_first(leader));
}

static void pause_after_round(struct play *p, lane_set leader, int64_t during_read)
{
	kv_pause_after_round(p, group_nodes(group_of(lane_first(leader))), lane_first(leader), during_read);
}

/* Each fault of parts/pivot.h, in the group that serves shard 0. */
static void pivot(struct play *p, lane_set, int64_t)
{
	int group = owner_now(shard_world(p), 0);
	for (int fault = 0; fault < PIVOT_FAULTS; fault++) {
		play_for(p, NOTICE_MS);
		kv_pivot(p, group_nodes(group), lane_first(leader_of(p, group)), (enum pivot_fault)fault);
	}
}

static void retry_unchanged(struct play *p, lane_set group, int64_t n) { (void)n, kv_retry_unchanged(p, group); }

struct probes {
	struct kv_client *client[PROBES_MAX];
	struct kv_op *op[PROBES_MAX];
	size_t n;
};

static bool probes_have_ended(struct play *, void *arg)
{
	const struct probes *all = arg;
	for (size_t i = 0; i < all->n; i++)
		if (all->op[i]->tries[0]->status == OP_PENDING)
			return false;
	return true;
}

/* There are no retries. The results are judged with all others at the end. */
static void end_probes(struct play *p, struct probes *all)
{
	play_until(p, probes_have_ended, all, PROBE_MS);
	for (size_t i = 0; i < all->n; i++) {
		if (all->op[i]->tries[0]->status != OP_PENDING)
			kv_take(p, all->op[i]);
		kv_let_go(all->client[i], all->op[i]);
	}
}

static void probe_key(struct play *p, lane_set nodes, int key, bool writes)
{
	struct probes all = { .n = 0 };
	for (; nodes; nodes &= nodes - 1, all.n++) {
		struct kv_client *c = all.client[all.n] = kv_client_new(p, kv_of(p), lane_bit(lane_first(nodes)));
		all.op[all.n] = writes ? kv_write(p, c, key) : kv_read(p, c, key);
		kv_try(p, all.op[all.n], lane_first(nodes));
	}
	end_probes(p, &all);
}

static void drain(struct play *p, lane_set, int64_t)
{
	const struct kv *kv = kv_of(p);
	for (size_t i = 0; i < kv->n; i++)
		play_wait(p, kv->ops[i]->tries[kv->ops[i]->tries_n - 1]);
}

static void probe(struct play *p, lane_set set, int64_t)
{
	probe_key(p, set, 0, false);
	probe_key(p, set, 0, true);
}

static void census(struct play *p, lane_set, int64_t)
{
	for (int shard = 0; shard < SHARD_COUNT; shard++)
		probe_key(p, scene_here(p), shard, false);
}

/* Group 1 must serve the shards that the last change left with it. */
static void unaffected(struct play *p, lane_set, int64_t)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), group_nodes(1));
	for (int shard = 0; shard < SHARD_COUNT; shard++)
		if (owner_now(shard_world(p), shard) == 1 && shard != 0)
			kv_need(p, c, kv_write(p, c, shard));
}

static void garbage(struct play *p, lane_set, int64_t)
{
	static const char *const between_nodes[] = {
		"{\"type\":\"request_vote\"}", "{\"type\":\"append_entries\",\"term\":null}", "{\"type\":\"get_config\"}",
		"{\"type\":\"config\"}", "{\"type\":\"install_shard\",\"shard\":99}", "{\"type\":\"install_shard_ok\"}",
	};
	for (size_t i = 0; i < ARRAY_LEN(between_nodes); i++)
		for (int node = 0; node < play_nodes(p); node++)
			play_throw(p, node, slice_of(between_nodes[i]));
	scene_garbage(p);
	for (int node = GROUP_SIZE; node < play_nodes(p); node++)
		play_throw(p, node, SLICE("{\"type\":\"join\",\"group\":1}"));
}

/* A data node may be silent or leave the outcome unknown instead of returning error 11, but it checks the fields
 * first. */
static void misdirected(struct play *p, lane_set, int64_t)
{
	static const char *const for_controller[] = { "{\"type\":\"query\"}", "{\"type\":\"join\",\"group\":2}",
		"{\"type\":\"leave\",\"group\":1}", "{\"type\":\"move\",\"shard\":0,\"group\":1}" };
	static const char *const mistyped[] = { "{\"type\":\"read\",\"key\":\"1\"}", "{\"type\":\"write\",\"key\":1}",
		"{\"type\":\"cas\",\"key\":1,\"from\":1}",
		/* The final reads show whether these have created their key. */
		"{\"type\":\"write\",\"key\":15}",
		"{\"type\":\"write\",\"key\":15,\"value\":7,\"session\":\"g1\",\"seq\":\"one\"}", NULL };
	for (int node = GROUP_SIZE; node < play_nodes(p); node++) {
		for (size_t i = 0; i < ARRAY_LEN(for_controller); i++) {
			const struct op *op = play_send_body(p, -1, node, slice_of(for_controller[i]), KV_TRY_MS);
			play_wait(p, op);
			if (op->status == OP_OK || (op->status == OP_FAILED && op->code != ERROR_UNAVAILABLE))
				FAIL_OPS(p, OPS(op), .rule = "correct replies: only the controller configures", .kind = FINDING_SAFETY,
					.seen = say_answer(p, op),
					.expected = play_text(p, "error 11 from a data node for %s", for_controller[i]),
					.hint = "does the node check that a request is for its own kind of group, "
						"before it logs or answers it?",
					.lesson_rule = RULE_ONLY_THE_CONTROLLER);
		}
		need_rejected(p, node, mistyped);
	}
	need_validation_everywhere(p);
}

/* --- retries after a move --- */

/* Sends a completed operation again, to the present owner. It keeps its first result, so that kv_judge finds any
 * second effect. */
static void retry(struct play *p, struct kv_op *o)
{
	static const struct wording differs = { "exactly-once semantics: an operation takes effect once",
		SOURCE_GUIDE ", part 3", "a retry of {x} (session s{0}, seq {1}) gets the original reply, {y}",
		"{b} of group {2} executed it. After the move, {d} of group {3} replied {z}",
		"does the session table move with the shard, with its stored replies, including errors?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_SESSIONS_FOLLOW };
	const struct kv_op done = *o;
	o->status = OP_PENDING;
	o->nodes = group_nodes(owner_now(shard_world(p), shard_of(o->key)));
	o->give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
	play_note(p, "a client retries %s, with the same session and seq", kv_name(p, o));
	kv_try(p, o, lane_first(o->nodes));
	const struct op *first = done.answered, *again = kv_need(p, new_client(p), o)->answered;
	if (o->result != done.result)
		FAIL_AS(p, &differs, .at = { first->call_seq, first->return_seq, again->call_seq, again->return_seq },
			.n = { o->session, o->seq, group_of(first->node), group_of(again->node) },
			.text = { kv_name(p, o), play_quote(p, first->answer), play_quote(p, again->answer) },
			.subject = kv_subject(p, first), .claims = { kv_claim(p, first), kv_wrong_claim(p, again) });
	o->answered = first;
}

static struct kv_op *complete(struct play *p, struct kv_client *c, struct kv_op *o)
{
	kv_need(p, c, o);
	return o;
}

/* Shard 0 goes back and forth. Before each move, four sessions complete an operation that would have another effect
 * if it ran again. The last of them has also used a shard of the new owner, which an older record must not undo. */
static void retry_after_moves(struct play *p, lane_set, int64_t rounds)
{
	const struct shard_world *w = shard_world(p);
	struct kv_client *a = new_client(p), *b = new_client(p), *c = new_client(p), *d = new_client(p), *e = new_client(p);
	while (rounds-- > 0) {
		int to = 3 - owner_now(w, 0), there = 1;
		while (there < SHARD_COUNT - 1 && owner_now(w, there) != to)
			there++;
		kv_need(p, d, kv_write(p, d, 0));
		struct kv_op *elsewhere = complete(p, d, kv_write(p, d, there)), *write = complete(p, a, kv_write(p, a, 0));
		struct kv_op *cas = complete(p, b, kv_cas(p, b, 0, write->value));
		kv_need(p, e, kv_write(p, e, there));
		struct kv_op *last = kv_write(p, e, 0), *refused = complete(p, c, kv_cas(p, c, 0, last->value));
		kv_need(p, e, last);
		move_shard(p, 0, to);
		need_handoffs(p, 1);
		retry(p, cas);
		retry(p, refused);
		retry(p, write);
		retry(p, elsewhere);
		kv_need(p, e, kv_read(p, e, 0));
		kv_need(p, e, kv_read(p, e, there));
	}
}

/* A shard without keys moves, and its session table has a refusal that would be a success by now. */
static void retry_in_empty_shard(struct play *p, lane_set, int64_t shard)
{
	struct kv_client *a = new_client(p), *b = new_client(p);
	struct kv_op *write = kv_write(p, a, shard), *refused = complete(p, b, kv_cas(p, b, shard, write->value));
	move_shard(p, (int)shard, 3 - owner_now(shard_world(p), (int)shard));
	write->give_up_ns = play_now(p) + 2 * KV_GIVE_UP_MS * NS_PER_MS;
	kv_need(p, a, write);
	retry(p, refused);
}

/* A counter in shard 0 is set to 0, and each session raises it by one. */
static const char *reset_body(struct play *p, size_t i)
{
	return play_text(p, "{\"type\":\"write\",\"key\":%d,\"value\":0,\"session\":\"r%zu\",\"seq\":1}", SHARD_COUNT, i);
}

static const char *count_body(struct play *p, size_t i)
{
	return play_text(p, "{\"type\":\"cas\",\"key\":%d,\"from\":%zu,\"to\":%zu,\"session\":\"m%zu\",\"seq\":1}",
		SHARD_COUNT, i, i + 1, i);
}

/* So many sessions use shard 0 once, and all of them retry after it has moved. */
static void retry_many_sessions(struct play *p, lane_set, int64_t sessions)
{
	int from = owner_now(shard_world(p), 0);
	struct kv_client *c = new_client(p);
	struct kv_bulk bulk = { .nodes = group_nodes(from), .n = 1, .body = reset_body,
		.rule = "correct replies: results match the stored data",
		.expected = "since the previous session stored that value",
		.hint = "was the previous request executed, or taken for a retry of another session?" };
	kv_bulk_need(p, &bulk);
	bulk.n = (size_t)sessions;
	bulk.body = count_body;
	kv_bulk_need(p, &bulk);
	kv_need(p, c, kv_write(p, c, SHARD_COUNT));
	move_shard(p, 0, 3 - from);
	need_handoffs(p, 1);
	bulk.nodes = group_nodes(3 - from);
	bulk.concurrent = true;
	bulk.rule = "exactly-once semantics: an operation takes effect once";
	bulk.property = "sessions follow";
	bulk.expected = "as before the move";
	bulk.hint = play_text(p,
		"the shard had over %lld sessions when it moved. Are all of them kept, sent and installed?",
		(long long)sessions);
	kv_bulk_need(p, &bulk);
}

/* --- faults during a handoff. Unless they say otherwise, shard 0 begins in group 1 --- */

static void write_at_owner(struct play *p)
{
	struct kv_client *c = new_client(p);
	need_handoffs(p, 1);
	kv_need(p, c, kv_write(p, c, 0));
}

static void hand_over(struct play *p, int group)
{
	move_shard(p, 0, group);
	write_at_owner(p);
}

/* Both keys are in shard 0. */
static void move_edge_values(struct play *p, lane_set, int64_t group)
{
	static const int64_t values[] = { 0, INT64_C(-5000000000) };
	struct kv_client *c = new_client(p);
	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		struct kv_op *write = kv_write(p, c, (int64_t)i * SHARD_COUNT);
		write->value = values[i];
		kv_need(p, c, write);
	}
	move_shard(p, 0, (int)group);
	need_handoffs(p, 1);
	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		kv_need(p, c, kv_read(p, c, (int64_t)i * SHARD_COUNT));
}

/* Shard 0 returns to group 1, which learns of the move but cannot send to group 2. */
static void lose_acks(struct play *p, lane_set, int64_t)
{
	play_cut_one_way(p, group_nodes(1), group_nodes(2));
	move_shard(p, 0, 1);
	play_for(p, NOTICE_MS);
}

/* These nodes receive nothing from group n. */
static void ignore_group(struct play *p, lane_set set, int64_t n) { play_cut_one_way(p, group_nodes((int)n), set); }

static void slow_groups(struct play *p, lane_set, int64_t ms)
{
	for (int group = 1; group < shard_world(p)->groups; group++)
		play_latency(p, group_nodes(group), group_nodes(group), ms, 0, DIST_CONSTANT);
}

/* Group 1 commits slowly, so requests enter its log behind the configuration that gives their shard away. They are a
 * chain of compare-and-sets: among concurrent writes, a lost one would look as if it had been overwritten. */
static void overtaken_requests(struct play *p, lane_set, int64_t)
{
	enum { LINK_MS = 70, EVERY_MS = 15 };
	struct kv_client *c = new_client(p);
	struct probes all = { .n = 0 };
	int64_t value = kv_need(p, c, kv_write(p, c, 0))->value;
	lane_set leader = leader_of(p, 1);
	play_latency(p, group_nodes(1), group_nodes(1), LINK_MS, 0, DIST_CONSTANT);
	move_shard(p, 0, 2);
	for (; all.n < PROBES_MAX; all.n++) {
		all.client[all.n] = kv_client_new(p, kv_of(p), leader);
		struct kv_op *o = all.op[all.n] = kv_cas(p, all.client[all.n], 0, value);
		kv_try(p, o, lane_first(leader));
		value = o->value;
		play_for(p, EVERY_MS);
	}
	end_probes(p, &all);
	play_heal(p);
	need_handoffs(p, 1);
}

static bool has_turned(struct play *p, void *turns)
{
	return shard_world(p)->turns >= *(const int *)turns;
}

/* Waits until messages between the data groups have been delivered in so many alternating directions. */
static void await_turns(struct play *p, int turns)
{
	shard_world(p)->turns = shard_world(p)->last_sender = 0;
	play_sometimes(p, play_until(p, has_turned, &turns, NOTICE_MS),
		play_text(p, "a crash follows step %d of the exchange between two groups", turns));
}

/* Moves shard 0 to group 2, and writes to it there. What `from` tells the other group early in the move is delayed.
 * Returns the time by which all of it has arrived. */
static int64_t move_with_delay(struct play *p, int from)
{
	play_latency(p, group_nodes(from), group_nodes(3 - from), LATE_MS, 0, DIST_CONSTANT);
	move_shard(p, 0, 2);
	play_for(p, NOTICE_MS);
	play_heal(p);
	int64_t arrived_ns = play_now(p) + LATE_MS * NS_PER_MS;
	write_at_owner(p);
	return arrived_ns;
}

static int64_t round_trip_with_delay(struct play *p, int from)
{
	int64_t arrived_ns = move_with_delay(p, from);
	hand_over(p, 1);
	return arrived_ns;
}

static void wait_until(struct play *p, int64_t t_ns)
{
	play_for(p, t_ns > play_now(p) ? (t_ns - play_now(p)) / NS_PER_MS : 0);
}

/* The first copies of a transfer arrive when group 2 has installed a later one, in the same configuration. */
static void repeated_transfer(struct play *p, lane_set, int64_t)
{
	wait_until(p, move_with_delay(p, 1));
	need_handoffs(p, 1);
}

/* An old transfer arrives while group 2 waits for the same shard again. Group 1 has not heard of that move yet. */
static void late_transfer(struct play *p, lane_set, int64_t)
{
	int64_t arrived_ns = round_trip_with_delay(p, 1);
	play_cut_one_way(p, group_nodes(0), group_nodes(1));
	move_shard(p, 0, 2);
	wait_until(p, arrived_ns);
	probe_key(p, group_nodes(2), 0, false);
	play_heal(p);
	write_at_owner(p);
}

/* An old acknowledgement arrives while group 1 is sending the same shard again, and cannot reach group 2. */
static void late_ack(struct play *p, lane_set, int64_t)
{
	int64_t arrived_ns = round_trip_with_delay(p, 2);
	play_cut_one_way(p, group_nodes(1), group_nodes(2));
	move_shard(p, 0, 2);
	wait_until(p, arrived_ns);
	play_heal(p);
	write_at_owner(p);
}

/* Group 1 restarts while it awaits shard 0 from group 2. Its new leader gets requests before it has applied its log
 * again, so its state still says that it serves the shard. */
static void restart_awaiting(struct play *p, lane_set, int64_t)
{
	enum { LINK_MS = 20 };
	play_cut_one_way(p, group_nodes(2), group_nodes(1));
	move_shard(p, 0, 1);
	play_for(p, NOTICE_MS);
	for (int writes = 0; writes < 2; writes++) {
		scene_kill(p, group_nodes(1));
		play_latency(p, group_nodes(1), group_nodes(1), LINK_MS, 0, DIST_CONSTANT);
		scene_start(p, group_nodes(1));
		play_until(p, has_leader, shard_world(p)->raft[1], LEADER_MS);
		probe_key(p, group_nodes(1), 0, writes);
	}
	play_heal(p);
	write_at_owner(p);
}

/* A handoff is stuck for longer than the usual timeouts and retry limits. Neither group may settle it alone. */
static void stall_handoff(struct play *p, lane_set, int64_t)
{
	write_at_owner(p);
	play_cut_one_way(p, group_nodes(1), group_nodes(2));
	play_cut_one_way(p, group_nodes(2), group_nodes(1));
	move_shard(p, 0, 2);
	play_note(p, "the two groups stay partitioned for 35 s");
	play_for(p, OUTAGE_MS);
	probe(p, group_nodes(2), 0);
	probe(p, group_nodes(1), 0);
	unaffected(p, 0, 0);
}

static void write_other_shards(struct play *p, int rounds)
{
	struct kv_client *c = new_client(p);
	while (rounds-- > 0)
		for (int key = 1; key < SHARD_COUNT; key++)
			kv_need(p, c, kv_write(p, c, key));
}

static void write_others(struct play *p, lane_set set, int64_t n) { (void)set, write_other_shards(p, (int)n); }

/* Group 1 owns all shards. A follower installs a snapshot that is followed by requests without a session, and leaders
 * crash until it leads. */
static void serve_after_snapshot(struct play *p, lane_set, int64_t)
{
	lane_set leader, behind = lane_bit(play_one(p, group_nodes(1) & ~leader_of(p, 1)));
	scene_kill(p, behind);
	write_other_shards(p, 3);
	const struct op *last = kv_send_unrepeatable(p, group_nodes(1));
	scene_start(p, behind);
	play_for(p, NOTICE_MS);
	for (int i = 0; i < 6 && (leader = leader_of(p, 1)) != behind; i++) {
		scene_kill(p, leader);
		write_at_owner(p);
		scene_start(p, leader);
		play_for(p, PROBE_MS);
	}
	kv_need_applied_once(p, group_nodes(1), last);
}

/* Both groups take a snapshot while the handoff is open, and restart from it. Then the new owner's leader receives the
 * shard, but cannot replicate it, and crashes. */
static void uncommitted_transfer(struct play *p, lane_set, int64_t)
{
	play_cut_one_way(p, group_nodes(1), group_nodes(2));
	move_shard(p, 0, 2);
	play_for(p, NOTICE_MS);
	write_other_shards(p, 4);
	scene_restart(p, group_nodes(1) | group_nodes(2));
	write_other_shards(p, 1);
	lane_set leader = leader_of(p, 2), followers = group_nodes(2) & ~leader;
	play_heal(p);
	scene_kill(p, followers);
	await_turns(p, 2);
	scene_kill(p, leader);
	play_for(p, 50); /* its last messages must find the followers down */
	scene_start(p, followers);
	write_at_owner(p);
	scene_start(p, leader);
}

/* A shard other than 0 that the group owns. */
static int other_shard_of(struct play *p, int group)
{
	int shard = 1;
	while (shard < SHARD_COUNT - 1 && owner_now(shard_world(p), shard) != group)
		shard++;
	return shard;
}

/* The group's leader logs a write alone, so it is the only one of the two restarted nodes that can win. It begins with
 * the state of its snapshot, and gets the messages again before it can have committed an entry. */
static void replay_to_restarted(struct play *p, int group, const struct past_messages *messages)
{
	enum { LINK_MS = 20 };
	struct raft *raft = shard_world(p)->raft[group];
	lane_set nodes = group_nodes(group), leader = leader_of(p, group), follower = play_some(p, nodes & ~leader, 1);
	scene_kill(p, nodes & ~leader);
	probe_key(p, leader, other_shard_of(p, group), true);
	scene_kill(p, leader);
	play_latency(p, nodes, nodes, LINK_MS, 0, DIST_CONSTANT);
	scene_start(p, leader | follower);
	play_until(p, has_leader, raft, LEADER_MS);
	redeliver_all(p, messages);
	play_for(p, 0);
	play_heal(p);
	scene_start(p, nodes);
	need_handoffs(p, 1);
}

/* Both leaders compact their logs while the handoff is open, and restart after it has finished. */
static void replay_handoff(struct play *p, lane_set, int64_t)
{
	enum { WRITES_MOST = 25 };
	play_cut_one_way(p, group_nodes(1), group_nodes(2));
	move_shard(p, 0, 2);
	play_for(p, NOTICE_MS);
	for (int group = 1; group <= 2; group++)
		kv_write_until_compacted(p, lane_first(leader_of(p, group)), other_shard_of(p, group), WRITES_MOST);
	uint64_t since = trace_count(play_trace(p));
	play_heal(p);
	write_at_owner(p);
	const struct past_messages transfer = past_messages(p, since, group_nodes(1), group_nodes(2));
	const struct past_messages replies = past_messages(p, since, group_nodes(2), group_nodes(1));
	replay_to_restarted(p, 2, &transfer);
	replay_to_restarted(p, 1, &replies);
}

/* Shard 0 changes groups, and both crash when the nth turn of their exchange is delivered. */
static void crash_at_turn(struct play *p, lane_set, int64_t turns)
{
	lane_set both = group_nodes(1) | group_nodes(2);
	move_shard(p, 0, 3 - owner_now(shard_world(p), 0));
	await_turns(p, (int)turns);
	scene_restart(p, both);
	write_at_owner(p);
}

static void tear_compaction(struct play *p, lane_set leader, int64_t most)
{
	kv_tear_compaction(shard_world(p)->raft[group_of(lane_first(leader))], p, leader, most);
}

/* --- the randomized test --- */

/* The crash sweep concerns the first node of the group that serves shard 0. */
static int swept_node(struct play *p) { return GROUP_SIZE * owner_now(shard_world(p), 0); }

static void compact_swept_log(struct play *p, int64_t)
{
	enum { WRITES_MOST = 15 };
	kv_write_until_replica_compacts(p, new_client(p), swept_node(p), WRITES_MOST);
}

static const struct op *begin_swept_write(struct play *p, int64_t)
{
	struct kv_client *c = new_client(p);
	struct kv_op *write = kv_write(p, c, SHARD_COUNT); /* in the shard of key 0 */
	const struct op *request = kv_try(p, write, lane_first(leader_of(p, group_of(swept_node(p)))));
	kv_let_go(c, write);
	return request;
}

/* The restarted node is part of its group's only majority. */
static void write_through_swept(struct play *p, int64_t round)
{
	scene_alone(p, lane_bit(swept_node(p) + 1 + (int)(round % 2)));
	struct kv_client *c = new_client(p);
	kv_need(p, c, kv_read(p, c, 0));
	kv_need(p, c, kv_write(p, c, 0));
	play_heal(p);
}

static void crash_after_snapshot(struct play *p, lane_set, int64_t)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = swept_node(p), .reach = compact_swept_log,
		.begin = begin_swept_write, .write = write_through_swept });
}

/* The faults that aim at a leader take the groups in turn. */
static int some_leader(struct play *p)
{
	const struct shard_world *w = shard_world(p);
	return raft_leader(w->raft[storm_now(p) / (170 * NS_PER_MS) % w->groups], p);
}

static void list_keys(struct play *p, void *)
{
	play_send_body(p, -1, play_one(p, scene_all(p) & ~group_nodes(0)), SLICE("{\"type\":\"keys\"}"), PROBE_MS);
}

static void storm(struct play *p, lane_set, int64_t ms)
{
	kv_of(p)->storm_clients = 4;
	storm_at(p, ms / 2, list_keys, NULL);
	admin_shuffle(p, 1, 6, ms, (int)swarm_range(p, "keys", 1, 2, KV_KEYS)); /* the keys of kv_storm */
	kv_storm(p, ms, some_leader);
}

const struct scene_word shard_kv_words[] = {
	{ .name = "g0", .set = group_0 }, { .name = "g1", .set = group_1 }, { .name = "g2", .set = group_2 },
	{ .name = "lead0", .set = leader_0 }, { .name = "lead1", .set = leader_1 }, { .name = "lead2", .set = leader_2 },
	{ .name = "join", .act = join }, { .name = "leave", .act = leave }, { .name = "move", .act = move },
	{ .name = "audit", .act = audit }, { .name = "shuffle", .act = shuffle }, { .name = "race", .act = race },
	{ .name = "first-queries", .act = first_queries }, { .name = "invalid-changes", .act = invalid_changes },
	{ .name = "random-changes", .act = random_changes }, { .name = "retry-change", .act = retry_change },
	{ .name = "move-edges", .act = move_edge_values },
	{ .name = "stale-query", .act = stale_query }, { .name = "fill", .act = fill }, { .name = "settle", .act = settle },
	{ .name = "probe", .act = probe }, { .name = "census", .act = census },
	{ .name = "unaffected", .act = unaffected }, { .name = "garbage", .act = garbage },
	{ .name = "retry-after-moves", .act = retry_after_moves }, { .name = "lose-acks", .act = lose_acks },
	{ .name = "slow-groups", .act = slow_groups }, { .name = "late-transfer", .act = late_transfer },
	{ .name = "late-ack", .act = late_ack }, { .name = "uncommitted-transfer", .act = uncommitted_transfer },
	{ .name = "crash-at-turn", .act = crash_at_turn }, { .name = "overtaken-requests", .act = overtaken_requests },
	{ .name = "retry-after-restart", .act = retry_after_restart }, { .name = "plain", .act = plain_requests },
	{ .name = "misdirected", .act = misdirected }, { .name = "lead-after-snapshot", .act = lead_after_snapshot },
	{ .name = "retry-in-empty-shard", .act = retry_in_empty_shard },
	{ .name = "retry-many-sessions", .act = retry_many_sessions },
	{ .name = "restart-awaiting", .act = restart_awaiting }, { .name = "stall-handoff", .act = stall_handoff },
	{ .name = "stale-refusals", .act = stale_refusals }, { .name = "paused-query", .act = stale_query, .n = true },
	{ .name = "ask-deposed", .act = ask_deposed }, { .name = "retry-unchanged", .act = retry_unchanged },
	{ .name = "write-others", .act = write_others }, { .name = "serve-after-snapshot", .act = serve_after_snapshot },
	{ .name = "ignore-group", .act = ignore_group }, { .name = "retry-known", .act = retry_known_session },
	{ .name = "until-compacted", .act = kv_until_compacted }, { .name = "tear-compaction", .act = tear_compaction },
	{ .name = "pause-leader", .act = pause_leader }, { .name = "replay-handoff", .act = replay_handoff },
	{ .name = "pause-idle", .act = pause_after_round },
	{ .name = "pause-reading", .act = pause_after_round, .n = true },
	{ .name = "pivot", .act = pivot }, { .name = "crash-after-snapshot", .act = crash_after_snapshot },
	{ .name = "repeated-transfer", .act = repeated_transfer },
	{ .name = "drain", .act = drain }, { .name = "storm", .act = storm }, { .more = kv_words },
};

/* zab.c - a key-value store on ZooKeeper's atomic broadcast.
 *
 * zab_rules.h checks the protocol's rules on every message, so the tests only have to create the situations in
 * which a rule matters. The store has the interface of raft-kv, and the same clients and checker (kv.h). */
#include "calls.h"
#include "kit.h"
#include "kv_benchmark.h"
#include "kv_retries.h"
#include "parts/kv_checks.h"
#include "zab_rules.h"
#include "situation.h"
#include "storm.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"
#include "wording.h"

enum {
	SETTLE_MS = 5000, /* to elect a leader, to establish an epoch, or to bring a node up to date */
	FAILOVER_MS = 2000,
	POLL_MS = 100,
	STORM_MS = 1500
};

static const struct call calls[] = {
	{ "get_leader {}", "get_leader_ok {leader:text}", "names the node that this one follows, or itself if it leads",
		"11: it is looking for a leader" },
	{ "read {key:any session:text seq:int}", "read_ok {value:any}", "returns the value of a key", "20: no such key" },
	{ "write {key:any value:any session:text seq:int}", "write_ok {}", "sets the value of a key", NULL },
	{ "cas {key:any from:any to:any session:text seq:int}", "cas_ok {}", "sets the value to `to` if it equals `from`",
		"20: no such key; 22: the value differs from `from`" },
	{ "local_read {key:any}", "local_read_ok {value:any}", "returns the value that this node has delivered, which may "
		"be stale", "20: no such key" },
	{ 0 },
};

/* --- election --- */

/* The leader that a node names; -1: it is looking. */
static int named_leader(struct play *p, int node)
{
	static const struct wording unknown = { "Reply format: get_leader_ok names a node", "the lab's guide, part 1",
		"the name of a node in \"leader\", or error 11", "{x}", "does {a} reply with its leader's name, such as \"n3\"?" };
	const struct op *op = play_ask(p, node, "{\"type\":\"get_leader\"}");
	if (op->answer.n && op->code == ERROR_UNAVAILABLE)
		return -1;
	int leader = lane_find(play_lanes(p), slice_of(json_get_string(play_need_answer(p, op), "leader", "")));
	if (!lane_is_node(play_lanes(p), leader))
		FAIL_AS(p, &unknown, .at = { op->call_seq, op->return_seq }, .text = { say_answer(p, op) });
	return leader;
}

/* Waits until the connected nodes name one of themselves, and the isolated ones are looking. */
static lane_set elected(struct play *p)
{
	static const struct wording undecided = { "Liveness: a connected quorum elects one leader", "the lab's guide, part 1",
		"within {0} s, {x} all name the same one of them, and a node without a quorum names no leader", "{y}",
		"follow the vote messages. Does a node adopt a better vote, and resend its own? Does it look again when its "
		"leader is silent, and join a leader that is already elected?" };
	lane_set connected = scene_here(p) & zab_of(p)->voters;
	int64_t limit_ms = SETTLE_MS + swarm_recovery_ms(p);
	for (int64_t deadline = play_now(p) + limit_ms * NS_PER_MS;; play_for(p, POLL_MS)) {
		lane_set named = 0, looking = 0, without_quorum = 0;
		const char *seen = "";
		for (int i = 0; i < play_nodes(p); i++) {
			if (!play_is_up(p, i) || !(zab_of(p)->voters & lane_bit(i)))
				continue;
			int leader = named_leader(p, i);
			looking |= leader < 0 ? connected & lane_bit(i) : 0;
			named |= leader >= 0 && (connected & lane_bit(i)) ? lane_bit(leader) : 0;
			without_quorum |= leader >= 0 ? ~connected & lane_bit(i) : 0;
			seen = play_text(p, "%s%s%s %s%s", seen, *seen ? ", " : "", play_node_name(p, i),
				leader < 0 ? "is looking" : "names ", leader < 0 ? "" : play_node_name(p, leader));
		}
		bool agreed = !looking && lane_set_count(named) == 1 && (named & connected);
		if (agreed && !without_quorum)
			return named;
		if (play_now(p) >= deadline)
			FAIL_AS(p, &undecided, .n = { limit_ms / 1000 }, .text = { say_nodes(p, connected), seen }, .nodes = connected,
				.hint = agreed ? "does a node wait for votes from a quorum? Does a leader step down when it no longer "
					"hears from one?" : NULL);
	}
}

static void need_votes(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	need_sent(p, "vote");
}

/* --- epochs --- */

static int current_leader(struct play *p)
{
	const struct zab *z = zab_of(p);
	return z->established && !z->leader_restarted && play_is_up(p, z->leader) ? z->leader : -1;
}

static const char *say_progress(struct play *p)
{
	const struct zab *z = zab_of(p);
	if (z->discovered > z->established)
		return play_text(p, "%s sent new_leader for epoch %lld, but no quorum sent ack_leader",
			play_node_name(p, z->discoverer), (long long)z->discovered);
	if (!z->established)
		return "no node has sent new_leader";
	return play_text(p, "no node has sent new_leader since %s established epoch %lld", play_node_name(p, z->leader),
		(long long)z->established);
}

static void wait_for_epoch(struct play *p, play_cond reached, int64_t after)
{
	static const struct wording stuck = { "Liveness: a connected quorum establishes an epoch", ZAB_PAPER "phases 1 and 2",
		"within {0} s, one of {x} completes discovery and synchronization, without any client request", "{y}",
		"follow one attempt through follower_info, new_epoch, ack_epoch, new_leader and ack_leader. Is the new epoch "
		"above every accepted epoch of the quorum? Does a stalled attempt end in a new election?" };
	if (play_until(p, reached, &after, SETTLE_MS))
		return;
	if (play_is_partial(p))
		play_unknown(p, "no epoch began, but a fault that the script relies on was left out");
	FAIL_AS(p, &stuck, .n = { SETTLE_MS / 1000 }, .text = { say_nodes(p, scene_here(p)), say_progress(p) },
		.nodes = scene_here(p));
}

static bool is_synchronizing(struct play *p, void *unused)
{
	(void)unused;
	return zab_of(p)->discovered > zab_of(p)->established;
}

static bool is_established(struct play *p, void *after)
{
	const struct zab *z = zab_of(p);
	return z->established > *(const int64_t *)after && !z->leader_restarted && (scene_here(p) & lane_bit(z->leader));
}

/* After stall_sync, waits for a node that has completed discovery in a new epoch. */
static lane_set discoverer(struct play *p)
{
	wait_for_epoch(p, is_synchronizing, 0);
	return lane_bit(zab_of(p)->discoverer);
}

/* Waits until a connected node has established an epoch. */
static lane_set leader(struct play *p)
{
	wait_for_epoch(p, is_established, 0);
	return lane_bit(zab_of(p)->leader);
}

static void restart_all(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	scene_kill(p, scene_all(p));
	int64_t before = zab_of(p)->established;
	scene_start(p, scene_all(p));
	wait_for_epoch(p, is_established, before);
}

/* Messages of this type wait until the next heal. */
static void delay_all(struct play *p, const char *type)
{
	struct fault late = { .kind = FAULT_LATE, .from = scene_all(p), .to = scene_all(p),
		.mean_ns = 2 * SETTLE_MS * NS_PER_MS };
	snprintf(late.type, sizeof late.type, "%s", type);
	play_fault(p, late);
}

/* Discovery can finish, but synchronization cannot. */
static void stall_sync(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	delay_all(p, "new_leader");
}

static bool has_sent_new_epoch(struct play *p, void *since)
{
	return zab_of(p)->new_epoch && zab_of(p)->new_epoch->seq > (uint64_t)*(const int64_t *)since;
}

/* Another candidate has since proposed the same epoch to the same node. */
static bool is_proposed_again(struct play *p, const struct event *first)
{
	int64_t epoch = json_get_int(play_json(p, first->text), "epoch", -1);
	const struct event *e = first;
	while ((e = message_since(p, e->seq, EVENT_SEND, "new_epoch", ~lane_bit(first->src), lane_bit(first->dst))))
		if (json_get_int(play_json(p, e->text), "epoch", 0) == epoch)
			return true;
	return false;
}

/* A candidate crashes when only one node has promised its epoch. That node is slow, so the next candidate picks the
 * same epoch, and asks it while the other promises are still in flight. */
static void repeat_epoch(struct play *p, lane_set set, int64_t n)
{
	enum { DELAY_MS = 5, NEXT_CANDIDATE_MS = 1000 };
	int64_t since = (int64_t)trace_count(play_trace(p));
	(void)set, (void)n;
	scene_kill(p, scene_all(p));
	play_latency(p, scene_all(p), scene_all(p), DELAY_MS, 0, DIST_CONSTANT);
	delay_all(p, "ack_epoch");
	scene_start(p, scene_all(p));
	wait_for_epoch(p, has_sent_new_epoch, since);
	const struct event *first = zab_of(p)->new_epoch;
	lane_set candidate = lane_bit(first->src), promiser = lane_bit(first->dst);
	play_cut_one_way(p, candidate, scene_all(p) & ~candidate & ~promiser);
	play_for(p, 2 * DELAY_MS);
	scene_kill(p, candidate);
	play_latency(p, promiser, scene_all(p), 6 * DELAY_MS, 0, DIST_CONSTANT);
	play_for(p, NEXT_CANDIDATE_MS);
	play_sometimes(p, is_proposed_again(p, first), "two candidates propose the same epoch to one node");
	play_heal(p);
}

/* In real time, a busy machine can make a correct node time out. */
static void need_stable(struct play *p, lane_set set, int64_t n)
{
	enum { IDLE_MS = 1500 };
	static const struct wording unstable = { "Liveness: a connected leader stays in office", "the lab's guide, part 1",
		"no new epoch while no node fails and no message is lost", "{a} proposed another epoch at {@a}",
		"do the followers answer each ping, and does the leader extend its deadline when a quorum has answered?" };
	static const struct wording voting = { "Liveness: a node votes only while it is looking", "the lab's guide, part 1",
		"no vote while the leader is connected and nothing fails", "{a} sent one at {@a}",
		"does {a} stop resending its vote once it follows or leads? Does the leader ping every node?" };
	(void)set, (void)n;
	if (!play_time_is_exact(p))
		return;
	play_for(p, IDLE_MS);
	int64_t since = (int64_t)trace_count(play_trace(p));
	if (play_until(p, has_sent_new_epoch, &since, IDLE_MS))
		FAIL_AS(p, &unstable, .at = { zab_of(p)->new_epoch->seq });
	const struct event *vote = message_since(p, (uint64_t)since, EVENT_SEND, "vote", scene_all(p), scene_all(p));
	if (vote)
		FAIL_AS(p, &voting, .at = { vote->seq });
}

static bool has_proposed_epoch(struct play *p, void *epoch)
{
	const struct event *e = zab_of(p)->new_epoch;
	return e && json_get_int(play_json(p, e->text), "epoch", 0) >= *(const int64_t *)epoch;
}

/* A candidate accepts two epochs of which no other node hears. It returns when the others have established a lower
 * one, which it can never join. */
static void outbid_leader(struct play *p, lane_set old, int64_t n)
{
	int64_t epoch = zab_of(p)->established + 2;
	(void)n;
	delay_all(p, "new_epoch");
	scene_kill(p, old);
	bool proposed = play_until(p, has_proposed_epoch, &epoch, SETTLE_MS);
	lane_set candidate = proposed ? lane_bit(zab_of(p)->new_epoch->src) : 0;
	int64_t before = zab_of(p)->established;
	scene_kill(p, scene_all(p) & ~old);
	play_heal(p);
	play_for(p, POLL_MS);
	scene_start(p, scene_all(p) & ~candidate);
	wait_for_epoch(p, is_established, before);
	play_sometimes(p, proposed && zab_of(p)->established < epoch, "a node has accepted a higher epoch than the leader's");
	scene_start(p, candidate);
}

/* The old leader has a proposal of its own, and wins an election that the node with the latest epoch misses. That node
 * then follows it because of an old ping, and is the only one whose promise arrives. */
static void elect_outdated_leader(struct play *p, lane_set old, int64_t n)
{
	enum { PING_MS = 200, TIMEOUT_MS = 1500 };
	struct fault ping = { .kind = FAULT_HOLD, .from = old };
	struct kv_client *c = kv_client_new(p, kv_of(p), old);
	(void)n;
	if (!play_steps_are_exact(p))
		return;
	play_for(p, PING_MS);
	for (lane_set rest = scene_all(p) & ~old; rest; rest &= rest - 1) {
		ping.to = lane_bit(lane_first(rest));
		play_fault(p, ping);
	}
	play_for(p, PING_MS);
	scene_alone(p, old);
	struct kv_op *o = kv_write(p, c, 1);
	kv_try(p, o, lane_first(old));
	kv_let_go(c, o);
	delay_all(p, "new_leader");
	lane_set recent = discoverer(p) & ~old;
	scene_alone(p, scene_all(p));
	play_for(p, TIMEOUT_MS);
	uint64_t since = trace_count(play_trace(p));
	int64_t last = (int64_t)since;
	scene_alone(p, recent);
	play_until(p, has_sent_new_epoch, &last, SETTLE_MS);
	scene_alone(p, scene_all(p) & ~old & ~recent);
	if (recent) /* shrink may have left out the partition */
		play_fault(p, (struct fault){ .kind = FAULT_RELEASE, .from = old, .to = recent });
	play_for(p, PING_MS);
	play_sometimes(p, message_since(p, since, EVENT_RECV, "ack_epoch", recent, old),
		"a promise reports a more recent history than the candidate's");
	play_calm(p);
}

static bool has_received_history(struct play *p, void *node)
{
	const struct event *e = trace_at(play_trace(p), trace_count(play_trace(p)));
	return e->kind == EVENT_RECV && e->dst == *(const int *)node &&
		slice_is(trace_type_name(play_trace(p), e->type), "new_leader");
}

/* A follower that has missed a write crashes between the files that it saves for new_leader. Its reply is lost with
 * it, and so does not bind it. It has nothing to truncate, so saving the history first is safe. */
static void tear_synchronization(struct play *p, lane_set follower, int64_t n)
{
	int node = lane_first(follower);
	struct zab_node before = zab_of(p)->node[node];
	bool can_tear = play_steps_are_exact(p) && play_watch_writes(p, follower);
	(void)n;
	scene_start(p, follower);
	if (!can_tear || !play_until(p, has_received_history, &node, SETTLE_MS))
		return;
	play_for(p, 0);
	scene_alone(p, follower);
	scene_kill(p, follower);
	if (!play_is_partial(p) && play_tear(p, node))
		zab_of(p)->node[node] = before;
	play_for(p, POLL_MS);
	scene_start(p, follower);
	play_for(p, POLL_MS);
	play_heal(p);
}

static lane_set observers(struct play *p)
{
	return scene_all(p) & ~zab_of(p)->voters;
}

/* --- broadcast --- */

/* Synchronization alone could carry every transaction. */
static void need_proposals(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	need_sent(p, "propose");
}

static int64_t last_reported(struct play *p)
{
	int64_t last = 0;
	for (int i = 0; i < play_nodes(p); i++)
		last = zab_of(p)->reported[i] > last ? zab_of(p)->reported[i] : last;
	return last;
}

static lane_set lagging(struct play *p, int64_t zxid)
{
	lane_set nodes = 0;
	for (int i = 0; i < play_nodes(p); i++)
		nodes |= zab_of(p)->reported[i] < zxid ? lane_bit(i) : 0;
	return nodes & scene_here(p);
}

static bool has_caught_up(struct play *p, void *zxid)
{
	return !lagging(p, *(const int64_t *)zxid);
}

/* Every connected node delivers what any node has delivered, without further requests. */
static void need_delivered(struct play *p, lane_set set, int64_t n)
{
	static const struct wording
		unreported = { "Reports: a node reports each delivery", "the lab's guide, part 3",
			"an apply report with the zxid of each delivered transaction", "clients got replies, but no node has reported one",
			"call node.apply({\"zxid\": zxid}) for each transaction, on every node" },
		behind = { "Liveness: every connected node delivers every committed transaction", ZAB_PAPER "phase 3 (broadcast)",
			"{x} delivers {y} within {0} s, without further requests", "its last delivery was {z}",
			"how does {x} learn that it has missed a transaction or a commit? Does the leader's ping tell it, and does "
			"the leader then bring it up to date?" };
	int64_t last = last_reported(p);
	(void)set, (void)n;
	if (!last)
		FAIL_AS(p, &unreported, .nodes = scene_all(p));
	if (play_until(p, has_caught_up, &last, SETTLE_MS + swarm_recovery_ms(p)) || !lagging(p, last))
		return;
	int node = lane_first(lagging(p, last));
	bool is_ahead = zab_of(p)->node[node].proposed_epoch > zab_of(p)->established;
	FAIL_AS(p, &behind, .hint = is_ahead ? "{x} has accepted a higher epoch than the leader's, so it cannot join. Does a "
		"leader that learns of this start looking?" : NULL,
		.n = { (SETTLE_MS + swarm_recovery_ms(p)) / 1000 }, .nodes = lane_bit(node),
		.text = { play_node_name(p, node), zab_say_zxid(p, last), zab_say_zxid(p, zab_of(p)->reported[node]) });
}

static const struct op *local_read(struct play *p, int node, int key)
{
	return play_ask(p, node, "{\"type\":\"local_read\",\"key\":%d}", key);
}

/* Every node has delivered the value, and no later one exists. */
static void check_local_read(struct play *p, const struct op *op, int64_t value)
{
	static const struct wording stale = { "Correct replies: a local read returns the delivered value",
		"the lab's guide, part 5", "{y}, since {a} has delivered the whole history", "{x}",
		"does {a} apply each delivered transaction to its own map, once and in order, and answer local_read from that map?"
		IF_RESTART(" Does it rebuild the map after a restart?") };
	if ((op->code == ERROR_NO_KEY ? LIN_NIL : json_get_int(play_need_answer(p, op), "value", -1)) != value)
		FAIL_AS(p, &stale, .at = { op->call_seq, op->return_seq },
			.text = { say_answer(p, op), value == LIN_NIL ? "error 20" : play_text(p, "%lld", (long long)value) });
}

static void await_delivery(struct play *p)
{
	play_for(p, POLL_MS); /* the report may follow the reply */
	need_delivered(p, 0, 0);
}

/* A node that has delivered a write returns it, even without a connection to the leader. */
static void need_local_reads(struct play *p, lane_set nodes, int64_t n)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	int64_t value = kv_need(p, c, kv_write(p, c, KV_KEYS))->value;
	await_delivery(p);
	scene_alone(p, nodes);
	play_for(p, n);
	for (; nodes; nodes &= nodes - 1)
		check_local_read(p, local_read(p, lane_first(nodes), KV_KEYS), value);
	play_heal(p);
}

/* Each value is written once. So if two reads agree, no abandoned request has changed the key between them. */
static void need_equal_replicas(struct play *p)
{
	int64_t values[KV_KEYS];
	const struct op *reads[KV_KEYS][NODES_MAX];
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	for (int key = 0; key < KV_KEYS; key++)
		values[key] = kv_need_read(p, key)->result;
	kv_need(p, c, kv_write(p, c, KV_KEYS));
	await_delivery(p);
	for (int key = 0; key < KV_KEYS; key++)
		for (int node = 0; node < play_nodes(p); node++)
			reads[key][node] = local_read(p, node, key);
	for (int key = 0; key < KV_KEYS; key++) {
		bool is_unchanged = kv_need_read(p, key)->result == values[key];
		for (int node = 0; is_unchanged && node < play_nodes(p); node++)
			check_local_read(p, reads[key][node], values[key]);
	}
}

static void benchmark_commits(struct play *p, lane_set node, int64_t n)
{
	(void)n;
	kv_benchmark_commits(p, lane_first(node));
}

/* With one proposal at a time, these writes would take ten round trips. */
static void benchmark_pipeline(struct play *p, lane_set node, int64_t n)
{
	enum { WRITES = 10, MOST_MS = 10 * KV_BENCHMARK_DELAY_MS };
	struct kv_client *clients[WRITES];
	struct kv_op *writes[WRITES];
	int64_t begin_ns = play_now(p);
	(void)n;
	for (int i = 0; i < WRITES; i++) {
		clients[i] = kv_client_new(p, kv_of(p), scene_all(p));
		writes[i] = kv_write(p, clients[i], i % KV_KEYS);
		kv_try(p, writes[i], lane_first(node));
	}
	for (int i = 0; i < WRITES; i++)
		kv_need(p, clients[i], writes[i]);
	need_at_most(p, "time for 10 concurrent writes", (double)(play_now(p) - begin_ns) / NS_PER_MS,
		play_time_is_exact(p) ? MOST_MS : 0, "ms",
		"does the leader propose each request immediately, while earlier proposals are still outstanding?");
}

static const char *why_slow(struct play *p, uint64_t crash, uint64_t end)
{
	(void)p, (void)crash, (void)end;
	return "how long do the followers wait for a ping? Does the first election succeed, or does an attempt time out?";
}

static void benchmark_failover(struct play *p, lane_set node, int64_t n)
{
	(void)n;
	kv_benchmark_failover(p, lane_first(node), FAILOVER_MS, why_slow);
}

static void slow(struct play *p, lane_set nodes, int64_t ms)
{
	play_latency(p, scene_all(p), nodes, ms, ms / 2, DIST_UNIFORM);
}

/* Delayed acknowledgements keep a leader in office after the others have stopped hearing it. */
static void mute(struct play *p, lane_set node, int64_t n)
{
	enum { DELAY_MS = 250, STEPS = 3 }; /* the delay grows in steps, so that no gap looks like a failure */
	struct partition part = { { 0 } };
	(void)n;
	for (int64_t step = 1; step <= STEPS; step++) {
		play_latency(p, scene_all(p) & ~node, node, step * DELAY_MS, 0, DIST_CONSTANT);
		play_for(p, 2 * DELAY_MS);
	}
	for (int i = 0; i < play_nodes(p); i++)
		part.drop[i] = node & ~lane_bit(i);
	play_note(p, "one-way partition: %s can receive but not send", say_nodes(p, node));
	scene_cut(p, &part, node);
}

static void shuffle(struct play *p, lane_set set, int64_t percent)
{
	(void)set;
	play_duplicate(p, (uint32_t)percent);
	play_reorder(p, (uint32_t)percent);
}

static void lossy(struct play *p, lane_set set, int64_t percent)
{
	play_loss(p, (uint32_t)percent);
	shuffle(p, set, percent);
}

static void garbage(struct play *p, lane_set set, int64_t n)
{
	struct slice body;
	(void)set, (void)n;
	for (size_t i = 0; (body = call_garbage(p, i)).s; i++)
		for (int node = 0; node < play_nodes(p); node++)
			play_throw(p, node, body);
	need_validation_everywhere(p);
}

/* zab_rules.c checks that a local read shows only committed values. */
static void probe(struct play *p, void *left)
{
	int node = play_one(p, scene_all(p)), remaining = --*(int *)left;
	const char *body = remaining % 4 ? "{\"type\":\"local_read\",\"key\":0}" : "{\"type\":\"get_leader\"}";
	if (remaining < 0)
		return;
	if (play_is_up(p, node))
		play_send_body(p, 0, node, slice_of(body), POLL_MS / 2);
	play_at(p, POLL_MS, probe, left);
}

static void storm(struct play *p, lane_set set, int64_t n)
{
	int *probes = arena_alloc(play_arena(p), sizeof *probes);
	(void)set, (void)n;
	*probes = STORM_MS / POLL_MS - 2;
	play_at(p, POLL_MS, probe, probes);
	kv_storm(p, STORM_MS, current_leader);
	*probes = 0;
	play_for(p, POLL_MS); /* the last probe ends */
	elected(p);
	if (swarm_option(p, "successor"))
		kv_need_successor(p, zab_of(p)->voters, current_leader);
	else
		need_equal_replicas(p);
}

/* --- scripts --- */

static const struct scene_word words[] = {
	{ .name = "elected", .set = elected }, { .name = "voted", .act = need_votes },
	{ .name = "discoverer", .set = discoverer }, { .name = "leader", .set = leader },
	{ .name = "observers", .set = observers }, { .name = "reboot", .act = restart_all },
	{ .name = "duel", .act = repeat_epoch }, { .name = "stable", .act = need_stable },
	{ .name = "proposed", .act = need_proposals }, { .name = "stall", .act = stall_sync },
	{ .name = "delivered", .act = need_delivered },
	{ .name = "local", .act = need_local_reads }, { .name = "commits", .act = benchmark_commits },
	{ .name = "pipeline", .act = benchmark_pipeline }, { .name = "failover", .act = benchmark_failover },
	{ .name = "slow", .act = slow }, { .name = "shuffle", .act = shuffle }, { .name = "lossy", .act = lossy },
	{ .name = "mute", .act = mute }, { .name = "garbage", .act = garbage }, { .name = "storm", .act = storm },
	{ .name = "outbid", .act = outbid_leader }, { .name = "outdated", .act = elect_outdated_leader },
	{ .name = "tear", .act = tear_synchronization }, { .name = "edges", .act = kv_edge_cases }, { .more = kv_words },
};

/* Describes a node in a liveness verdict. */
static const char *describe(struct play *p, int node)
{
	const char *name = play_node_name(p, node);
	if (node == current_leader(p))
		return play_text(p, "%s established epoch %lld", name, (long long)zab_of(p)->established);
	return play_text(p, "%s is %s", name, play_is_up(p, node) ? "up" : "down");
}

static const char *why_stale(struct play *p, const struct op *answer, const struct op *write, bool lost)
{
	(void)write, (void)lost;
	return play_text(p, "does %s broadcast reads too? Does it execute each request on a state that includes all earlier "
		"proposals?", play_node_name(p, answer->node));
}

static const char *why_stalled(struct play *p, const struct kv_op *o)
{
	(void)o;
	return play_text(p, "%s. %s", say_progress(p), observers(p) ? "Is a quorum a majority of the voters alone?" :
		"Does a stalled attempt end in a new election?"
		IF_LOSS(" Does a follower recover a lost proposal, and the leader a lost ack?"));
}

static void play_cluster(struct play *p)
{
	scene_play(p, play_test(p)->script, words);
}

static void play_store(struct play *p)
{
	struct kv *kv = kv_new(p);
	kv->tell = describe;
	kv->why_old = why_stale;
	kv->why_stalled = why_stalled;
	kv->cas_hint = "does the leader execute each request on a state that includes all earlier proposals, even the "
		"outstanding ones?";
	kv->sources = (struct kv_sources){ .progress = ZAB_PAPER "phase 3 (broadcast)",
		.durability = ZAB_PAPER "phase 2 (synchronization)", .exactly_once = "the lab's guide, part 3",
		.fresh_reads = "the lab's guide, part 3" };
	play_cluster(p);
	kv_end(p);
	need_delivered(p, 0, 0);
}

static void check(struct play *p)
{
	zab_finish(p);
	if (!kv_of(p))
		return;
	kv_need_same_results(p);
	kv_judge(p);
}

static const struct part
	election = { .id = "elect", .title = "leader election" },
	epochs = { .id = "epoch", .title = "discovery" },
	broadcast = { .id = "broadcast", .title = "broadcast in primary order" },
	recovery = { .id = "sync", .title = "synchronization" },
	observing = { .id = "observer", .title = "observers" };

#define CLUSTER(in) .part = &(in), .play = play_cluster, .check = check, .script
#define STORE(in) .part = &(in), .play = play_store, .check = check, .script
#define TWO_OBSERVERS .nodes = 5, .config = "{\"observers\":[\"n4\",\"n5\"]}"

static const struct test other_storms[] = {
	{ .nodes = 3, .play = play_store, .check = check, .script = "leader; storm", .swarm.max_nodes = 5 },
	{ TWO_OBSERVERS, .play = play_store, .check = check, .script = "leader; storm" }, { 0 },
};

static const struct test tests[] = {
	{ .id = "elect-first", .title = "three nodes agree on a leader", .points = 4, .nodes = 3, .kind = TEST_LIVENESS,
		CLUSTER(election) = "elected; voted" },
	{ .id = "elect-crash", .title = "leaders crash, return and lose their quorum", .points = 7, .nodes = 5,
		.kind = TEST_LIVENESS,
		CLUSTER(election) = "a = elected; kill a; elected; start a; a = elected; b = 1 of all-a; split all-ab; elected; "
			"heal; elected; voted" },

	{ .id = "epoch-first", .title = "each leader establishes a new epoch", .points = 5, .nodes = 5,
		CLUSTER(epochs) = "a = 3 of all; slow a 20; kill leader; leader; stable; elected" },
	{ .id = "epoch-duel", .title = "two candidates pick the same epoch", .points = 3, .nodes = 5, .needs = MAY_MISS,
		CLUSTER(epochs) = "duel; leader; elected" },
	{ .id = "epoch-restart", .title = "promises survive a crash", .points = 5, .nodes = 3,
		CLUSTER(epochs) = "b = leader; stall; kill b; a = discoverer; kill all-b; heal; start all-a; leader; "
			"start a; reboot; elected" },

	{ .id = "broadcast-basic", .title = "three nodes replicate a key-value store", .points = 8, .nodes = 3,
		STORE(broadcast) = "one-by-one; proposed; clients 5; keys 1; load 40; remember; write; repeat; late all; edges" },
	{ .id = "broadcast-order", .title = "proposals are delayed, reordered and lost", .points = 8, .nodes = 5,
		STORE(broadcast) = "write; a = leader; b = 3 of all-a; slow b 20; shuffle 20; clients 6; load 30; heal; "
			"b = 1 of all-a; alone b; write; for 20; heal; delivered" },
	{ .id = "broadcast-cost", .title = "many proposals are outstanding", .points = 5, .nodes = 3, .kind = TEST_EFFICIENCY,
		STORE(broadcast) = "write; commits leader; pipeline leader" },
	{ .id = "broadcast-garbage", .title = "malformed requests are harmless", .points = 3, .nodes = 3, .day.garbage = true,
		STORE(broadcast) = "load 10; garbage; load 10" },

	{ .id = "sync-failover", .title = "leaders crash, or are not heard", .points = 6, .nodes = 3, .kind = TEST_LIVENESS,
		STORE(recovery) = "write; a = leader; failover a; read; start a; delivered; "
			"a = leader; mute a; write; loyal a 1" },
	{ .id = "sync-wait", .title = "clients arrive during synchronization", .points = 8, .nodes = 3,
		STORE(recovery) = "write; a = leader; stall; lose a; discoverer; rate 40; run 300; for 300; heal; wait; "
			"again; read; outbid leader; write; delivered" },
	{ .id = "sync-truncate", .title = "an old leader has uncommitted proposals", .points = 9, .nodes = 5,
		STORE(recovery) = "write; a = leader; b = 1 of all-a; split all-ab; ask a; write; heal; delivered; "
			"remember; reboot; write; repeat; lossy 10; load 10" },
	{ .id = "sync-recent", .title = "the most recent history must win", .points = 9, .nodes = 3,
		STORE(recovery) = "write; a = leader; alone a; ask a; b = leader; kill b; heal; read; start b; delivered; "
			"2 x (a = leader; b = 1 of all-a; kill b; write; kill a; start b; read; start a; delivered); "
			"a = leader; b = 1 of all-a; kill b; write; kill a; start a; read; tear b; delivered; outdated leader" },

	{ .id = "observer-learn", .title = "observers deliver, and serve local reads", .points = 5, TWO_OBSERVERS,
		.needs = MAY_MISS,
		STORE(observing) = "o = observers; load 10; local o; a = 1 of o; kill a; kill leader; write; start a; local o; "
			"local here 1000" },
	{ .id = "observer-quorum", .title = "observers are in no quorum", .points = 8, TWO_OBSERVERS,
		STORE(observing) = "o = observers; write; a = leader; split all-ao; ask a; write; read; heal; delivered; "
			"kill o; kill leader; write" },

	{ STORMS, .points = 7, .nodes = 3, .play = play_store, .check = check, .script = "leader; storm",
		.swarm = { .variants = other_storms } },
	{ 0 },
};

const struct lab lab_zab = {
	.id = "zab", .title = "atomic broadcast with ZooKeeper's Zab", .stage = 4, .kind = LAB_LINES, .tests = tests,
	.calls = calls, .watch = zab_watch, .watches_startup = true, .docker = true,
};

/* replication.c - a key-value store with one leader, replicated asynchronously, synchronously or along a chain.
 *
 * The grader is the operator: it decides on each failover and assigns its epoch. The messages between nodes are the
 * learner's own, so the checks use only the replies and which nodes could have heard of a write (copies.h). */
#include "canon.h"
#include "copies.h"
#include "day.h"
#include "kit.h"
#include "parts/edge_values.h"
#include "replication_rules.h"
#include "scene.h"
#include "sessions.h"
#include "storm.h"
#include "swarm.h"
#include "weather.h"

enum {
	KEYS = 3,
	REPLY_MS = 5000,
	ATTEMPT_MS = 400,    /* the timeout of a request that need not succeed */
	CONVERGE_MS = 3000,
	DETECT_MS = 150,     /* from a crash in the chain to the operator's failover */
};
/* As a workload's node: the clients choose their own, and the part's `judge` sends its `last` request. */
enum { CHOSEN_BY_LAB = NODES_MAX };
enum request { WRITE, READ, FAILOVER, REQUESTS };

struct store {
	int64_t writes, keys, epoch; /* how many were used so far */
	int leader, old_leader;      /* as the operator knows them */
	int64_t leader_epoch;
	int64_t skipped_epoch;       /* an unused one below `epoch`; 0: none */
	lane_set chain;              /* its order is that of the node names */
	struct slice token[CLIENTS_MAX];
};

static struct store *store_of(struct play *p)
{
	if (!play_data(p)) {
		struct store *s = arena_zero(play_arena(p), sizeof *s);
		*s = (struct store){ .epoch = 1, .chain = scene_all(p) };
		play_set_data(p, s);
	}
	return play_data(p);
}

static bool has_mode(struct play *p, const char *mode)
{
	return strstr(play_test(p)->config, play_text(p, "\"%s\"", mode)) != NULL;
}

static int tail_of(lane_set chain)
{
	while (chain & (chain - 1))
		chain &= chain - 1;
	return lane_first(chain);
}

static int pick(struct rng *rng, lane_set nodes)
{
	for (uint64_t skip = rng_below(rng, (uint64_t)lane_set_count(nodes)); skip > 0; skip--)
		nodes &= nodes - 1;
	return lane_first(nodes);
}

/* --- requests --- */

/* Values are distinct, so that a read identifies its write. */
static const char *request_body(struct play *p, enum request type, int64_t key_index, struct slice token)
{
	struct store *s = store_of(p);
	const char *session = token.s ? play_text(p, ",\"token\":%.*s", SLICE_ARG(token)) : "";
	int64_t key = edge_key(p, key_index);
	s->keys = key_index < s->keys ? s->keys : key_index + 1;
	if (type == READ)
		return play_text(p, "{\"type\":\"read\",\"key\":%lld%s}", (long long)key, session);
	int64_t value = edge_value(p, s->writes++);
	return play_text(p, "{\"type\":\"write\",\"key\":%lld,\"value\":%lld%s}", (long long)key, (long long)value, session);
}

static struct op *send_request(struct play *p, int node, enum request type, int64_t key)
{
	return play_send(p, node, "%s", request_body(p, type, key, SLICE_NONE));
}

/* Writes go to the leader, and reads to `reader`. */
static void next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, int reader, bool may_write)
{
	struct store *s = store_of(p);
	enum request type = rng_below(rng, 2) && may_write ? WRITE : READ;
	op->node = type == WRITE ? s->leader : reader;
	buf_str(body, request_body(p, type, (int64_t)rng_below(rng, KEYS), s->token[op->client]));
}

/* Each client reads from one node. */
static void next_sticky(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	next_access(p, op, rng, body, (op->client - 1) % play_nodes(p), true);
}

/* Each read goes to a random node. Most clients only read, so that their own writes do not advance their tokens. */
static void next_roaming(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	next_access(p, op, rng, body, pick(rng, store_of(p)->chain), op->client <= 2);
}

static void keep_token(struct play *p, const struct op *op)
{
	struct slice token = op->status == OP_OK ? json_member(op->answer, "token") : SLICE_NONE;
	if (token.s)
		store_of(p)->token[op->client] = token;
}

/* Usually the highest epoch so far. Sometimes one that was skipped, as if its failover had been delayed. */
static int64_t draw_epoch(struct store *s, struct rng *rng)
{
	int64_t skipped = s->skipped_epoch;
	if (rng_below(rng, 4) == 0 && skipped) {
		s->skipped_epoch = 0;
		return skipped;
	}
	if (rng_below(rng, 2))
		s->skipped_epoch = ++s->epoch;
	return ++s->epoch;
}

/* Some clients still go to the old leader, and failovers race with each other. An instructor's scenario without faults
 * demands an answer to every request, so it gets neither. */
static void next_with_failovers(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	static const unsigned weights[REQUESTS] = { [WRITE] = 6, [READ] = 6, [FAILOVER] = 1 };
	struct store *s = store_of(p);
	enum request type = (enum request)swarm_operation(p, rng, weights, REQUESTS);
	int64_t key = (int64_t)rng_below(rng, (uint64_t)swarm_range(p, "keys", 1, KEYS, 8));
	int any = swarm_target(p, (int)rng_below(rng, (uint64_t)play_nodes(p))), dice = (int)rng_below(rng, 10);
	bool orderly = play_test(p)->day.answered == 100;
	(void)arg;
	if (type == FAILOVER && !orderly) {
		op->node = any;
		op->extra = draw_epoch(s, rng);
		buf_printf(body, "{\"type\":\"failover\",\"epoch\":%lld}", (long long)op->extra);
		return;
	}
	op->node = orderly || dice < 6 ? s->leader : dice < 8 ? s->old_leader : any;
	buf_str(body, request_body(p, type == WRITE ? WRITE : READ, key, SLICE_NONE));
}

static void follow_failover(struct play *p, const struct op *op)
{
	struct store *s = store_of(p);
	if (op->status != OP_OK || op->extra <= s->leader_epoch)
		return;
	s->old_leader = op->node == s->leader ? s->old_leader : s->leader;
	s->leader = op->node;
	s->leader_epoch = op->extra;
}

/* --- safety --- */

static bool is_write(const struct op *op)
{
	return strcmp(op->f, "write") == 0;
}

static int64_t value_in(struct play *p, struct slice body)
{
	return json_get_int(play_json(p, body), "value", LIN_NIL);
}

/* In mode async, only the leader's operations are linearizable. */
static bool is_linearized(struct play *p, const struct op *op)
{
	return op->node == 0 || !strstr(play_test(p)->config, "async");
}

static bool was_read(struct play *p, const struct op *write)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		struct slice value = op->status == OP_OK && !is_write(op) ? json_member(op->answer, "value") : SLICE_NONE;
		if (value.s && is_linearized(p, op) && json_same(value, json_member(write->request, "value")))
			return true;
	}
	return false;
}

/* A write without a reply that no read returned might as well have failed. Leaving it out keeps the search small. */
static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	if (!is_linearized(p, op))
		return false;
	out->f = is_write(op) ? LIN_WRITE : LIN_READ;
	out->key = json_get_int(play_json(p, op->request), "key", 0);
	if (is_write(op)) {
		out->value = value_in(p, op->request);
		return op->status == OP_OK || was_read(p, op);
	}
	if (op->status != OP_OK || strcmp(op->f, "read") != 0)
		return false;
	out->result = value_in(p, op->answer);
	return true;
}

/* Each acknowledged write has reached `least` nodes, among them all of `required`. */
static void need_copies(struct play *p, int least, lane_set required, struct finding finding)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		if (op->status != OP_OK || !is_write(op))
			continue;
		lane_set copies = possible_copies(p, op);
		if (lane_set_count(copies) >= least && !(required & ~copies))
			continue;
		finding.seen = play_text(p, "%s, when it could know of a copy only on %s", say_answer(p, op), say_nodes(p, copies));
		play_fail_ops(p, OPS(op), finding);
	}
}

static void check_async(struct play *p)
{
	bool has_tokens = play_test(p)->part->each == keep_token;
	need_sessions(p, &(struct sessions){ .write = "write", .read = "read",
		.guarantees = has_tokens ? READ_YOUR_WRITES | MONOTONIC_READS : MONOTONIC_READS,
		.read_your_writes_hint = "compare the token in the read with the log of the node that answered. Does the token "
			"cover the write, and did the node wait until it had caught up?",
		.monotonic_reads_hint = has_tokens ?
			"follow this client's token from reply to reply. Does it cover everything that the client has read?" :
			"one node went back to an older value. Does it apply writes in the leader's order"
			IF_RESTART(", and save them first") "?" });
	need_no_going_back(p);
	need_order(p, &(struct object){ .take = take, .model = &lin_map,
		.hint = "the leader has every write. Does its read return the latest one for the key?" });
}

static void check_sync(struct play *p)
{
	int majority = play_nodes(p) / 2 + 1;
	need_copies(p, majority, 0, (struct finding){ .kind = FINDING_SAFETY,
		.rule = "synchronous replication: an acknowledged write is stored on a majority",
		.expected = play_text(p, "%d of the %d nodes store the write before write_ok", majority, play_nodes(p)),
		.hint = "which acknowledgements does the leader count? Each follower counts once, for the current epoch only" });
	need_sessions(p, &(struct sessions){ .write = "write", .read = "read" });
	need_order(p, &(struct object){ .take = take, .model = &lin_map,
		.hint = "did a leader answer a read from entries that were not committed, or after it had been replaced?" });
}

static void check_chain(struct play *p)
{
	need_copies(p, 1, store_of(p)->chain, (struct finding){ .kind = FINDING_SAFETY,
		.rule = "chain replication: an acknowledged write has reached the tail",
		.expected = play_text(p, "%s store the write before write_ok", say_nodes(p, store_of(p)->chain)),
		.hint = "where does an acknowledgement start? A node may pass one on only after its successor has sent it" });
	need_sessions(p, &(struct sessions){ .write = "write", .read = "read" });
	need_order(p, &(struct object){ .take = take, .model = &lin_map,
		.hint = "which node's log did the read use? Only the tail knows that an entry is committed."
			IF_LOSS(" What does a node reply if the tail does not answer?") });
}

/* The last failover that had completed when the request was sent, or NULL. */
static const struct op *failover_before(struct play *p, const struct op *request)
{
	const struct op *failover = NULL, *op;
	for (size_t i = 0; (op = history_at(play_history(p), i)) != request; i++)
		if (strcmp(op->f, "failover") == 0 && op->status == OP_OK && op->return_seq < request->call_seq)
			failover = op;
	return failover;
}

/* The request went to a node that another had replaced, and that the operator had not promoted again. */
static bool went_to_old_leader(struct play *p, const struct op *request)
{
	const struct op *failover = failover_before(p, request);
	for (size_t i = 0; failover && i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (strcmp(op->f, "failover") == 0 && op->node == request->node && op->call_seq >= failover->call_seq &&
			op->call_seq < request->return_seq)
			return false;
	}
	return failover != NULL;
}

/* Reports a read that missed a write, if a failover explains it. Other causes are left to need_order. */
static void blame_failover(struct play *p, const struct op *write, const struct op *read)
{
	bool old_writer = went_to_old_leader(p, write), old_reader = went_to_old_leader(p, read);
	const struct op *failover = failover_before(p, old_writer ? write : read);
	if (!failover || (!old_writer && !old_reader && failover->return_seq < write->call_seq))
		return;
	FAIL_OPS(p, OPS(write, failover, read),
		.rule = old_writer || old_reader ? "fencing: a replaced leader completes no requests" :
			"durability: an acknowledged write survives a failover",
		.expected = play_text(p, "a read of key %s returns %lld or a newer value, because %s acknowledged that write at %s",
			play_quote(p, json_member(write->request, "key")), (long long)value_in(p, write->request),
			play_node_name(p, write->node), say_time(p, write->return_ns)),
		.seen = play_text(p, "%s became the leader at %s; %s", play_node_name(p, failover->node),
			say_time(p, failover->return_ns), say_answer(p, read)),
		.hint = old_writer ?
			"the old leader committed this write after the failover. Does every follower reject its old epoch"
			IF_CRASH(", even after a restart") "?" :
			old_reader ? "does a leader confirm that it still leads before it answers a read? Does every follower reject its "
			"old epoch?" :
			"which logs did the new leader compare, and which one did it adopt? Compare their epochs first, then lengths."
			IF_CRASH(" Does a node save its log and the log's epoch in one step, even if the new log is shorter?")
			IF_DELAY(" Did it count a delayed reply from an earlier epoch?"));
}

/* Finds a read whose value had been overwritten by an acknowledged write before the read was sent. */
static void check_failovers(struct play *p)
{
	const struct history *h = play_history(p);
	for (size_t r = 0; r < history_count(h); r++) {
		const struct op *read = history_at(h, r), *source = NULL;
		if (read->status != OP_OK || strcmp(read->f, "read") != 0)
			continue;
		struct slice key = json_member(read->request, "key"), value = json_member(read->answer, "value");
		bool is_empty = !value.s || slice_is(value, "null");
		for (size_t w = 0; w < r; w++) {
			const struct op *write = history_at(h, w);
			if (write->status != OP_OK || !is_write(write) || !slice_eq(json_member(write->request, "key"), key))
				continue;
			if (write->return_seq < read->call_seq && (is_empty || (source && source->return_seq < write->call_seq)))
				blame_failover(p, write, read);
			if (!is_empty && json_same(json_member(write->request, "value"), value))
				source = write;
		}
	}
}

static void check_safety(struct play *p)
{
	if (has_mode(p, "async")) {
		check_async(p);
	} else if (has_mode(p, "sync")) {
		need_followers_refuse(p);
		need_fenced_failovers(p);
		check_failovers(p);
		check_sync(p);
	} else {
		check_chain(p);
	}
}

/* --- liveness --- */

/* Waits for a request that must succeed. A safety violation is reported first, because it is often the cause. */
static const struct op *demand(struct play *p, const struct op *op, const char *because, const char *hint)
{
	play_wait(p, op);
	need_keys(p, op);
	if (op->status == OP_OK)
		return op;
	check_safety(p);
	FAIL_OPS(p, OPS(op), .kind = FINDING_LIVENESS, .rule = play_text(p, "a node answers %s", op->f),
		.expected = play_text(p, "%s_ok within 5 s, because %s", op->f, because), .seen = say_answer(p, op), .hint = hint);
}

static const struct op *demand_access(struct play *p, int node, enum request type, int64_t key)
{
	const struct op *op = send_request(p, node, type, key);
	if (has_mode(p, "async"))
		return demand(p, op, "asynchronous replication never waits for another node",
			"can the leader acknowledge a write, and a follower serve a read, from its own log alone?");
	if (has_mode(p, "sync"))
		return demand(p, op, "this node is the leader and can reach a majority",
			"which acknowledgements is the leader waiting for? Does it resend entries, and can a follower that fell behind "
			"or has a different log catch up?");
	if (type == READ && node == tail_of(store_of(p)->chain))
		return demand(p, op, "this node is the tail", "can the tail serve reads from its own log, without any message?"
			IF_RESTART(" Does it still know the chain after a restart?"));
	return demand(p, op, "every node of the chain is up and can reach its neighbours",
		"follow the request along the chain and back. Does each node talk to its current neighbours, and resend the entries "
		"that the tail has not acknowledged?");
}

static void write_at(struct play *p, lane_set at, int64_t n)
{
	for (int64_t i = 0; i < n; i++)
		demand_access(p, lane_first(at), WRITE, store_of(p)->writes % KEYS);
}

static void read_at(struct play *p, lane_set at, int64_t unused)
{
	(void)unused;
	for (; at; at &= at - 1)
		for (int64_t key = 0; key < store_of(p)->keys; key++)
			demand_access(p, lane_first(at), READ, key);
}

/* The first follower's read that differs from the leader's, or NULL. */
static const struct op *find_divergence(struct play *p, const struct op **at_leader)
{
	for (int64_t key = 0; key < store_of(p)->keys; key++) {
		*at_leader = demand_access(p, 0, READ, key);
		for (int node = 1; node < play_nodes(p); node++) {
			const struct op *read = demand_access(p, node, READ, key);
			if (value_in(p, read->answer) != value_in(p, (*at_leader)->answer))
				return read;
		}
	}
	return NULL;
}

static void need_convergence(struct play *p, lane_set unused, int64_t none)
{
	const struct op *at_leader = NULL, *read;
	int64_t deadline_ms = play_elapsed_ms(p) + CONVERGE_MS;
	(void)unused, (void)none;
	for (bool late = false; (read = find_divergence(p, &at_leader)) && !late; late = play_elapsed_ms(p) >= deadline_ms)
		play_for(p, CONVERGE_MS / 6);
	if (!read)
		return;
	check_safety(p);
	FAIL_OPS(p, OPS(at_leader, read), .kind = FINDING_LIVENESS,
		.rule = "convergence: every follower catches up with the leader",
		.expected = play_text(p, "the same value for key %s on every node, 3 s after the last write and fault",
			play_quote(p, json_member(read->request, "key"))),
		.seen = play_text(p, "%s, but %s", say_answer(p, at_leader), say_answer(p, read)),
		.hint = "does the leader resend each write until it is acknowledged" IF_CRASH(", even after a restart")
			"? Does the follower apply writes in the leader's order?");
}

/* The nodes have converged, so each must accept every token, however old it is. */
static void resume_sessions(struct play *p)
{
	for (int client = 0; client < CLIENTS_MAX; client++) {
		struct slice token = store_of(p)->token[client];
		for (int node = 0; token.s && node < play_nodes(p); node++)
			demand(p, play_send(p, node, "%s", request_body(p, READ, 0, token)), "this node has caught up with the leader",
				"compare the token in the read with this node's log. Is the read held although the log is long enough?"
				IF_CRASH(" Does a token still mean the same position after a restart?"));
	}
}

static void judge_async(struct play *p)
{
	if (day_is_whole(p)) {
		need_convergence(p, 0, 0);
		resume_sessions(p);
	}
	if (day_is_whole(p) && play_test(p)->storms) {
		write_at(p, lane_bit(0), 1);
		need_convergence(p, 0, 0);
	}
	check_safety(p);
}

static void owe_replies_during_faults(struct play *p)
{
	day_set_reply_limit(p, REPLY_MS);
}

/* need_odd_refused sends an object, which a node can reject just because its name is not in it. */
static void need_chain_validated(struct play *p)
{
	static const char body[] = "{\"type\":\"failover\",\"epoch\":2,\"chain\":7}";
	const struct op *op = play_ask(p, 0, "%s", body);
	if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
		FAIL_OPS(p, OPS(op), .rule = "a malformed request is rejected", .seen = say_answer(p, op),
			.expected = play_text(p, "error %d in answer to %s", ERROR_MALFORMED, body),
			.hint = "does your failover handler check that `chain` is a list before it uses it?");
}

static void judge_chain(struct play *p)
{
	if (day_is_whole(p)) {
		read_at(p, scene_all(p), 0);
		write_at(p, lane_bit(0), 1);
	}
	check_safety(p);
	need_odd_refused(p);
	if (play_test(p)->day.garbage && day_is_whole(p))
		need_chain_validated(p);
}

/* --- scripts --- */

/* Writes without a reply may take effect at any time. They all use key 0, so that they hide no loss on other keys. */
static void attempt_all(struct play *p, int node, enum request type, int64_t n)
{
	const struct op *last = NULL;
	for (int64_t i = 0; i < n; i++)
		last = play_send_body(p, -1, node, slice_of(request_body(p, type, type == READ ? i : 0, SLICE_NONE)), ATTEMPT_MS);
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
	play_wait(p, send_request(p, lane_first(at), READ, key));
}

/* The followers had converged, and have been restarted while the leader is down. */
static void need_unchanged(struct play *p, lane_set at, int64_t unused)
{
	(void)unused;
	for (int64_t key = 0; key < KEYS; key++) {
		const struct op *before = NULL, *read = demand_access(p, lane_first(at), READ, key);
		for (size_t i = 0; history_at(play_history(p), i) != read; i++) {
			const struct op *op = history_at(play_history(p), i);
			if (op->node == read->node && !is_write(op) && json_get_int(play_json(p, op->request), "key", -1) == key)
				before = op;
		}
		if (before && value_in(p, before->answer) != value_in(p, read->answer))
			FAIL_OPS(p, OPS(before, read), .rule = "durability: a follower keeps its log across a restart",
				.expected = play_text(p, "the same value for key %lld as before the restart", (long long)key),
				.seen = play_text(p, "%s; after the restart, %s", say_answer(p, before), say_answer(p, read)),
				.hint = "does a follower save each entry before it serves it, and load its log in init?");
	}
}

/* Skips an epoch, which promote_late can use. */
static const struct op *send_failover(struct play *p, lane_set at)
{
	store_of(p)->epoch += 2;
	return play_send(p, lane_first(at), "{\"type\":\"failover\",\"epoch\":%lld}", (long long)store_of(p)->epoch);
}

static void demand_failover(struct play *p, const struct op *op)
{
	demand(p, op, "the epoch is new and this node can reach a majority",
		"which nodes is the new leader waiting for? A majority, including itself, must be enough, and messages can be lost");
}

static void promote(struct play *p, lane_set at, int64_t unused)
{
	(void)unused;
	demand_failover(p, send_failover(p, at));
}

/* A node is promoted twice, and another leads in between. The first reply that it gets the second time is a delayed
 * one from the first time, whose log lacks that leader's writes. */
static void promote_twice(struct play *p, lane_set at, int64_t writes)
{
	enum { HOLD_MS = 60000, DELIVERY_MS = 30 };
	lane_set other = play_some(p, scene_all(p) & ~at, 1);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = other, .to = at, .mean_ns = HOLD_MS * NS_PER_MS });
	promote(p, at, 0);
	play_for(p, DELIVERY_MS);
	scene_alone(p, at);
	promote(p, other, 0);
	write_at(p, other, writes);
	const struct op *second = send_failover(p, at);
	play_for(p, DELIVERY_MS);
	play_heal(p);
	demand_failover(p, second);
}

static bool has_sent(struct play *p, void *node)
{
	const struct event *e = trace_at(play_trace(p), trace_count(play_trace(p)));
	return e->kind == EVENT_SEND && e->src == *(const int *)node;
}

/* The leader has just been promoted, and only `at` can hear it. That follower crashes while it saves the leader's log.
 * If it writes several files, only the first survives, and its acknowledgement is lost. */
static void crash_while_saving(struct play *p, lane_set at, int64_t unused)
{
	int follower = lane_first(at);
	(void)unused;
	if (!play_steps_are_exact(p) || !play_watch_writes(p, at) || !play_until(p, has_sent, &follower, ATTEMPT_MS))
		return;
	scene_alone(p, scene_all(p));
	play_kill(p, follower);
	if (!play_is_partial(p))
		play_tear(p, follower);
	play_for(p, ATTEMPT_MS);
	scene_start(p, at);
}

static void need_refusals(struct play *p, lane_set at, int64_t unused)
{
	(void)unused;
	for (; at; at &= at - 1)
		for (enum request type = WRITE; type <= READ; type++) {
			const struct op *op = send_request(p, lane_first(at), type, 0);
			play_wait(p, op);
			need_refused_by_follower(p, op);
		}
}

/* An operator's request that was overtaken by the latest one. `more` has its other fields. */
static void need_old_epoch_rejected(struct play *p, int node, const char *more)
{
	const char *body = play_text(p, "{\"type\":\"failover\",\"epoch\":%lld%s}", (long long)store_of(p)->epoch - 1, more);
	const struct op *op = play_send_body(p, -1, node, slice_of(body), ATTEMPT_MS);
	play_wait(p, op);
	if (op->status == OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "fencing: an old epoch never replaces a newer one",
			.expected = play_text(p, "error 22 or no reply, because a majority is in epoch %lld",
				(long long)store_of(p)->epoch),
			.seen = play_text(p, "%s, to %s", say_answer(p, op), body),
			.hint = "does every node compare a request's epoch with the highest that it has seen"
				IF_CRASH(", and keep that on disk") "? Does this node count a rejection toward its majority?");
}

static void promote_late(struct play *p, lane_set at, int64_t unused)
{
	(void)unused;
	need_old_epoch_rejected(p, lane_first(at), "");
}

/* Leaves each node only the links to its successor and to the nodes before it. */
static void cut_shortcuts(struct play *p, lane_set unused, int64_t none)
{
	(void)unused, (void)none;
	for (int node = 0; node + 2 < play_nodes(p); node++)
		play_cut_one_way(p, lane_bit(node), scene_all(p) & ~(lane_bit(node + 2) - 1));
}

static const struct scene_word words[] = {
	{ .name = "write", .act = write_at }, { .name = "read", .act = read_at }, { .name = "attempt", .act = attempt },
	{ .name = "converge", .act = need_convergence }, { .name = "promote", .act = promote },
	{ .name = "overtaken", .act = promote_late }, { .name = "shortcuts", .act = cut_shortcuts },
	{ .name = "unchanged", .act = need_unchanged }, { .name = "twice", .act = promote_twice },
	{ .name = "refuse", .act = need_refusals }, { .name = "tear", .act = crash_while_saving },
	{ .name = "await", .act = attempt_patiently }, { 0 },
};

static void play_script(struct play *p)
{
	scene_play(p, play_test(p)->script, words);
	check_safety(p);
}

/* --- after random faults in mode sync --- */

/* The leader of the highest epoch must still serve, without a further failover. Then any node takes over, and crashes
 * together with as many others as the next leader can do without. */
static void judge_failovers(struct play *p)
{
	struct store *s = store_of(p);
	if (day_is_whole(p)) {
		if (s->epoch == 1 || s->epoch == s->leader_epoch)
			read_at(p, lane_bit(s->leader), 0);
		lane_set leader = play_some(p, scene_all(p), 1);
		const struct op *last = play_send(p, lane_first(leader), "%s", play_test(p)->part->last);
		s->epoch = json_get_int(play_json(p, last->request), "epoch", 0);
		demand_failover(p, last);
		read_at(p, leader, 0);
		write_at(p, leader, 1);
		scene_kill(p, leader | play_some(p, scene_all(p) & ~leader, (play_nodes(p) - 1) / 2 - 1));
		leader = play_some(p, scene_here(p), 1);
		promote(p, leader, 0);
		read_at(p, leader, 0);
	}
	check_safety(p);
}

/* --- failures in a chain --- */

static const char *chain_field(struct play *p, lane_set chain)
{
	const char *names = "";
	for (; chain; chain &= chain - 1)
		names = play_text(p, "%s%s\"%s\"", names, *names ? "," : "", play_node_name(p, lane_first(chain)));
	return play_text(p, ",\"chain\":[%s]", names);
}

/* Tells the survivors, from the tail to the head. Skips an epoch, as send_failover does. */
static void remove_from_chain(struct play *p, int failed)
{
	struct store *s = store_of(p);
	s->chain &= ~lane_bit(failed);
	s->epoch += 2;
	for (lane_set rest = s->chain; rest; rest &= ~lane_bit(tail_of(rest))) {
		demand(p, play_send(p, tail_of(rest), "{\"type\":\"failover\",\"epoch\":%lld%s}", (long long)s->epoch,
			chain_field(p, s->chain)), "the epoch is new",
			"in a chain, a node can adopt the new chain without waiting for any other node");
		play_for(p, 5);
	}
	s->leader = lane_first(s->chain);
}

/* Crashes a node while writes are in flight, and then restarts a survivor, which must remember the new chain. */
static void fail_in_chain(struct play *p, int failed)
{
	struct store *s = store_of(p);
	play_workload_start(p, &(struct workload){ .clients = 4, .duration_ms = 2 * DETECT_MS, .rate = 200,
		.timeout_ms = ATTEMPT_MS, .next = next_roaming });
	play_for(p, DETECT_MS);
	play_kill(p, failed);
	play_for(p, DETECT_MS);
	if (!play_is_up(p, failed)) /* shrink may have left the crash out */
		remove_from_chain(p, failed);
	play_workload_wait(p);
	write_at(p, lane_bit(s->leader), 1);
	int survivor = play_one(p, s->chain);
	play_kill(p, survivor);
	scene_start(p, lane_bit(survivor));
	if (2 * lane_set_count(s->chain) > play_nodes(p) && !play_is_partial(p))
		need_old_epoch_rejected(p, survivor, chain_field(p, s->chain | lane_bit(failed)));
	read_at(p, s->chain, 0);
	write_at(p, lane_bit(s->leader), 1);
}

/* A middle node, then the head and the tail in an order that the seed chooses. */
static void play_chain_crashes(struct play *p)
{
	int last = play_nodes(p) - 1;
	bool head_first = play_seed(p) % 2;
	fail_in_chain(p, play_one(p, scene_all(p) & ~lane_bit(0) & ~lane_bit(last)));
	fail_in_chain(p, head_first ? 0 : last);
	fail_in_chain(p, head_first ? last : 0);
	check_safety(p);
}

/* Nodes fail for good while the network misbehaves, in some runs until only one is left. Survivors restart. */
static void play_chain_storm(struct play *p)
{
	enum { STORM_MS = 1200 };
	struct store *s = store_of(p);
	struct rng *rng = play_rng(p);
	int64_t failures = rng_between(rng, 1, play_nodes(p) - 1), step_ms = STORM_MS / (2 * failures);
	storm_begin(p, GALE, STORM_MS, NULL);
	play_workload_start(p, &(struct workload){ .clients = 8, .duration_ms = STORM_MS, .rate = 120, .count = 300,
		.timeout_ms = storm_patience_ms(rng), .next = next_roaming });
	for (int64_t i = 0; i < failures; i++) {
		int failed = play_one(p, s->chain);
		play_for(p, rng_between(rng, step_ms / 2, step_ms));
		play_kill(p, failed);
		play_for(p, rng_below(rng, 2) ? 0 : rng_between(rng, 0, step_ms));
		if (!play_is_up(p, failed))
			remove_from_chain(p, failed);
		lane_set restarted = play_some(p, s->chain, (int)rng_below(rng, 3));
		scene_kill(p, restarted);
		scene_start(p, restarted);
	}
	play_workload_wait(p);
	storm_end(p);
	play_heal(p);
	read_at(p, s->chain, 0);
	write_at(p, lane_bit(s->leader), KEYS);
	read_at(p, s->chain, 0);
	check_safety(p);
}

/* --- tables --- */

static const struct call calls[] = {
	{ "write {key:int value:int token?:any}", "write_ok {token?:any}",
		"sets a key. Only the leader must accept it", NULL },
	{ "read {key:int token?:any}", "read_ok {value?:any token?:any}",
		"returns the key's value, or null if it has none", NULL },
	{ "failover {epoch:int chain?:[text]}", "failover_ok {}",
		"begins a new epoch, with this node as the leader or with a new chain", NULL },
	{ 0 },
};

static const char *why_no_session_reply(struct play *p, const struct op *op)
{
	(void)p;
	return is_write(op) ? NULL : "a read with a token must be answered once the node has caught up. What wakes it up?";
}

static const char *why_no_async_reply(struct play *p, const struct op *op)
{
	(void)p, (void)op;
	return "can the leader acknowledge a write, and a follower serve a read, from its own log alone"
		IF_RESTART(", even right after a restart") "?";
}

#define WITH_FAILOVERS .next = next_with_failovers, .each = follow_failover, \
	.last = "{\"type\":\"failover\",\"epoch\":1000000}", .judge = judge_failovers
static const struct part
	async = { .id = "async", .title = "asynchronous replication", .next = next_sticky, .settle_ms = 1,
		.judge = judge_async },
	session = { .id = "session", .title = "session guarantees", .next = next_roaming, .each = keep_token,
		.settle_ms = 1, .unanswered = why_no_session_reply, .judge = judge_async },
	available = { .id = "async", .title = "asynchronous replication", .begin = owe_replies_during_faults,
		.next = next_sticky, .settle_ms = 1, .unanswered = why_no_async_reply, .judge = judge_async },
	synchronous = { .id = "sync", .title = "synchronous replication" },
	failover = { .id = "failover", .title = "failover with epochs", WITH_FAILOVERS },
	chain = { .id = "chain", .title = "chain replication", .next = next_roaming, .settle_ms = 1,
		.judge = judge_chain },
	/* Its variants need every mode, so it belongs to none of their parts. */
	storm = { .id = "storm", .title = "randomized faults", WITH_FAILOVERS };

#define IN(group, mode, n) .part = &(group), .config = "{\"mode\":\"" mode "\"}", .nodes = (n)
#define SCRIPT .play = play_script, .script
#define UNRELIABLE(ms) .network = { .mean_ns = (ms) * NS_PER_MS, .dist = DIST_EXPONENTIAL, .loss_million = 30000, \
	.dup_million = 300000, .reorder_million = 200000 }

#define STORM_DAY .clients = 6, .rate = 50, .ms = 1500, .count = 300, .weather = "storm for 1500ms"
#define STORM_BOUNDS .max_nodes = 5, .no_backoff = true

static const struct test other_modes[] = {
	{ IN(session, "async", 3), .day = { STORM_DAY }, .swarm = { STORM_BOUNDS } },
	{ IN(chain, "chain", 3), .day = { STORM_DAY }, .swarm = { STORM_BOUNDS } },
	{ IN(available, "async", 3), .day = { STORM_DAY, .answered = 100 }, .swarm = { STORM_BOUNDS } },
	{ IN(chain, "chain", 4), .play = play_chain_storm,
		.swarm = { STORM_BOUNDS, .min_nodes = 3, .without = SWARM_PAUSE, .longest_ms = 1000 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "async-one", .title = "one node stores values", .points = 3, IN(async, "async", 1),
		.day = { .count = 40, .answered = 100 } },
	{ .id = "async-copy", .title = "followers copy the log over a bad network", .points = 8, IN(async, "async", 3),
		.needs = NEEDS_BITE, .day = { .clients = 6, .rate = 300, .count = 200, .answered = 100, .linger_ms = 100,
		.weather = "loss nodes > nodes 30%; duplicate nodes > nodes 30%; reorder nodes > nodes 50%" } },
	{ .id = "async-partition", .title = "no request waits for another node", .points = 6, IN(async, "async", 3),
		SCRIPT = "write n1 4; converge; alone all; write n1 6; read all; for 20000; heal; converge" },
	{ .id = "async-restart", .title = "the leader and the followers restart", .points = 6, IN(async, "async", 3),
		SCRIPT = "write n1 4; converge; kill n2; write n1 4; kill n1; start n1 n2; converge; write n1 2; converge; "
			"kill n1 n3; start n3; unchanged n3; start n1; write n1 3; converge" },
	{ .id = "session-lag", .title = "clients move between lagging followers", .points = 10, IN(session, "async", 3),
		.day = { .clients = 6, .rate = 200, .count = 300, .answered = 100,
		.weather = "latency n1 > n2 20ms; latency n1 > n3 100ms" } },
	{ .id = "session-faults", .title = "sessions survive partitions and restarts", .points = 7, IN(session, "async", 3),
		.day = { .clients = 6, .rate = 80, .ms = 3000, .answered = 90, .weather = "latency nodes > nodes 20ms; "
		"duplicate nodes > nodes 20%; 500ms cut n1 > n2 for 400ms; 1300ms kill n3 for 200ms; 2s kill n1 for 200ms" } },
	{ .id = "sync-majority", .title = "a write needs a majority, and no more", .points = 10, IN(synchronous, "sync", 5),
		UNRELIABLE(2), SCRIPT = "l = n1; write l 6; refuse all-l; read l; a = 2 of all-l; kill a; write l 6; read l; "
			"b = 1 of here-l; kill b; attempt l 3; start a; refuse a; write l 3; read l; kill l; start l; read l; write l 1" },
	{ .id = "failover-stale", .title = "a follower that lags is promoted", .points = 10, IN(failover, "sync", 3),
		UNRELIABLE(2), SCRIPT = "write n1 3; a = n1; 3 x (b = 1 of all-a; c = all-ab; alone b; write a 4; kill a c; "
			"start c; heal; promote b; read b; write b 2; start a; a = b)" },
	{ .id = "failover-fence", .title = "the old leader is still running", .points = 10, IN(failover, "sync", 3),
		SCRIPT = "l = n1; write l 3; a = 1 of all-l; b = all-la; alone l; promote a; write a 3; attempt l 12; "
			"kill a b; start b; heal; attempt l 3; promote l; read l; start a; write l 3; "
			"overtaken b; read l; write l 1; alone b; promote l; for 30; heal; overtaken b; write l 1; "
			"twice a 3; read a; "
			/* a follower crashes while it saves a new leader's log */
			"alone b; write a 4; alone a; promote l; tear b; alone l; promote b; read b; "
			/* a follower restarts when it has been fenced, but has no entry of the new epoch */
			"heal; write b 1; for 30; alone b; promote a; alone all; kill l; start l; alone a; attempt b 3; heal; read a; "
			/* a follower restarts when a shorter log has replaced its own, and it alone has a committed write */
			"for 30; alone a; attempt a 12; promote l; for 30; alone b; write l 1; kill l a; start a; heal; promote b; "
			"read b" },
	{ .id = "chain-path", .title = "writes travel along the chain", .points = 6, IN(chain, "chain", 4), UNRELIABLE(2),
		.needs = MAY_MISS, SCRIPT = "shortcuts; 3 x (write n1 3; read n4); alone n4; attempt n1 3; await n2 1; read n4; "
			"kill n4; start n4; read n4; heal; write n1 1" },
	{ .id = "chain-reads", .title = "reads at every node are linearizable", .points = 6, IN(chain, "chain", 4),
		.day = { .clients = 8, .count = 250, .answered = 100,
		.weather = "latency nodes > nodes 10ms; duplicate nodes > nodes 20%; reorder nodes > nodes 20%" } },
	{ .id = "chain-crash", .title = "the middle, the head and the tail fail", .points = 8, IN(chain, "chain", 5),
		.network = { .mean_ns = 8 * NS_PER_MS, .dist = DIST_EXPONENTIAL }, .play = play_chain_crashes },
	{ .id = "chain-garbage", .title = "malformed requests are harmless", .points = 3, IN(chain, "chain", 3),
		.day = { .garbage = true, .answered = 100 } },
	{ STORMS, .points = 7, IN(storm, "sync", 3), .day = { STORM_DAY, .node = CHOSEN_BY_LAB },
		.swarm = { STORM_BOUNDS, .variants = other_modes } },
	{ 0 },
};

const struct lab lab_replication = {
	.id = "replication", .title = "leader-follower and chain replication", .stage = 3, .kind = LAB_LINES,
	.tests = tests, .calls = calls, .docker = true,
};

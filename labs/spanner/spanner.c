/* spanner.c - transactions across shards: Percolator's protocol (Peng and Dabek 2010), first with a timestamp oracle,
 * and then with Spanner's TrueTime (Corbett et al. 2012).
 *
 * Messages may be lost, duplicated and reordered, any node may crash, and wall clocks are wrong by less than epsilon.
 * The shards' interface is prescribed, so the grader can test a shard alone, and leave locks behind as a dead
 * coordinator would (spanner_shard.c). Histories must satisfy snapshot isolation in real-time order. */
#include "claims.h"
#include "field.h"
#include "live_setup.h"
#include "message_fault.h"
#include "model_bounds.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "parts/state_reads.h"
#include "parts/txn_rules.h"
#include "scene.h"
#include "situation.h"
#include "spanner.h"
#include "swarm.h"
#include "txn_workload.h"
#include "validation.h"

enum { N1, N2, N3, LINK_MS = 10, SKEW_MS = 45, WIDEST_SKEW_MS = 49, PLANTED = 7, ABORTED = 30 };

static const struct call calls[] = {
	{ "read {key:int ts:int}", "read_ok {value?:[int] lock?:int primary?:int}",
		"returns the value at ts, or the lock that hides it", NULL, CALL_READS | CALL_NOT_POLLED, .to = "any by key",
		.example = "key=13" },
	{ "prewrite {key:int value:[int] start_ts:int primary:int}", "prewrite_ok {granted:bool}",
		"locks the key, and stores the new value with the lock", NULL, CALL_WRITES, .to = "any by key",
		.example = "key=13 primary=13" },
	{ "commit {key:int start_ts:int commit_ts:int}", "commit_ok {committed:bool}",
		"turns the lock into a version", NULL, CALL_WRITES, .to = "any by key", .example = "key=13" },
	{ "rollback {key:int start_ts:int}", "rollback_ok {commit_ts:int}",
		"aborts the write and returns 0, unless it has committed", NULL, CALL_WRITES, .to = "any by key",
		.example = "key=13" },
	{ "timestamp {}", "timestamp_ok {ts:int}", "returns a timestamp above all earlier ones. Sent to n1", NULL,
		CALL_WRITES, .to = "n1" },
	{ "txn {txn:[[any]]}", "txn_ok {txn:[[any]]}", "runs a transaction, and returns it with the reads filled in",
		"30: aborted", CALL_WRITES },
	{ 0 },
};

/* --- one shard --- */

static void play_versions(struct play *p) { shard_exercise(p, 0, 40); }
static void play_locks(struct play *p) { shard_exercise(p, SHARD_CONFLICTS, SHARD_REQUESTS_MAX); }
static void play_restart(struct play *p) { shard_exercise(p, SHARD_CONFLICTS | SHARD_CRASHES, 120); }
static void play_oracle(struct play *p) { shard_exercise(p, SHARD_TIMESTAMPS | SHARD_CRASHES, 45); }

static void play_shard_storm(struct play *p)
{
	shard_exercise(p, SHARD_CONFLICTS | SHARD_CRASHES | SHARD_TIMESTAMPS, 60);
}

/* --- histories --- */

/* -1 if n1 is the timestamp oracle. */
static int64_t epsilon_ms(struct play *p)
{
	const char *config = play_test(p)->config;
	return config ? field_int_or(slice_of(config), "epsilon_ms", -1) : -1;
}

static const char *hint_for(struct play *p, const struct txn_anomaly *x)
{
	bool has_truetime = epsilon_ms(p) >= 0;
	if (has_truetime && x->order != TXN_ANY_ORDER)
		return "is there a commit wait: does the reply wait until earliest > commit_ts?";
	if (x->kind == TXN_G1A || x->kind == TXN_DIRTY_UPDATE)
		return "an append took effect although its client was told of an abort. Does the coordinator abort only if "
			"its primary cannot commit?";
	if (x->kind == TXN_INTERNAL || x->kind == TXN_FUTURE_READ)
		return "does a transaction read each key once, at start_ts, and then apply its own appends to that list?";
	if (x->kind == TXN_LOST_UPDATE || x->kind == TXN_INCOMPATIBLE)
		return "one append has replaced another in the same key. Does a refused prewrite or primary commit abort the "
			"transaction?";
	if (x->kind != TXN_G_SINGLE && x->kind != TXN_NONADJACENT)
		return "follow the messages for the keys in the verdict, and compare their timestamps";
	return has_truetime ? "a read missed an append. Do the reads wait until earliest > start_ts, and for locks?" :
		"a read missed an append. Compare the reader's start_ts with the writer's commit_ts. Do reads wait for locks?";
}

static void begin(struct play *p)
{
	txn_begin(p, &(struct txn_workload){ .models = "strong-snapshot-isolation", .uniform_keys = true, .hint = hint_for,
		.key_count = (int)swarm_range(p, "keys", 2, 6, 10), .max_writes_per_key = 12,
		.max_txn_length = (int)swarm_range(p, "transaction length", 2, 4, 6) });
}

static void each(struct play *p, const struct op *op)
{
	txn_each(p, op);
	need_own_writes(p, op);
}

static void judge(struct play *p)
{
	need_protocol(p);
	need_isolation(p);
	if (!day_is_whole(p))
		return;
	need_final_state(p);
	need_writes_in_messages(p);
	if (play_test(p)->day.answered == 100 && play_supports(p, EXACT_TIME, "the minimum share of commits"))
		need_commits(p, 15);
	need_commit_at_each_node(p);
}

/* --- single transactions --- */

static int64_t fresh_key(struct play *p, int shard)
{
	for (;;) {
		int64_t key = txn_reserve_key(p);
		if (shard_of(p, key) == shard)
			return key;
	}
}

static const struct op *send_appends(struct play *p, int node, int64_t x, int64_t y, int64_t value)
{
	return txn_send(p, node, (const struct txn_micro[]){ { .f = TXN_APPEND, .key = x, .value = value },
		{ .f = TXN_APPEND, .key = y, .value = value } }, 2);
}

static const struct op *send_reads(struct play *p, int node, int64_t x, int64_t y)
{
	return txn_send(p, node, (const struct txn_micro[]){ { .f = TXN_READ, .key = x }, { .f = TXN_READ, .key = y } }, 2);
}

static const struct op *need_commit_by(struct play *p, int rule, const struct op *op, const char *hint)
{
	play_wait(p, op);
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "Progress: a transaction without a write conflict commits",
			.kind = FINDING_LIVENESS, .lesson_rule = rule,
			.expected = play_text(p, "txn_ok in reply to %s", play_quote(p, op->request)), .seen = say_answer(p, op),
			.hint = hint);
	need_keys(p, op);
	each(p, op);
	return op;
}

static const struct op *need_commit(struct play *p, const struct op *op, const char *hint)
{
	return need_commit_by(p, RULE_PROGRESS, op, hint);
}

static struct finding_subject key_subject(struct play *p, int64_t key, const struct op *origin)
{
	return (struct finding_subject)SUBJECT("key", play_text(p, "%lld", (long long)key), origin ? origin->call_seq : 0);
}

static struct finding_claim claim_list(struct play *p, const struct op *reader, const struct txn_micro *read)
{
	const char *list = read->list_n == 1 ? play_text(p, "[%lld]", (long long)read->list[0]) :
		play_text(p, "%zu values", (size_t)read->list_n);
	return (struct finding_claim)CLAIM_WRONG(reader->return_seq,
		play_text(p, "returned %s", read->list_n ? list : "[]"));
}

/* The reply to the latest commit, rollback or prewrite of this key that a client or the grader has sent. */
static struct finding_claim claim_last_write(struct play *p, int64_t key, const struct op *reader)
{
	struct finding_claim claim = { 0 };
	FOR_OPS(op, p, NULL) {
		const struct txn *t = op_is(op, "txn") && op != reader ? txn_of(p, op) : NULL;
		bool writes = !op_is(op, "read") && field_int_or(op->request, "key", -1) == key;
		for (size_t i = 0; t && i < t->micro_n; i++)
			writes |= t->micro[i].f != TXN_READ && t->micro[i].key == key;
		if (writes && op->answer.n)
			claim = (struct finding_claim)CLAIM(op->return_seq, op->status == OP_OK ?
				play_text(p, "answered %s_ok", op->f) : play_text(p, "answered error %d", op->code));
	}
	return claim;
}

/* The reply to the latest request, which is the grader's read of a shard. */
static uint64_t last_reply(struct play *p)
{
	return history_at(play_history(p), history_count(play_history(p)) - 1)->return_seq;
}

static const struct op *read_both(struct play *p, int node, int64_t x, int64_t y)
{
	bool has_abandoned_locks = strcmp(play_test(p)->part->id, "recovery") == 0;
	return need_commit_by(p, has_abandoned_locks ? RULE_LOCK_RESOLUTION : RULE_PROGRESS, send_reads(p, node, x, y),
		"does a reader retry a locked key, and after 500 ms resolve the lock through its primary?");
}

/* Both reads return the list [value], or both the empty list if the value is 0. */
static void need_both(struct play *p, int rule, const struct op *reader, int64_t value, const char *why,
	const char *hint)
{
	const struct txn *t = txn_of(p, reader);
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++)
		if (m->list_n != (value != 0) || (value && m->list[0] != value))
			FAIL_OPS(p, OPS(reader),
				.rule = "Atomicity: a snapshot has all writes of a committed transaction, and no others",
				.expected = play_text(p, "%s in both keys, because %s",
					value ? play_text(p, "[%lld]", (long long)value) : "[]",
					why), .seen = say_answer(p, reader), .hint = hint, .kind = FINDING_SAFETY,
				.lesson_rule = rule, .subject = key_subject(p, m->key, NULL),
				.claims = { claim_last_write(p, m->key, reader), claim_list(p, reader, m) });
}

/* The shard that owns the key has the write, as a version or still as a lock. */
static void need_stored(struct play *p, const struct op *writer, int64_t key)
{
	const json_t *reply = shard_read(p, key, shard_timestamp(p));
	if (!shard_shows_lock(reply) && json_array_size(json_object_get(reply, "value")) != 1)
		FAIL_OPS(p, OPS(writer), .rule = "A transaction writes to the shards of its keys", .kind = FINDING_SAFETY,
			.expected = play_text(p, "a read of key %lld at a new timestamp finds the append", (long long)key),
			.seen = play_text(p, "%s has neither a lock nor that value", play_node_name(p, shard_of(p, key))),
			.hint = "does key k go to node_ids[k mod the cluster size]? Do both timestamps come from n1's oracle?",
			.lesson_rule = RULE_PROTOCOL, .subject = key_subject(p, key, writer),
			.claims = { CLAIM(writer->return_seq, "committed an append"), CLAIM_WRONG(last_reply(p), "lacks it") });
}

static void need_unlocked(struct play *p, const struct op *writer, int64_t key, const char *hint)
{
	enum { PATIENCE_MS = 1000, POLL_MS = 100 };
	for (int ms = 0; ms <= PATIENCE_MS; ms += POLL_MS) {
		play_for(p, POLL_MS);
		if (!shard_shows_lock(shard_read(p, key, shard_timestamp(p))))
			return;
	}
	FAIL_OPS(p, OPS(writer), .rule = "Progress: a finished transaction releases its locks", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "no lock on key %lld, 1 s after the reply", (long long)key), .hint = hint,
		.seen = play_text(p, "%s, but %s still has a lock", say_answer(p, writer),
			play_node_name(p, shard_of(p, key))),
		.lesson_rule = writer->status == OP_OK ? RULE_PROTOCOL : RULE_ABORT, .subject = key_subject(p, key, writer),
		.claims = { CLAIM(writer->return_seq, writer->status == OP_OK ? "committed an append" : "aborted an append"),
			CLAIM_WRONG(last_reply(p), "still has its lock") });
}

static const char secondaries[] = "does the coordinator commit all secondary keys too, after the primary?";

/* The i-th read of the transaction returns a list of this length. */
static void need_length(struct play *p, int rule, const struct op *reader, size_t i, size_t length, const char *why,
	const char *hint)
{
	const struct txn_micro *m = &txn_of(p, reader)->micro[i];
	if (m->list_n != length)
		FAIL_OPS(p, OPS(reader),
			.rule = "Atomicity: a snapshot has all writes of a committed transaction, and no others",
			.expected = play_text(p, "a list of length %zu in key %lld, because %s", length, (long long)m->key, why),
			.seen = play_text(p, "its length is %zu: %s", (size_t)m->list_n, say_answer(p, reader)), .hint = hint,
			.kind = FINDING_SAFETY, .lesson_rule = rule, .subject = key_subject(p, m->key, NULL),
			.claims = { claim_last_write(p, m->key, reader), claim_list(p, reader, m) });
}

/* One transaction has many keys on each shard, and makes one list long. */
static void commit_large(struct play *p)
{
	enum { KEYS = 40, MORE_APPENDS = 140 };
	static const char hint[] = "this transaction has 40 keys, and 141 appends to one of them. Does a table or a buffer "
		"have a fixed size? Does every key get its own read, prewrite and commit?";
	struct txn_micro appends[KEYS + MORE_APPENDS], reads[KEYS];
	for (int i = 0; i < KEYS; i++)
		reads[i] = (struct txn_micro){ .f = TXN_READ, .key = txn_reserve_key(p) };
	for (int i = 0; i < KEYS + MORE_APPENDS; i++)
		appends[i] = (struct txn_micro){ .f = TXN_APPEND, .key = reads[i < KEYS ? i : 1].key, .value = 1000000 + i };
	const struct op *writer = need_commit(p, txn_send(p, N2, appends, ARRAY_LEN(appends)), hint);
	for (int i = 0; i < KEYS; i++)
		need_unlocked(p, writer, reads[i].key, secondaries);
	const struct op *reader = need_commit(p, txn_send(p, N3, reads, KEYS), hint);
	for (size_t i = 0; i < KEYS; i++)
		need_length(p, RULE_REAL_TIME, reader, i, i == 1 ? 1 + MORE_APPENDS : 1,
			"the appends were acknowledged before it began", hint);
}

/* One coordinator runs many transactions at the same time. They share no key. */
static void commit_many(struct play *p)
{
	enum { TXNS = 34 };
	static const char hint[] = "the node coordinated 34 transactions at the same time. Has each its own state, timers "
		"and timestamps, however many there are?";
	const struct op *ops[TXNS];
	int64_t keys[TXNS][2];
	for (int i = 0; i < TXNS; i++) {
		keys[i][0] = txn_reserve_key(p);
		keys[i][1] = txn_reserve_key(p);
		ops[i] = send_appends(p, N2, keys[i][0], keys[i][1], 1 + i);
	}
	for (int i = 0; i < TXNS; i++)
		need_commit(p, ops[i], hint);
	for (int i = 0; i < TXNS; i++)
		ops[i] = send_reads(p, N3, keys[i][0], keys[i][1]);
	for (int i = 0; i < TXNS; i++)
		need_both(p, RULE_REAL_TIME, need_commit(p, ops[i], hint), 1 + i,
			"the appends were acknowledged before it began", hint);
}

static void play_commit(struct play *p)
{
	begin(p);
	for (int node = N1; node <= N3; node++) {
		int64_t x = fresh_key(p, node), y = fresh_key(p, (node + 1) % 3);
		const struct op *writer = need_commit(p, send_appends(p, node, x, y, 1),
			"follow the messages: a timestamp, reads, prewrites, a second timestamp, and the commit of the primary");
		play_for(p, 50); /* for the secondary's commit */
		need_stored(p, writer, x);
		need_stored(p, writer, y);
		need_unlocked(p, writer, x, secondaries);
		need_unlocked(p, writer, y, secondaries);
		need_both(p, RULE_REAL_TIME, read_both(p, (node + 2) % 3, x, y), 1,
			"the appends were acknowledged before it began",
			"does the coordinator commit the secondary keys too? Does each transaction get a new start_ts?");
	}
}

/* --- locks of other transactions --- */

struct planted {
	int64_t primary, secondary, start_ts, commit_ts;
};

/* The grader runs a transaction up to the moment before its commit. */
static struct planted plant_locks(struct play *p, int shard)
{
	struct planted t = { .primary = fresh_key(p, shard) };
	t.secondary = fresh_key(p, (shard + 1) % 3);
	t.start_ts = shard_timestamp(p);
	if (!shard_prewrite(p, t.primary, PLANTED, t.start_ts, t.primary) ||
		!shard_prewrite(p, t.secondary, PLANTED, t.start_ts, t.primary))
		FAIL(p, .rule = "A prewrite is granted exactly if it has no conflict", .expected = "a grant for an unused key",
			.seen = say_answer(p, history_at(play_history(p), history_count(play_history(p)) - 1)),
			.kind = FINDING_OTHER, .hint = "pass mvcc-locks first",
			.lesson_rule = RULE_PREWRITE, .subject = SUBJECT("key",
				play_text(p, "%lld or %lld", (long long)t.primary, (long long)t.secondary), 0),
			.claims = { CLAIM_WRONG(last_reply(p), "refused its prewrite") });
	t.commit_ts = shard_timestamp(p);
	return t;
}

/* A lock from the far future hides nothing from the reads, but makes one prewrite fail. The other key is on a slow
 * link, so its grant comes after the refusal. */
static void abort_on_conflict(struct play *p, bool first_is_taken)
{
	const int64_t keys[] = { fresh_key(p, N2), fresh_key(p, N3) };
	int64_t taken = keys[!first_is_taken], other = keys[first_is_taken], now = shard_timestamp(p);
	if (now <= 0 || now > INT64_MAX / 4 || !shard_prewrite(p, taken, PLANTED, 2 * now + 1000000, taken)) {
		play_skip(p, NULL, "no lock could be placed in the future");
		return;
	}
	play_latency(p, lane_bit(shard_of(p, other)), lane_bit(N1), 3 * LINK_MS, 0, DIST_CONSTANT);
	const struct op *writer = send_appends(p, N1, keys[0], keys[1], 1);
	play_wait(p, writer);
	play_heal(p);
	if (writer->status != OP_FAILED || writer->code != ABORTED)
		FAIL_OPS(p, OPS(writer), .rule = "Abort: a transaction with a refused prewrite gets error 30",
			.expected = play_text(p, "error 30, since a later transaction has locked key %lld", (long long)taken),
			.seen = say_answer(p, writer), .hint = "does the coordinator check the reply to each prewrite?",
			.kind = FINDING_OTHER, .lesson_rule = RULE_ABORT, .subject = key_subject(p, taken, writer),
			.claims = { CLAIM(writer->call_seq, "was to append to it"),
				writer->answer.n ? (struct finding_claim)CLAIM_WRONG(writer->return_seq,
					"sent no error 30") : (struct finding_claim)CLAIM_NEVER(N1, "did not reply") });
	need_unlocked(p, writer, other,
		"does the coordinator roll back all written keys, including those whose prewrite has no reply yet?");
	need_commit(p, txn_send(p, N1, (const struct txn_micro[]){ { .f = TXN_READ, .key = taken },
		{ .f = TXN_APPEND, .key = other, .value = 2 } }, 2),
		"a later transaction has locked a key that this one only reads. "
		"Does it prewrite only the keys that it writes?");
	shard_rollback(p, taken, 2 * now + 1000000);
}

static void play_conflicts(struct play *p)
{
	abort_on_conflict(p, true);
	abort_on_conflict(p, false);
}

static void play_lock_wait(struct play *p)
{
	begin(p);
	for (int node = N1; node <= N3; node++) {
		struct planted t = plant_locks(p, N2);
		const struct op *reader = send_reads(p, node, t.primary, t.secondary);
		int wait_ms = node == N1 || !play_supports(p, EXACT_TIME, "the minimum wait at a lock") ? 200 : 450;
		play_for(p, wait_ms);
		bool committed = shard_commit(p, t.primary, t.start_ts, t.commit_ts);
		if (!committed && play_time_is_exact(p))
			FAIL_OPS(p, OPS(reader), .rule = "Progress: a reader gives a lock's owner time to commit",
				.expected = play_text(p, "the lock is still there %d ms after the reader began", wait_ms),
				.seen = "the owner's commit was refused",
				.hint = "does a reader wait 500 ms before it rolls a transaction back?", .kind = FINDING_LIVENESS,
				.lesson_rule = RULE_WAITING, .subject = key_subject(p, t.primary, NULL),
				.claims = { CLAIM(reader->call_seq, "was asked to read it"),
					CLAIM_WRONG(last_reply(p), "had rolled its lock back") });
		if (committed)
			shard_commit(p, t.secondary, t.start_ts, t.commit_ts);
		need_commit_by(p, RULE_WAITING, reader, "does a reader ask again for a key that was locked?");
		need_both(p, RULE_WAITING, reader, committed ? PLANTED : 0,
			"the locks' owner had its commit_ts before the reader began",
			"did the transaction read past a lock? It must wait until the lock is gone, and read again");
	}
}

/* A reader waits for one key, and has read the other. The lock's owner then writes both, above the reader's snapshot.
 * A reader that starts again with a new timestamp may see both writes. */
static void commit_above_snapshot(struct play *p)
{
	enum { WAIT_MS = 100 };
	int64_t locked = fresh_key(p, N2), other = fresh_key(p, N3), start_ts = shard_timestamp(p);
	shard_prewrite(p, locked, PLANTED, start_ts, locked);
	const struct op *reader = send_reads(p, N1, other, locked);
	play_for(p, WAIT_MS);
	bool is_granted = shard_prewrite(p, other, PLANTED, start_ts, locked);
	int64_t commit_ts = shard_timestamp(p);
	if (is_granted && shard_commit(p, locked, start_ts, commit_ts)) {
		shard_commit(p, other, start_ts, commit_ts);
	} else {
		shard_rollback(p, locked, start_ts);
		shard_rollback(p, other, start_ts);
	}
	need_commit_by(p, RULE_WAITING, reader, "does a reader ask again for a key that was locked?");
	size_t length = txn_of(p, reader)->micro[0].list_n;
	need_length(p, RULE_SNAPSHOT_ISOLATION, reader, 1, length,
		play_text(p, "key %lld has that length, and one transaction wrote both", (long long)other),
		"that transaction committed while the reader waited for its lock. Does a repeated read keep the start_ts?");
}

/* One transaction meets the locks of four others at the same time. Two of these have committed, and two share their
 * primary key. It also appends to a key that it must first roll forward. */
static void resolve_several(struct play *p)
{
	static const char hint[] = "it met the locks of several transactions, with different outcomes. Does it resolve "
		"each lock by that lock's own primary and start_ts, and then read the key again?";
	struct planted t[] = { plant_locks(p, N1), plant_locks(p, N2), plant_locks(p, N3), { 0 } };
	shard_commit(p, t[0].primary, t[0].start_ts, t[0].commit_ts);
	shard_commit(p, t[2].primary, t[2].start_ts, t[2].commit_ts);
	t[3] = (struct planted){ .primary = t[0].primary, .secondary = fresh_key(p, N2) };
	t[3].start_ts = shard_timestamp(p);
	shard_prewrite(p, t[3].primary, PLANTED, t[3].start_ts, t[3].primary);
	shard_prewrite(p, t[3].secondary, PLANTED, t[3].start_ts, t[3].primary);
	struct txn_micro steps[ARRAY_LEN(t) + 1] =
		{ [ARRAY_LEN(t)] = { .f = TXN_APPEND, .key = t[2].secondary, .value = 1 } };
	for (size_t i = 0; i < ARRAY_LEN(t); i++)
		steps[i] = (struct txn_micro){ .f = TXN_READ, .key = t[i].secondary };
	const struct op *op = need_commit(p, txn_send(p, N1, steps, ARRAY_LEN(steps)), hint);
	for (size_t i = 0; i < ARRAY_LEN(t); i++)
		need_length(p, i % 2 ? RULE_ROLL_BACK : RULE_ROLL_FORWARD, op, i, i % 2 == 0,
			i % 2 ? "the lock's primary had not committed" : "the lock's primary had committed", hint);
}

/* Three transactions in turn have one primary key, and leave a secondary each. Only the first has been rolled back. One
 * node resolves their locks in separate transactions, beginning with the second. */
static void resolve_in_turn(struct play *p)
{
	static const char hint[] = "this node has resolved the lock of another transaction with the same primary key. Does "
		"it ask the primary about each lock's own start_ts?";
	static const int order[] = { 1, 0, 2 };
	int64_t primary = fresh_key(p, N2), secondary[ARRAY_LEN(order)];
	for (size_t i = 0; i < ARRAY_LEN(order); i++) {
		int64_t start_ts = shard_timestamp(p);
		secondary[i] = fresh_key(p, N3);
		shard_prewrite(p, primary, PLANTED, start_ts, primary);
		shard_prewrite(p, secondary[i], PLANTED, start_ts, primary);
		if (i == 0)
			shard_rollback(p, primary, start_ts);
		else
			shard_commit(p, primary, start_ts, shard_timestamp(p));
	}
	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		need_length(p, order[i] ? RULE_ROLL_FORWARD : RULE_ROLL_BACK,
			read_both(p, N1, secondary[order[i]], secondary[order[i]]), 0, order[i] != 0,
			order[i] ? "the lock's primary had committed" : "the lock's primary was rolled back", hint);
}

static void play_roll_forward(struct play *p)
{
	begin(p);
	struct planted t = plant_locks(p, N2);
	shard_commit(p, t.primary, t.start_ts, t.commit_ts);
	need_both(p, RULE_ROLL_FORWARD, read_both(p, N1, t.secondary, t.primary), PLANTED, "the primary had committed",
		"does the reader ask the primary, and roll the secondary forward if that has committed?");
	const json_t *version = shard_read(p, t.secondary, t.commit_ts);
	uint64_t read_at_commit = last_reply(p);
	const json_t *before = shard_read(p, t.secondary, t.commit_ts - 1);
	bool is_early = json_array_size(json_object_get(before, "value"));
	if (is_early || (!shard_shows_lock(version) && !json_array_size(json_object_get(version, "value"))))
		FAIL(p, .rule = "Atomicity: all writes of a transaction have one commit timestamp", .kind = FINDING_SAFETY,
			.expected = play_text(p, "key %lld gets its version at %lld", (long long)t.secondary,
				(long long)t.commit_ts),
			.seen = is_early ? "a read below that timestamp finds a value" :
				"a read at that timestamp finds neither a value nor a lock",
			.hint = "does a roll forward use the commit_ts that the primary returned?",
			.lesson_rule = RULE_ROLL_FORWARD, .subject = key_subject(p, t.secondary, NULL),
			.claims = { CLAIM_WRONG(is_early ? last_reply(p) : read_at_commit,
				is_early ? "has an earlier version" : "has no such version") });
}

static void play_roll_back(struct play *p)
{
	struct planted t = plant_locks(p, N3);
	const struct op *reader = read_both(p, N2, t.secondary, t.secondary);
	need_both(p, RULE_ROLL_BACK, reader, 0, "the primary had not committed",
		"does the reader roll back, if the primary has no version?");
	if (shard_commit(p, t.primary, t.start_ts, t.commit_ts))
		FAIL_OPS(p, OPS(reader), .rule = "Atomicity: a transaction that a reader has skipped cannot commit",
			.expected = "the primary refuses the late commit", .seen = "it committed, below the reader's snapshot",
			.hint = "does the reader roll back the primary first, and only then the secondary?",
			.kind = FINDING_SAFETY, .lesson_rule = RULE_ROLL_BACK, .subject = key_subject(p, t.primary, NULL),
			.claims = { CLAIM_WRONG(reader->return_seq, "skipped its transaction"),
				CLAIM(last_reply(p), "committed it") });
	need_commit(p, send_appends(p, N3, t.primary, t.secondary, 1), "does a rollback remove the lock?");
}

static void lose_first_requests(struct play *p, int64_t ms, const char *hint)
{
	int64_t x = fresh_key(p, N3), y = fresh_key(p, N1);
	play_cut_off(p, lane_bit(N2));
	const struct op *writer = send_appends(p, N2, x, y, 1);
	play_for(p, ms);
	play_heal(p);
	need_commit_by(p, RULE_RETRANSMISSION, writer, hint);
}

static void lose_next(struct play *p, lane_set from, lane_set to, const char *type)
{
	struct fault lose = { .kind = FAULT_LOSE, .from = from, .to = to };
	snprintf(lose.type, sizeof lose.type, "%s", type);
	play_fault(p, lose);
}

/* Each request and each reply of a commit is lost once. */
static void lose_each_message(struct play *p)
{
	static const char *const of_commit[] = { "timestamp_ok", "read", "read_ok", "prewrite", "prewrite_ok", "commit",
		"commit_ok" };
	for (size_t i = 0; i < ARRAY_LEN(of_commit); i++) {
		int64_t x = fresh_key(p, N3), y = fresh_key(p, N1);
		lose_next(p, scene_all(p), scene_all(p), of_commit[i]);
		need_commit_by(p, RULE_RETRANSMISSION, send_appends(p, N2, x, y, 1), play_text(p, "one %s message was lost. "
			"Does the coordinator repeat every kind of request after 250 ms?", of_commit[i]));
		play_for(p, 10 * LINK_MS);
		play_heal(p);
	}
}

/* The planted values are in no transaction of the history, so need_isolation must not follow. */
static void lose_each_resolution(struct play *p)
{
	static const char *const of_resolution[] = { "rollback", "rollback_ok", "commit" };
	for (size_t i = 0; i < ARRAY_LEN(of_resolution); i++) {
		struct planted t = plant_locks(p, N3);
		shard_commit(p, t.primary, t.start_ts, t.commit_ts);
		lose_next(p, scene_all(p), scene_all(p), of_resolution[i]);
		const struct op *reader = need_commit(p, send_reads(p, N2, t.secondary, t.primary), play_text(p, "one %s "
			"message was lost. Does a reader repeat the requests that resolve a lock?", of_resolution[i]));
		need_both(p, RULE_ROLL_FORWARD, reader, PLANTED, "the primary had committed",
			"a message was lost. Does the reader ask the primary again, instead of taking a timeout for a rollback?");
		play_heal(p);
	}
}

static bool has_prewritten(struct play *p, void *since)
{
	return message_since(p, *(const uint64_t *)since, EVENT_SEND, "prewrite", lane_bit(N2), lane_bit(N3));
}

/* A prewrite is lost, and the grant for the previous transaction on that key arrives in place of its reply. */
static void repeat_old_grant(struct play *p)
{
	static const char hint[] = "does the coordinator count a reply only for the request that it answers?";
	int64_t x = fresh_key(p, N1), y = fresh_key(p, N3);
	uint64_t since = trace_count(play_trace(p));
	need_unlocked(p, need_commit(p, send_appends(p, N2, x, y, 1), hint), y, secondaries);
	const struct event *grant = message_since(p, since, EVENT_SEND, "prewrite_ok", lane_bit(N3), lane_bit(N2));
	since = trace_count(play_trace(p));
	lose_next(p, lane_bit(N2), lane_bit(N3), "prewrite");
	const struct op *writer = send_appends(p, N2, x, y, 2);
	play_until(p, has_prewritten, &since, 100 * LINK_MS);
	if (play_sometimes(p, grant && has_prewritten(p, &since), "an old grant arrives while a prewrite has no reply"))
		play_fault(p, message_fault(play_trace(p), grant, FAULT_REDELIVER));
	need_commit(p, writer, hint);
	play_heal(p);
}

static bool has_ended(struct play *, void *op)
{
	return (*(const struct op **)op)->status != OP_PENDING;
}

/* The primary's commit, or each reply to it, is held for longer than a coordinator must wait. It may then reply with
 * error 0, or keep trying. */
static void delay_commit(struct play *p, const char *type, const char *situation)
{
	enum { HOLD_MS = 4000 };
	struct fault hold = { .kind = FAULT_LATE, .from = scene_all(p), .to = scene_all(p),
		.mean_ns = HOLD_MS * NS_PER_MS };
	snprintf(hold.type, sizeof hold.type, "%s", type);
	play_for(p, 10 * LINK_MS); /* for the secondaries of earlier transactions */
	play_fault(p, hold);
	uint64_t since = trace_count(play_trace(p));
	int64_t x = fresh_key(p, N3), y = fresh_key(p, N1);
	const struct op *writer = send_appends(p, N2, x, y, 1);
	play_until(p, has_ended, &writer, HOLD_MS);
	play_sometimes(p, message_since(p, since, EVENT_SEND, type, scene_all(p), scene_all(p)), situation);
	play_heal(p);
	play_wait(p, writer);
	const struct op *reader = read_both(p, N1, x, y);
	if (writer->status == OP_FAILED && writer->code == ABORTED)
		need_both(p, RULE_UNKNOWN_OUTCOME, reader, 0, say_answer(p, writer),
			"the primary's commit was sent and had no reply, so it may have succeeded. Does the coordinator then give "
			"up with error 0, and without a rollback of the secondaries?");
	if (writer->status == OP_OK)
		need_both(p, RULE_COMMIT_POINT, reader, 1, "the appends were acknowledged before it began",
			"does the coordinator reply with txn_ok only after the primary has committed?");
	need_isolation(p);
}

static void lose_first_request(struct play *p)
{
	begin(p);
	lose_first_requests(p, 100, "its first request was lost. Does the coordinator repeat a request after 250 ms?");
}

static void isolate_coordinator(struct play *p)
{
	lose_first_requests(p, 900, "its requests were lost for 0.9 s. Does the coordinator keep repeating them for 2 s?");
}

/* The coordinator stops after each round trip. Another node reads both keys, and then the coordinator is back. */
static void stop_coordinator(struct play *p)
{
	bool is_exact = play_supports(p, EXACT_TIME, "all but two of the coordinator's steps"), finished = false;
	for (int step = is_exact ? 0 : 3; step < (is_exact ? 16 : 5) && !finished; step++)
		for (int crashes = 0; crashes <= 1; crashes++) {
			int64_t x = fresh_key(p, N3), y = fresh_key(p, N1);
			const struct op *writer = send_appends(p, N2, x, y, 1);
			play_for(p, 2 * LINK_MS * step + LINK_MS / 2);
			finished = writer->status != OP_PENDING;
			(crashes ? play_kill : play_pause)(p, N2);
			read_both(p, N3, x, y);
			(crashes ? play_start : play_resume)(p, N2);
			if (!crashes)
				play_wait(p, writer);
			const struct op *reader = read_both(p, N1, x, y);
			if (writer->status == OP_OK)
				need_both(p, RULE_COMMIT_POINT, reader, 1, "the appends were acknowledged before it began",
					"a reader may have rolled the transaction back. "
					"Does the coordinator abort if its primary refuses the commit?");
			need_isolation(p);
		}
}

static void delay_commits(struct play *p)
{
	delay_commit(p, "commit_ok", "the primary commits, and the coordinator gets no reply");
	delay_commit(p, "commit", "the primary's commit is delayed for seconds");
}

/* --- TrueTime --- */

#define EXTERNAL_CONSISTENCY "Real-time order: a transaction sees all that committed before it began"

static void set_skew(struct play *p, int node, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_SKEW, .from = lane_bit(node), .offset_ns = ms * NS_PER_MS });
}

/* A transaction on the coordinator's own shard needs no message, but it needs the commit wait. */
static void commit_locally(struct play *p, int fast, int slow, const char *hint)
{
	int64_t key = fresh_key(p, fast);
	const struct txn_micro append = { .f = TXN_APPEND, .key = key, .value = 1 };
	const struct op *writer = need_commit(p, txn_send(p, fast, &append, 1), hint);
	const struct op *reader = need_commit(p, txn_send(p, slow, &(struct txn_micro){ .f = TXN_READ, .key = key }, 1),
		hint);
	if (!txn_of(p, reader)->micro[0].list_n)
		FAIL_OPS(p, OPS(writer, reader), .rule = EXTERNAL_CONSISTENCY, .kind = FINDING_SAFETY,
			.expected = play_text(p, "[1], because %s, whose clock is faster, had acknowledged the append",
				play_node_name(p, fast)), .seen = say_answer(p, reader),
			.hint = "is there a commit wait for every transaction that writes, even to a single key of the "
				"coordinator's own shard?", .lesson_rule = RULE_CLOCK_SKEW, .subject = key_subject(p, key, writer),
			.claims = { CLAIM(writer->return_seq, "committed an append"),
				CLAIM_WRONG(reader->return_seq, "returned []") });
}

/* A lost message makes one phase outlast the clocks' uncertainty. A wait that began before that phase is then over. */
static void commit_after_loss(struct play *p, int fast, int slow, const char *type)
{
	int64_t key = fresh_key(p, slow);
	const struct txn_micro append = { .f = TXN_APPEND, .key = key, .value = 1 }, read = { .f = TXN_READ, .key = key };
	const char *resend = play_text(p, "one %s message was lost. Is every request repeated after 250 ms?", type);
	lose_next(p, scene_all(p), scene_all(p), type);
	const struct op *writer = need_commit(p, txn_send(p, fast, &append, 1), resend);
	const struct op *reader = need_commit(p, txn_send(p, slow, &read, 1), resend);
	if (!txn_of(p, reader)->micro[0].list_n)
		FAIL_OPS(p, OPS(writer, reader), .rule = EXTERNAL_CONSISTENCY, .kind = FINDING_SAFETY,
			.expected = play_text(p, "[1], because %s, whose clock is faster, had acknowledged the append",
				play_node_name(p, fast)),
			.seen = play_text(p, "%s. The append was slow, because one %s message was lost",
				say_answer(p, reader), type),
			.hint = "does the commit wait last until earliest > commit_ts, however long the earlier phases took? Time "
				"that passed before commit_ts was chosen does not count",
			.lesson_rule = RULE_CLOCK_SKEW, .subject = key_subject(p, key, writer),
			.claims = { CLAIM(writer->return_seq, "committed an append"),
				CLAIM_WRONG(reader->return_seq, "returned []") });
	play_heal(p);
}

/* A reader with a slow clock follows a writer with a fast one. The third node is down, so it cannot be an oracle. */
static void play_commit_wait(struct play *p)
{
	static const char hint[] = "the third node is down. With epsilon_ms, do timestamps come from the node's own clock?";
	static const char *const lost[] = { [N1] = "prewrite", [N2] = "read", [N3] = "prewrite_ok" };
	int skew_ms = play_time_is_exact(p) ? WIDEST_SKEW_MS : SKEW_MS;
	begin(p);
	for (int down = N1; down <= N3; down++) {
		int fast = (down + 1) % 3, slow = (down + 2) % 3;
		int64_t x = fresh_key(p, fast), y = fresh_key(p, slow);
		play_kill(p, down);
		set_skew(p, fast, skew_ms);
		set_skew(p, slow, -skew_ms);
		const struct op *writer = need_commit_by(p, RULE_NO_ORACLE, send_appends(p, fast, x, y, 1), hint);
		const struct op *reader = need_commit_by(p, RULE_NO_ORACLE, send_reads(p, slow, x, y), hint);
		if (!txn_of(p, reader)->micro[0].list_n && !txn_of(p, reader)->micro[1].list_n)
			FAIL_OPS(p, OPS(writer, reader), .rule = EXTERNAL_CONSISTENCY, .kind = FINDING_SAFETY,
				.expected = play_text(p, "[1] in both keys, because %s had acknowledged the appends",
					play_node_name(p, fast)),
				.seen = play_text(p, "%s. Its clock is %d ms behind the writer's", say_answer(p, reader), 2 * skew_ms),
				.hint = hint_for(p, &(struct txn_anomaly){ .order = TXN_REAL_TIME }),
				.lesson_rule = RULE_CLOCK_SKEW, .subject = key_subject(p, x, writer),
				.claims = { CLAIM(writer->return_seq, "committed an append"),
					CLAIM_WRONG(reader->return_seq, "returned []") });
		commit_locally(p, fast, slow, hint);
		if (play_supports(p, EXACT_TIME, "the commit wait after a lost message"))
			commit_after_loss(p, fast, slow, lost[down]);
		need_isolation(p);
		play_start(p, down);
	}
}

/* Transactions begin at the same reading of the clock: on all nodes, twice on one, and after a jump backwards. Their
 * keys are on other nodes, so that their prewrites are in the trace. */
static void begin_together(struct play *p)
{
	enum { ROUNDS = 3, JUMP_MS = 20 };
	const struct op *writers[ROUNDS][N3 + 1];
	begin(p);
	for (int round = 0; round < ROUNDS; round++) {
		if (round == ROUNDS - 1)
			play_for(p, JUMP_MS);
		for (int node = N1; node <= N3; node++) {
			int64_t x = fresh_key(p, (node + 1) % 3), y = fresh_key(p, (node + 2) % 3);
			if (round == ROUNDS - 1)
				set_skew(p, node, -JUMP_MS);
			writers[round][node] = send_appends(p, node, x, y, 1);
		}
	}
	for (int round = 0; round < ROUNDS; round++)
		for (int node = N1; node <= N3; node++)
			play_wait(p, writers[round][node]);
	need_protocol(p);
	for (int round = 0; round < ROUNDS; round++)
		for (int node = N1; node <= N3; node++)
			need_commit(p, writers[round][node],
				"several transactions began at the same time. Has each its own start_ts?");
}

/* A slow clock commits between the two reads of a fast one, which may also write a third key. */
static void write_between_reads(struct play *p, int delay_ms, bool reader_writes)
{
	int64_t x = fresh_key(p, N2), y = fresh_key(p, N3);
	const struct txn_micro steps[] = { { .f = TXN_READ, .key = x }, { .f = TXN_READ, .key = y },
		{ .f = TXN_APPEND, .key = fresh_key(p, N1), .value = 1 } };
	const struct op *reader = txn_send(p, N1, steps, reader_writes ? 3 : 2);
	play_for(p, delay_ms);
	need_commit(p, send_appends(p, N2, x, y, 1), "does a reader leave the keys unlocked?");
	play_wait(p, reader);
	read_both(p, N2, x, y);
	need_isolation(p);
}

/* A slow clock appends to a key between the read and the prewrite of a fast one. Neither has another key. */
static void write_before_prewrite(struct play *p, int delay_ms)
{
	int64_t key = fresh_key(p, N2);
	const struct op *fast = txn_send(p, N1, &(struct txn_micro){ .f = TXN_APPEND, .key = key, .value = 1 }, 1);
	play_for(p, delay_ms);
	const struct op *slow = txn_send(p, N2, &(struct txn_micro){ .f = TXN_APPEND, .key = key, .value = 2 }, 1);
	play_wait(p, fast);
	play_wait(p, slow);
	const struct op *reader = read_both(p, N1, key, key);
	if (fast->status == OP_OK && slow->status == OP_OK)
		need_length(p, RULE_STABLE_SNAPSHOTS, reader, 0, 2, "two appends were acknowledged", "does every transaction "
			"wait until earliest > start_ts before it reads, even with a single key? "
			"A slower clock can otherwise commit below it");
	need_isolation(p);
}

/* N1's fast clock reads a key while an append to it is in flight. If it sees the append, N2's slow clock must too. */
static void read_during_commit_wait(struct play *p, int shard, int delay_ms)
{
	static const char hint[] = "does a reader retry a locked key?";
	int64_t key = fresh_key(p, shard);
	const struct txn_micro append = { .f = TXN_APPEND, .key = key, .value = 1 }, read = { .f = TXN_READ, .key = key };
	const struct op *writer = txn_send(p, N1, &append, 1);
	play_for(p, delay_ms);
	const struct op *fast = need_commit(p, txn_send(p, N1, &read, 1), hint);
	const struct op *slow = need_commit(p, txn_send(p, N2, &read, 1), hint);
	if (txn_of(p, fast)->micro[0].list_n && !txn_of(p, slow)->micro[0].list_n)
		FAIL_OPS(p, OPS(writer, fast, slow), .rule = EXTERNAL_CONSISTENCY, .kind = FINDING_SAFETY,
			.expected = play_text(p, "[1], because a read at n1 had returned that append at %s, before this one began",
				say_time(p, fast->return_ns)),
			.seen = say_answer(p, slow),
			.hint = "does every transaction wait until earliest > start_ts before it reads, even if it is a single "
				"read? It can otherwise return a version whose commit_ts is still in the future",
			.lesson_rule = RULE_CLOCK_SKEW, .subject = key_subject(p, key, writer),
			.claims = { CLAIM(fast->return_seq, "returned [1]"), CLAIM_WRONG(slow->return_seq, "returned []") });
	play_wait(p, writer);
	need_isolation(p);
}

/* A fast clock puts a snapshot in the future. A slow one then commits below it. */
static void play_future_snapshot(struct play *p)
{
	set_skew(p, N1, SKEW_MS);
	set_skew(p, N2, -SKEW_MS);
	play_latency(p, lane_bit(N1), lane_bit(N3), 180, 0, DIST_CONSTANT);
	for (int delay_ms = 5; delay_ms < 100; delay_ms += 30) {
		write_between_reads(p, delay_ms, false);
		write_between_reads(p, delay_ms, true);
	}
}

static void play_future_update(struct play *p)
{
	play_latency(p, lane_bit(N1), lane_bit(N2), 40, 0, DIST_CONSTANT);
	write_before_prewrite(p, 50);
}

static void play_future_version(struct play *p)
{
	play_latency(p, lane_bit(N1), lane_bit(N2), 1, 0, DIST_CONSTANT);
	for (int shard = N1; shard <= N2; shard++)
		read_during_commit_wait(p, shard, 130);
}

static void play_garbage(struct play *p)
{
	begin(p);
	const struct state_reads *before = read_state(p, lane_bit(N1),
		(const char *const[]){ "{\"type\":\"read\",\"key\":0,\"ts\":1000}", NULL });
	need_rejected(p, N1, (const char *const[]){
		"{\"type\":\"read\",\"key\":0}", "{\"type\":\"read\",\"key\":\"0\",\"ts\":1}",
		"{\"type\":\"prewrite\",\"key\":0,\"value\":[\"a\"],\"start_ts\":1,\"primary\":0}",
		"{\"type\":\"prewrite\",\"key\":0,\"value\":[1],\"start_ts\":1}",
		"{\"type\":\"commit\",\"key\":0,\"start_ts\":1}",
		"{\"type\":\"rollback\",\"start_ts\":1}", "{\"type\":\"txn\"}", "{\"type\":\"txn\",\"txn\":[7]}",
		"{\"type\":\"txn\",\"txn\":[[\"append\",0,1],[\"r\"]]}",
		"{\"type\":\"txn\",\"txn\":[[\"append\",0,1],[\"x\",0,1]]}",
		"{\"type\":\"txn\",\"txn\":[[\"append\",0,\"a\"]]}", "{\"type\":\"txn\",\"txn\":[[\"r\",\"0\",null]]}",
		"{\"type\":\"txn\",\"txn\":[[\"r\",-1,null]]}", "{\"type\":\"txn\",\"txn\":[[\"r\",0]]}",
		"{\"type\":\"txn\",\"txn\":[[\"r\",0,null,0]]}", "{\"type\":\"txn\",\"txn\":[[\"r\",0.5,null]]}",
		"{\"type\":\"txn\",\"txn\":[[7,0,1]]}", "{\"type\":\"txn\",\"txn\":null}",
		"{\"type\":\"prewrite\",\"key\":0,\"value\":null,\"start_ts\":1,\"primary\":0}", NULL });
	need_state_unchanged(p, before);
	need_both(p, RULE_MALFORMED, read_both(p, N1, 0, 1), 0, "every request was rejected",
		"validate a request before you act on it");
}

#define PART(word, says) { .id = (word), .title = (says), .begin = begin, .next = txn_next, .each = each, \
	.settle_ms = 300, .judge = judge }
static const struct part mvcc = { .id = "mvcc", .title = "versions and locks on one shard" },
	snapshot = PART("snapshot", "Percolator's transactions"),
	recovery = PART("recovery", "locks that a coordinator left behind"),
	truetime = PART("truetime", "timestamps without an oracle");

#define ORACLE(which) .part = &(which), .nodes = 3, .config = "{}"
#define TRUETIME .part = &truetime, .nodes = 3, .config = "{\"epsilon_ms\":50}"
#define SKEWED .clocks = { .skew_ms = SKEW_MS }
#define CLIENTS .clients = 6, .node = ANY_NODE
#define STORM_DAY .swarm.min_nodes = 2, .swarm.max_nodes = 5, .swarm.longest_ms = 10000, \
	.day = { CLIENTS, .rate = 40, .ms = 1500, .weather = "storm for 1500ms" }

static const struct test storm_variants[] = {
	{ .id = "oracle", .title = "transactions with timestamps from n1", ORACLE(recovery), STORM_DAY },
	{ .id = "shard", .title = "one shard gets random requests, and crashes",
		ORACLE(mvcc), .play = play_shard_storm, .swarm.without = SWARM_ALL & ~SWARM_CRASH },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "mvcc-versions", .title = "reads at old timestamps", .points = 6, ORACLE(mvcc), .play = play_versions },
	{ .id = "mvcc-locks", .title = "conflicts, duplicates and rollbacks", .points = 10, ORACLE(mvcc),
		.limit_ms = 300000, .phases = PHASES(
		{ "requests", "requests conflict, are duplicated and arrive late", .play = play_locks },
		{ "rollbacks", "a prewrite arrives 140 rollbacks after its own", .play = shard_roll_back_many },
		{ "under-lock", "requests arrive under another transaction's lock", .play = shard_arrive_under_lock },
		{ "old-records", "records are needed after 140 versions and 65 s", .play = shard_keep_old_records,
			.needs = EXACT_TIME }) },
	{ .id = "mvcc-restart", .title = "a shard crashes", .points = 5, ORACLE(mvcc),
		.limit_ms = 300000, .phases = PHASES(
		{ "first-save", "the shard crashes at each file write of its first prewrite",
			.play = shard_crash_in_first_prewrite, .needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
		{ "each-change", "the shard crashes after each change, or between two saves",
			.play = shard_crash_at_each_change },
		{ "requests", "the shard crashes among random requests", .play = play_restart },
		{ "rollbacks", "a prewrite arrives 140 rollbacks after its own", .play = shard_roll_back_many },
		{ "under-lock", "the shard restarts after a rollback under another lock",
			.play = shard_arrive_under_lock, .n = SHARD_CRASHES },
		{ "old-records", "the shard restarts after 140 versions and 65 s", .play = shard_keep_old_records,
			.n = SHARD_CRASHES, .needs = EXACT_TIME }) },

	{ .id = "snapshot-oracle", .title = "timestamps increase", .points = 4, ORACLE(snapshot), .phases = PHASES(
		{ "crashes", "n1 crashes among random requests", .play = play_oracle },
		{ "long-runs", "n1 crashes after 1, 130 and 1,100 timestamps", .play = shard_outrun_saved_bound,
			.needs = EXACT_TIME }) },
	{ .id = "snapshot-commit", .title = "a transaction spans two shards", .points = 8, ORACLE(snapshot),
		.check = need_protocol, .phases = PHASES(
		{ "two-shards", "each node coordinates a transaction on two shards", .play = play_commit },
		{ "large", "one transaction has 40 keys and 180 appends", .play = commit_large, .needs = EXACT_TIME },
		{ "many", "one node coordinates 34 transactions at a time", .play = commit_many, .needs = EXACT_TIME }) },
	{ .id = "snapshot-wait", .title = "a reader meets a lock", .points = 8, ORACLE(snapshot), .phases = PHASES(
		{ "earlier", "the lock's owner commits below the reader's snapshot", .play = play_lock_wait },
		{ "later", "it commits above the snapshot, while the reader waits", .play = commit_above_snapshot }) },
	{ .id = "snapshot-concurrent", .title = "concurrent transactions", .points = 10, ORACLE(snapshot),
		.day = { CLIENTS, .rate = 80, .count = 200, .answered = 100, .weather = "latency nodes > nodes 3ms" },
		.phases = PHASES(
		{ "refused", "one prewrite is refused before the other is granted", .play = play_conflicts,
			.slot = AFTER_BEGIN },
		{ "load", "six clients compete for a few keys", .play = day_play }) },

	{ .id = "recovery-locks", .title = "roll forward, and roll back", .points = 10, ORACLE(recovery), .phases = PHASES(
		{ "forward", "a lock is abandoned after its primary's commit", .play = play_roll_forward },
		{ "back", "locks are abandoned before their primary's commit", .play = play_roll_back },
		{ "several", "one transaction meets the locks of four others", .play = resolve_several },
		{ "same-primary", "three abandoned transactions share a primary key", .play = resolve_in_turn }) },
	{ .id = "recovery-coordinator", .title = "the coordinator stops at each step", .points = 8, ORACLE(recovery),
		.network = { .mean_ns = LINK_MS * NS_PER_MS, .dist = DIST_CONSTANT }, .limit_ms = 600000,
		.check = need_protocol, .phases = PHASES(
		{ "first-lost", "the coordinator's first request is lost", .play = lose_first_request },
		{ "each-lost", "each kind of request and reply is lost once", .play = lose_each_message,
			.needs = EXACT_TIME },
		{ "isolated", "the coordinator is isolated for 0.9 s", .play = isolate_coordinator, .needs = EXACT_TIME },
		{ "each-step", "the coordinator pauses or crashes after each step", .play = stop_coordinator },
		{ "late-commit", "the primary's commit, or its reply, is delayed for 4 s", .play = delay_commits },
		{ "resolution", "each message that resolves a lock is lost once", .play = lose_each_resolution,
			.needs = EXACT_TIME },
		{ "old-grant", "a prewrite is lost, and an old grant arrives again", .play = repeat_old_grant,
			.needs = EXACT_TIME }) },

	{ .id = "truetime-commit-wait", .title = "a slow clock reads after a fast one", .points = 12, TRUETIME,
		.play = play_commit_wait },
	{ .id = "truetime-snapshot", .title = "a snapshot lies in the future", .points = 6, TRUETIME, .phases = PHASES(
		{ "same-time", "transactions begin at the same reading of the clock", .play = begin_together },
		{ "between-reads", "a slow clock writes between two reads of a fast one", .play = play_future_snapshot },
		{ "before-prewrite", "a slow clock writes between a fast one's read and prewrite",
			.play = play_future_update },
		{ "during-wait", "both clocks read a key during its writer's commit wait", .play = play_future_version }) },
	{ .id = "truetime-garbage", .title = "malformed requests change nothing", .points = 3, TRUETIME,
		.day.garbage = true, .play = play_garbage },
	{ STORMS, .points = 10, TRUETIME, SKEWED, STORM_DAY, .swarm.variants = storm_variants },
	{ 0 },
};

/* --- live runs --- */

static void begin_live(struct play *p)
{
	txn_begin(p, &(struct txn_workload){ .models = "strong-snapshot-isolation", .hint = hint_for });
}

/* A client that sends row operations is a coordinator, which need not follow the protocol. So the check stops if
 * transactions use such a row too. */
static void read_live_request(struct play *p, struct op *op)
{
	if (op_is(op, "txn"))
		txn_live_request(p, op);
	else
		op->key = field_int_or(op->request, "key", 0);
}

static void need_separate_rows(struct play *p)
{
	FOR_OPS(row, p, NULL) {
		if (op_is(row, "txn") || row->status == OP_FAILED)
			continue;
		FOR_OPS(op, p, "txn") {
			const struct txn *t = txn_of(p, op);
			for (size_t i = 0; t && i < t->micro_n; i++)
				if (t->micro[i].key == row->key)
					play_unknown(p, play_text(p, "a client has sent its own %s for key %lld, which transactions use "
						"too", row->f, (long long)row->key));
		}
	}
}

static void check_live_reply(struct play *p, const struct op *op)
{
	if (op_is(op, "txn"))
		each(p, op);
}

static void judge_live(struct play *p)
{
	need_separate_rows(p);
	need_isolation(p);
}

static const char *find_wrong_clock(struct play *p)
{
	if (epsilon_ms(p) < 0)
		return NULL;
	const char *why = live_skewed_clock(p, scene_all(p), epsilon_ms(p));
	why = why ? why : live_drifting_clock(p, scene_all(p), 0);
	return why ? why : live_early_timer(p, scene_all(p));
}

const struct lab lab_spanner = {
	.id = "spanner", .title = "transactions across shards, with TrueTime", .stage = 8, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS(
		{ .begin = begin, .next = txn_next, .day = { .node = OWN_NODE, .rate = 10, .answer_ms = 5000 } }),
		LIVE_EXAMPLES({ "any txn txn=[[\"r\",1,null]]" })),
	.tests = tests, .calls = calls,
	.picture = &spanner_picture,
	.live = LIVE_CHECKS({ "snapshot isolation in real-time order", "txn prewrite commit rollback", .begin = begin_live,
		.request = read_live_request, .each = check_live_reply, .judge = judge_live,
		.broken_assumption = find_wrong_clock }),
	.rules = LESSON_RULES(RULE(9, "reply format"), RULE(10, "isolation level"), RULE(10, "read-your-writes"),
		RULE_IN("truetime", 27, "isolation level"), RULE(10, "write order"),
		RULE(10, "no garbage reads"), RULE(11, "convergence"),
		RULE(13, "no aborted reads"), RULE(14, "progress"), RULE(14, "availability"), RULE(15, "final read"),
		RULE(16, "no shared state"),
		RULE(28, "input validation"), RULE(8, "unique timestamps"), RULE_IN("truetime", 27, "unique timestamps")),
};

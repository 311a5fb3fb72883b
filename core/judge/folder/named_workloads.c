#include "named_workloads.h"

#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "judge/rules/counter_workload.h"
#include "judge/rules/deliveries_live.h"
#include "judge/rules/kafka_clients.h"
#include "judge/rules/set_workload.h"
#include "judge/rules/txn_workload.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "folder_lab.h"

#define READ "{\"type\":\"read\"}"

enum { CONVERGENCE_MS = 10000 };

/* --- echo, unique-ids --- */

static const struct call echo_calls[] = {
	{ "echo {echo:any}", "echo_ok {echo:any}", "returns the value that it was sent", NULL,
		CALL_READS | CALL_NOT_POLLED },
	{ 0 },
};

static void next_echo(struct play *, struct op *, struct rng *rng, struct buf *body, void *)
{
	buf_printf(body, "{\"type\":\"echo\",\"echo\":\"hello %d\"}", (int)rng_below(rng, 1000));
}

static void need_echo(struct play *p, const struct op *op)
{
	if (op->status != OP_OK || strcmp(op->f, "echo") != 0)
		return;
	struct slice sent = json_member(op->request, "echo");
	if (!json_same(sent, json_member(op->answer, "echo")))
		FAIL_OPS(p, OPS(op), .rule = "integrity: echo_ok returns the value that was sent", .kind = FINDING_SAFETY,
			.expected = play_text(p, "\"echo\":%s", play_quote(p, sent)), .seen = say_answer(p, op),
			.hint = "copy the field \"echo\" from the request to the reply",
			.property = "integrity");
}

static const struct call id_calls[] = {
	{ "generate {}", "generate_ok {id:any}", "returns an ID that no node has returned before", NULL, CALL_WRITES },
	{ 0 },
};

static void next_generate(struct play *, struct op *, struct rng *, struct buf *body, void *)
{
	buf_str(body, "{\"type\":\"generate\"}");
}

static void need_unique_ids(struct play *p)
{
	need_distinct(p, &(struct distinct){ .request = "generate", .key = "id" });
}

/* --- a lock --- */

static const struct call lock_calls[] = {
	{ "lock {}", "lock_ok {}", "replies once the client holds the lock", NULL, CALL_WRITES },
	{ "unlock {}", "unlock_ok {}", "releases the lock", NULL, CALL_WRITES },
	{ 0 },
};

#define LOCK_HINT "what did the second node know about the first holder when it replied?"

static void need_exclusion(struct play *p)
{
	struct hold *holds;
	size_t n = clients_holds(p, &holds);
	need_one_holder(p, holds, n, "the lock", LOCK_HINT);
}

/* Pairs an unlock with the lock that its node holds. */
static void take_lock_request(struct play *p, struct op *op)
{
	if (!op_is(op, "unlock"))
		return;
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		struct op *lock = history_at(play_history(p), i);
		if (lock->node == op->node && lock->status == OP_OK && !lock->data && op_is(lock, "lock")) {
			lock->data = op;
			return;
		}
	}
	live_exclude_in_doubt(p, op, "a node got an unlock while it did not hold the lock");
}

static void need_live_exclusion(struct play *p)
{
	struct hold *holds = arena_alloc(play_arena(p), (history_count(play_history(p)) + 1) * sizeof *holds);
	size_t n = 0;
	FOR_OPS(lock, p, "lock") {
		const struct op *unlock = lock->data;
		if (lock->status == OP_OK)
			holds[n++] = (struct hold){ play_node_name(p, lock->node), lock->return_seq,
				unlock ? unlock->call_seq : 0, lock };
	}
	need_one_holder(p, holds, n, "the lock", LOCK_HINT);
}

/* --- eventually consistent sets and counters --- */

static bool set_is_whole(struct play *p, const struct op *read)
{
	return shows_all(p, &g_set_fields, read);
}

static void need_set(struct play *p)
{
	need_alike(p, &g_set_fields);
}

static void need_sums(struct play *p)
{
	need_local_sums(p);
	need_final_sum(p);
}

static void take_increment(struct play *p, struct op *op)
{
	if (field_int_or(op->request, "delta", 0) < 0)
		live_exclude(p, op, "a negative delta was not refused, but this counter only grows");
	else
		counter_live_request(p, op);
}

/* --- ordered broadcast --- */

static const struct call chat_calls[] = {
	{ "say {text:text}", "say_ok {}", "broadcasts a message, and replies once this node has delivered it", NULL,
		CALL_WRITES },
	{ "read {}", "read_ok {texts:[text]}", "returns the messages that this node has delivered, in order", NULL,
		CALL_READS | CALL_FIRST },
	{ 0 },
};

static void next_say(struct play *, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (rng_below(rng, 2))
		buf_str(body, READ);
	else
		buf_printf(body, "{\"type\":\"say\",\"text\":\"message %u\"}", (unsigned)op->ordinal);
}

static void need_broadcast(struct play *p, enum telling order)
{
	need_deliveries(p, &(struct deliveries){ .give = "say", .value = "text", .read = "read", .list = "texts",
		.telling = order });
}

static void need_reliable_broadcast(struct play *p)
{
	need_broadcast(p, TOLD_ALL);
}

static void need_causal_broadcast(struct play *p)
{
	need_broadcast(p, TOLD_CAUSES_FIRST);
}

static void need_total_order_broadcast(struct play *p)
{
	need_broadcast(p, TOLD_IN_ONE_ORDER);
}

/* --- logs and transactions --- */

static const struct call kafka_calls[] = {
	{ "send {key:text msg:any}", "send_ok {offset:int}", "appends a message to a key's log", NULL, CALL_WRITES },
	{ "poll {offsets:{int}}", "poll_ok {msgs:{[[any]]}}",
		"returns [offset, message] pairs for each key, starting at the given offset", NULL, CALL_READS },
	{ "commit_offsets {offsets:{int}}", "commit_offsets_ok {}", "records the last processed offset of each key", NULL,
		CALL_WRITES },
	{ "list_committed_offsets {keys:[text]}", "list_committed_offsets_ok {offsets:{int}}",
		"returns the committed offsets of those keys that have one", NULL, CALL_READS },
	{ 0 },
};

static void begin_lists(struct play *p)
{
	txn_begin(p, &(struct txn_workload){ .models = folder_part_of(p)->isolation });
}

static void begin_registers(struct play *p)
{
	txn_begin(p, &(struct txn_workload){ .registers = true, .models = folder_part_of(p)->isolation });
}

/* --- the table --- */

#define EVENTUALLY .last = READ, .settle_ms = CONVERGENCE_MS
#define LINEARIZABLE .live = { .rules = "linearizability", .key = "key" }
#define COUNTS(take) .live = { .rules = "counter semantics", .request = (take), .judge = need_local_sums }
#define DELIVERS(order) .live = { .rules = "integrity, no duplication" order, .ended = deliveries_live_ended }
#define TRANSACTIONS(start) .calls = txn_calls, .has_isolation = true, \
	.live = { .rules = "strict serializability", .request = txn_live_request, .each = txn_each }, \
	.part = { .begin = (start), .next = txn_next, .each = txn_each, .judge = need_isolation }

const struct named_workload named_workloads[] = {
	{ .name = "echo", .calls = echo_calls, .checks_any_requests = true,
		.part = { .next = next_echo, .each = need_echo },
		.live = { .rules = "integrity of each echo", .each = need_echo, .with_old_data = "integrity of each echo" } },
	{ .name = "unique-ids", .calls = id_calls, .checks_any_requests = true,
		.part = { .next = next_generate, .judge = need_unique_ids },
		.live = { .rules = "uniqueness", .with_old_data = "uniqueness within this run" } },
	{ .name = "register", .calls = lin_register_calls, .checks_any_requests = true,
		.part = { .next = lin_register_next, .judge = need_lin_register }, LINEARIZABLE },
	{ .name = "kv", .calls = lin_kv_calls, .checks_any_requests = true,
		.part = { .next = lin_kv_next, .judge = need_lin_kv }, LINEARIZABLE },
	{ .name = "counter", .calls = counter_calls, .checks_any_requests = true,
		.part = { .next = g_counter_next, .judge = need_lin_counter },
		.live = { .rules = "linearizability", .request = take_increment } },
	{ .name = "queue", .calls = lin_queue_calls, .checks_any_requests = true,
		.part = { .next = lin_queue_next, .judge = need_lin_queue }, LINEARIZABLE },
	{ .name = "lock", .calls = lock_calls,
		.part = { .next = clients_take, .again = clients_give_back, .judge = need_exclusion },
		.live = { .rules = "mutual exclusion", .request = take_lock_request, .judge = need_live_exclusion } },
	{ .name = "g-set", .calls = g_set_calls, .part = { .begin = g_set_begin, .next = g_set_next, .poll = READ,
		.is_whole = set_is_whole, .judge = need_set, EVENTUALLY },
		.live = { .rules = "integrity, no duplication, monotonic reads" } },
	{ .name = "g-counter", .calls = counter_calls, .part = { .next = g_counter_next, .judge = need_sums, EVENTUALLY },
		COUNTS(take_increment) },
	{ .name = "pn-counter", .calls = counter_calls,
		.part = { .next = pn_counter_next, .judge = need_sums, EVENTUALLY }, COUNTS(counter_live_request) },
	{ .name = "reliable-broadcast", .calls = chat_calls,
		.part = { .next = next_say, .judge = need_reliable_broadcast, EVENTUALLY }, DELIVERS("") },
	{ .name = "causal-broadcast", .calls = chat_calls,
		.part = { .next = next_say, .judge = need_causal_broadcast, EVENTUALLY }, DELIVERS(", causal order") },
	{ .name = "total-order-broadcast", .calls = chat_calls,
		.part = { .next = next_say, .judge = need_total_order_broadcast, EVENTUALLY }, DELIVERS(", total order") },
	{ .name = "kafka", .calls = kafka_calls,
		.part = { .next = kafka_next, .again = kafka_again, .each = kafka_each, .judge = kafka_judge },
		.live = { .rules = "consistent offsets, ordered polls", .request = kafka_live_request, .any_values = "msg" } },
	{ .name = "txn-list-append", TRANSACTIONS(begin_lists) },
	{ .name = "txn-rw-register", TRANSACTIONS(begin_registers) },
	{ 0 },
};

const struct named_workload *named_workload_find(struct slice name)
{
	for (const struct named_workload *w = named_workloads; w->name; w++)
		if (slice_is(name, w->name))
			return w;
	return NULL;
}

/* maelstrom_workloads.c - the clients and checkers of Maelstrom's ten workloads, made of the labs' own. */
#include "judge/play/kit.h"
#include "judge/rules/counter_workload.h"
#include "judge/rules/kafka_clients.h"
#include "judge/rules/set_workload.h"
#include "judge/rules/txn_workload.h"
#include "trace/canon.h"
#include "maelstrom.h"

#define READ "{\"type\":\"read\"}"

enum { SETUP_MS = 5000, ECHO_TEXTS = 128, REGISTER_VALUES = 5, OPERATIONS_PER_KEY = 100 };

/* --- echo, unique-ids --- */

static void next_echo(struct play *, struct op *, struct rng *rng, struct buf *body, void *)
{
	buf_printf(body, "{\"type\":\"echo\",\"echo\":\"Please echo %d\"}", (int)rng_below(rng, ECHO_TEXTS));
}

static void need_same_echo(struct play *p, const struct op *op)
{
	struct slice sent = json_member(op->request, "echo"), got = json_member(op->answer, "echo");
	if (op->status == OP_OK && (!got.s || !json_same(sent, got)))
		FAIL_OPS(p, OPS(op), .rule = "integrity: echo_ok returns the value that was sent", .kind = FINDING_SAFETY,
			.expected = play_text(p, "\"echo\":%s", play_quote(p, sent)), .seen = say_answer(p, op),
			.hint = "copy the field \"echo\" from the request to the reply",
			.property = "integrity");
}

static void next_generate(struct play *, struct op *, struct rng *, struct buf *body, void *)
{
	buf_str(body, "{\"type\":\"generate\"}");
}

static void need_unique_ids(struct play *p)
{
	need_distinct(p, &(struct distinct){ .request = "generate", .key = "id" });
}

/* --- broadcast --- */

static void begin_broadcast(struct play *p)
{
	struct slice body = topology_request(p, maelstrom_options_of(p)->topology);
	struct op *sent[NODES_MAX];
	int nodes = play_nodes(p);
	g_set_begin(p);
	for (int i = 0; i < nodes; i++)
		sent[i] = play_send_body(p, -1, i, body, SETUP_MS);
	for (int i = 0; i < nodes; i++) {
		play_wait(p, sent[i]);
		play_need_answer(p, sent[i]);
	}
}

static void next_broadcast(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	int64_t *sent = play_data(p);
	if (rng_below(rng, 2))
		buf_str(body, READ);
	else
		buf_printf(body, "{\"type\":\"broadcast\",\"message\":%lld}", (long long)(*sent)++);
}

static void need_broadcast(struct play *p)
{
	need_set_full(p, &broadcast_set_fields);
}

/* --- lin-kv: groups of twice as many clients as nodes share a key, and half of each group only reads --- */

static void begin_registers(struct play *p)
{
	play_set_data(p, arena_zero(play_arena(p), MAELSTROM_CLIENTS_MAX * sizeof(int64_t)));
}

static void next_register(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	int64_t *operations = play_data(p); /* so far, by group */
	int size = 2 * play_nodes(p), clients = maelstrom_options_of(p)->clients, group = (op->client - 1) / size;
	int groups = (clients + size - 1) / size;
	bool has_readers = clients - group * size >= size;
	bool reads = has_readers ? (op->client - 1) % size < play_nodes(p) : rng_below(rng, 2) == 0;
	int value = (int)rng_below(rng, REGISTER_VALUES), from = (int)rng_below(rng, REGISTER_VALUES);
	long long key = operations[group]++ / OPERATIONS_PER_KEY * groups + group;
	if (reads)
		buf_printf(body, "{\"type\":\"read\",\"key\":%lld}", key);
	else if (rng_below(rng, 3) == 0)
		buf_printf(body, "{\"type\":\"write\",\"key\":%lld,\"value\":%d}", key, value);
	else
		buf_printf(body, "{\"type\":\"cas\",\"key\":%lld,\"from\":%d,\"to\":%d}", key, from, value);
}

/* A read that gets null or error 20 has found no value. Maelstrom ignores such reads, so it misses a lost key. Other
 * definite errors say nothing. */
static bool take_register(struct play *p, const struct op *op, struct lin_op *out)
{
	const json_t *asked = play_json(p, op->request);
	out->key = json_get_int(asked, "key", 0);
	out->f = strcmp(op->f, "read") == 0 ? LIN_READ : strcmp(op->f, "write") == 0 ? LIN_WRITE : LIN_CAS;
	out->from = json_get_int(asked, "from", 0);
	out->value = json_get_int(asked, out->f == LIN_CAS ? "to" : "value", 0);
	if (out->f != LIN_READ)
		return op->code != ERROR_NO_KEY;
	const json_t *value = op->status == OP_OK ? json_get(play_answer(p, op), "value") : NULL;
	out->result = LIN_NIL;
	if (!value || json_is_null(value))
		return value || op->code == ERROR_NO_KEY;
	if (!json_whole(value, &out->result))
		FAIL_OPS(p, OPS(op), .rule = "integrity: a read returns a value that a client wrote", .kind = FINDING_SAFETY,
			.expected = "an integer, as in the writes", .seen = say_answer(p, op),
			.hint = "does the node store and return the value with its JSON type?",
			.property = "integrity");
	return true;
}

static void need_linearizable(struct play *p)
{
	need_order(p, &(struct object){ .take = take_register, .model = &lin_map, .allows_timeouts = true,
		.refusal = ERROR_NO_KEY,
		.hint = "could this node have replied from a stale copy, or acknowledged a write that was later lost?" });
}

/* --- kafka, transactions --- */

static void begin_kafka(struct play *p)
{
	const struct maelstrom_options *o = maelstrom_options_of(p);
	kafka_begin(p, &(struct kafka_options){ .keys = o->key_count, .writes_per_key = o->max_writes_per_key });
}

static void begin_transactions(struct play *p)
{
	const struct maelstrom_options *o = maelstrom_options_of(p);
	txn_begin(p, &(struct txn_workload){ .registers = strcmp(o->workload->name, "txn-rw-register") == 0,
		.models = o->models, .key_count = o->key_count, .max_txn_length = o->max_txn_length,
		.max_writes_per_key = o->max_writes_per_key, .maelstrom_only = true });
}

#define TRANSACTIONS { .begin = begin_transactions, .next = txn_next, .each = txn_each, .judge = need_isolation }

const struct maelstrom_workload maelstrom_workloads[MAELSTROM_WORKLOADS] = {
	{ "echo", { .next = next_echo, .each = need_same_echo }, .required = { "echo" } },
	{ "unique-ids", { .next = next_generate, .judge = need_unique_ids }, .required = { "generate" } },
	{ "broadcast", { .begin = begin_broadcast, .next = next_broadcast, .last = READ, .judge = need_broadcast },
		.required = { "broadcast", "read" } },
	{ "g-set", { .begin = g_set_begin, .next = g_set_next, .last = READ, .judge = g_set_judge },
		.required = { "add", "read" } },
	{ "g-counter", { .next = g_counter_next, .last = READ, .judge = need_final_sum }, .required = { "add", "read" } },
	{ "pn-counter", { .next = pn_counter_next, .last = READ, .judge = need_final_sum }, .required = { "add", "read" } },
	{ "lin-kv", { .begin = begin_registers, .next = next_register, .judge = need_linearizable },
		.required = { "read", "write", "cas" } },
	{ "kafka", { .begin = begin_kafka, .next = kafka_next, .again = kafka_again, .each = kafka_each,
		.judge = need_complete_logs }, .required = { "send", "poll" }, .finish = kafka_final_polls },
	{ "txn-list-append", TRANSACTIONS, .required = { "txn" } },
	{ "txn-rw-register", TRANSACTIONS, .required = { "txn" } },
};

/* txn_rules.c - own writes, availability, convergence and durability of transactions. */
#include "txn_rules.h"

#include "base/array.h"
#include "base/hash_table.h"
#include "judge/lab/claims.h"
#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "judge/rules/txn_workload.h"

enum { KEYS_PER_READ = 50, READ_ATTEMPTS = 5, REQUESTED_ABORT = 14, CONFLICT = 30 };

static bool asks_to_abort(const struct op *op)
{
	return op->extra != 0;
}

static const char *say_exchange(struct play *p, const struct op *op)
{
	return play_text(p, "the request was %s, and %s", play_quote(p, op->request), say_answer(p, op));
}

static struct finding_subject key_subject(struct play *p, int64_t key, const struct op *origin)
{
	return (struct finding_subject)SUBJECT("key", play_text(p, "%lld", (long long)key), origin->call_seq);
}

/* "returned 5" for a register, and "returned 3 values" for a list. */
static const char *say_read(struct play *p, const struct txn_micro *read)
{
	if (read->list_n == 0)
		return "returned no value";
	if (txn_workload_of(p)->registers)
		return play_text(p, "returned %lld", (long long)read->list[0]);
	return play_text(p, "returned %zu value%s", read->list_n, read->list_n == 1 ? "" : "s");
}

static bool shows(const struct txn_micro *read, int64_t value)
{
	for (size_t i = 0; i < read->list_n; i++)
		if (read->list[i] == value)
			return true;
	return false;
}

/* The last write to the key among the first n operations; or NULL. */
static const struct txn_micro *last_write(const struct txn *t, size_t n, int64_t key)
{
	while (n-- > 0)
		if (t->micro[n].f != TXN_READ && t->micro[n].key == key)
			return &t->micro[n];
	return NULL;
}

/* --- one transaction --- */

void need_requested_abort(struct play *p, const struct op *op)
{
	if (asks_to_abort(op) && op->status == OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "atomicity: a transaction that ends with abort does not commit",
			.kind = FINDING_SAFETY, .expected = "error 14", .seen = say_exchange(p, op),
			.hint = "when you reach the operation \"abort\", discard the transaction's writes and reply with error 14",
			.property = "requested abort", .subject = SUBJECT("transaction", "with abort", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "committed it") });
	if (op->status == OP_FAILED && op->code == REQUESTED_ABORT && !asks_to_abort(op))
		FAIL_OPS(p, OPS(op), .rule = "error codes: only a transaction that asks to abort gets error 14",
			.expected = "txn_ok, or error 30 where the level allows conflicts", .seen = say_exchange(p, op),
			.hint = "this transaction has no operation \"abort\". Which code do you send after a conflict?",
			.property = "requested abort", .subject = SUBJECT("transaction", "without abort", op->call_seq),
			.kind = FINDING_OTHER, .claims = { CLAIM_WRONG(op->return_seq, "replied with error 14") });
}

void need_own_writes(struct play *p, const struct op *op)
{
	const struct txn *t = txn_of(p, op);
	for (size_t i = 0; op->status == OP_OK && i < t->micro_n; i++) {
		const struct txn_micro *read = &t->micro[i], *write = last_write(t, i, read->key);
		if (read->f == TXN_READ && write && !shows(read, write->value))
			FAIL_OPS(p, OPS(op), .rule = "read-your-writes: a transaction sees its own earlier writes",
				.expected = play_text(p, "operation %zu reads the %lld that this transaction wrote to key %lld", i + 1,
					(long long)write->value, (long long)read->key), .kind = FINDING_SAFETY,
				.seen = say_exchange(p, op),
				.hint = "where are the transaction's writes kept until it commits, and does a read look there first?",
				.property = "read-your-writes", .subject = key_subject(p, read->key, op),
				.claims = { CLAIM(op->call_seq, play_text(p, "was to write %lld", (long long)write->value)),
					CLAIM_WRONG(op->return_seq, say_read(p, read)) });
	}
}

void need_no_refusal(struct play *p, const struct op *op)
{
	if (op->status == OP_FAILED && op->code != ERROR_NOT_SUPPORTED && !asks_to_abort(op))
		FAIL_OPS(p, OPS(op), .rule = "total availability: every transaction commits unless it asks to abort",
			.expected = "txn_ok", .seen = say_exchange(p, op), .kind = FINDING_LIVENESS,
			.hint = "at this level a node commits on its own, and tells the others afterwards. Why did it refuse?",
			.property = "total availability");
	if (op->status == OP_FAILED && op->code != ERROR_NOT_SUPPORTED && op->code != REQUESTED_ABORT)
		FAIL_OPS(p, OPS(op), .rule = "error codes: a transaction that asks to abort gets error 14",
			.kind = FINDING_OTHER, .expected = "error 14", .seen = say_exchange(p, op),
			.hint = "is \"abort\" a valid operation, with null as its key and value? Which code do you send for it?",
			.property = "requested abort");
}

/* The final reads show whether the first operation took effect. */
void need_malformed_txns_rejected(struct play *p)
{
	static const char *const malformed[] = { "[\"x\",0,1]", "[\"r\"]", "7", "[\"w\",\"zero\",1]", "[\"w\",0,{}]",
		"[\"r\",\"zero\",null]", "[\"append\",\"zero\",1]", "[\"append\",1,{}]", "[\"r\",0,null,0]",
		"[\"w\",1,1.5]", "[\"w\",1,true]", "[\"w\",1,null]", "[\"r\",0.5,null]", "[\"r\",true,null]", "[\"r\",0]",
		"[7,0,1]" };
	need_odd_refused(p);
	for (size_t i = 0; i < ARRAY_LEN(malformed); i++) {
		const struct op *op = play_ask(p, 0, "{\"type\":\"txn\",\"txn\":[[\"w\",0,777],%s]}", malformed[i]);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "a malformed request is rejected", .expected = "error 12",
				.seen = say_exchange(p, op), .hint = "check each operation's length, function, key and value",
				.kind = FINDING_OTHER, .property = "input validation");
		const struct op *read = txn_read_keys(p, 0, 0, 1);
		need_answer(p, read);
		if (shows(txn_of(p, read)->micro, 777))
			FAIL_OPS(p, OPS(op, read), .rule = "atomicity: a rejected transaction has no effect",
				.kind = FINDING_SAFETY, .expected = "key 0 keeps its value",
				.seen = play_text(p, "%s. Then key 0 read as 777", say_exchange(p, op)),
				.hint = "validate all operations before the first one changes the store",
				.property = "input validation", .subject = key_subject(p, 0, op),
				.claims = { CLAIM(op->return_seq, "rejected writing 777"),
					CLAIM_WRONG(read->return_seq, "returned 777") });
	}
}

/* --- the final state --- */

struct final_read {
	const struct op *op;
	const struct txn_micro *read;
};

static const struct op *read_keys(struct play *p, int node, int64_t first, size_t n)
{
	const struct op *op = txn_read_keys(p, node, first, n);
	for (int attempt = 1; attempt < READ_ATTEMPTS && op->status == OP_FAILED && op->code == CONFLICT; attempt++) {
		play_for(p, 100);
		op = txn_read_keys(p, node, first, n);
	}
	if (op->answer.n && op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "progress: a node serves the final read", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "txn_ok for a read of %zu keys, since no other transaction is running", n),
			.seen = say_answer(p, op), .hint = "what keeps this read from committing? Is there a limit on its keys?",
			.property = "final read");
	need_answer(p, op);
	return op;
}

/* Indexed by key. */
static struct final_read *read_all_keys(struct play *p, int node)
{
	int64_t keys = txn_key_limit(p);
	struct final_read *all = arena_alloc(play_arena(p), (size_t)keys * sizeof *all);
	for (int64_t first = 0; first < keys; first += KEYS_PER_READ) {
		int64_t n = keys - first < KEYS_PER_READ ? keys - first : KEYS_PER_READ;
		const struct op *op = read_keys(p, node, first, (size_t)n);
		for (int64_t i = 0; i < n; i++)
			all[first + i] = (struct final_read){ op, &txn_of(p, op)->micro[i] };
	}
	return all;
}

static const char *say_final(struct play *p, const struct final_read *f)
{
	const char *node = play_node_name(p, f->op->node);
	if (f->read->list_n == 0)
		return play_text(p, "%s has no value", node);
	if (txn_workload_of(p)->registers)
		return play_text(p, "%s has %lld", node, (long long)f->read->list[0]);
	return play_text(p, "%s has a list without it", node);
}

static const char *say_deadline(struct play *p)
{
	return play_text(p, "%.3g s after the last request and the last fault", (double)day_settle_ms(p) / 1000);
}

static const char *hint_for_missing(struct play *p, const struct op *writer, int node)
{
	uint64_t end = trace_count(play_trace(p)) + 1;
	if (writer->node == node)
		return "this node committed the write itself. Where did it store it, and what could have removed it?";
	if (!last_event(p, EVENT_SEND, writer->node, LANE_NONE, end))
		return hint_diagnosis(p, writer->call_seq, writer->return_seq, play_text(p, "%s never sent a message. How do "
			"its writes reach the other nodes?", play_node_name(p, writer->node)));
	if (last_event(p, EVENT_DROP, writer->node, node, end) > writer->call_seq)
		return "messages between these nodes were lost. Is each write resent until that node has acknowledged it? "
			"Does that node apply every write that it receives?";
	return "follow this write: is it sent to that node, and does that node apply it before it reads?";
}

/* A register may have been overwritten, but cannot be empty again. */
static void need_write_visible(struct play *p, const struct op *writer, const struct final_read *final)
{
	const struct txn *t = txn_of(p, writer);
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++) {
		const struct final_read *f = &final[m->key];
		if (m->f == TXN_READ || (txn_workload_of(p)->registers ? f->read->list_n > 0 : shows(f->read, m->value)))
			continue;
		FAIL_OPS(p, OPS(writer, f->op), .rule = "replication: every committed write reaches every node",
			.expected = play_text(p, "every node has applied every commit, %s", say_deadline(p)),
			.seen = play_text(p, "%s committed a write of %lld to key %lld at %s, but %s at %s",
				play_node_name(p, writer->node), (long long)m->value, (long long)m->key, say_time(p, writer->return_ns),
				say_final(p, f), say_time(p, f->op->return_ns)),
			.hint = hint_for_missing(p, writer, f->op->node), .kind = FINDING_LIVENESS,
			.property = "convergence", .subject = key_subject(p, m->key, writer),
			.claims = { CLAIM(writer->return_seq, play_text(p, "committed %lld", (long long)m->value)),
				CLAIM_LACKS(f->op->return_seq, play_text(p, "lacks %lld", (long long)m->value)) });
	}
}

static void need_same_value(struct play *p, const struct final_read *a, const struct final_read *b)
{
	if (a->read->list_n == b->read->list_n && (a->read->list_n == 0 || shows(b->read, a->read->list[0])))
		return;
	FAIL_OPS(p, OPS(a->op, b->op), .rule = "convergence: all nodes end with the same value for each key",
		.expected = play_text(p, "the same value on every node, %s", say_deadline(p)), .kind = FINDING_LIVENESS,
		.seen = play_text(p, "for key %lld, %s and %s", (long long)a->read->key, say_final(p, a), say_final(p, b)),
		.hint = "did both nodes receive both writes? If so, does the winner depend on the order in which they arrive?",
		.property = "convergence", .subject = key_subject(p, a->read->key, a->op),
		.claims = { CLAIM(a->op->return_seq, say_read(p, a->read)),
			CLAIM_WRONG(b->op->return_seq, say_read(p, b->read)) });
}

/* Read uncommitted allows a read of an intermediate write, but that write cannot be the one that stays. */
static void need_last_write_kept(struct play *p, const struct op *writer, const struct final_read *final)
{
	const struct txn *t = txn_of(p, writer);
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++) {
		const struct txn_micro *last = last_write(t, t->micro_n, m->key);
		if (m->f != TXN_READ && m != last && shows(final[m->key].read, m->value))
			FAIL_OPS(p, OPS(writer, final[m->key].op), .rule = "atomicity: a transaction's last write to a key counts",
				.expected = play_text(p, "%lld replaces %lld in key %lld", (long long)last->value, (long long)m->value,
					(long long)m->key), .kind = FINDING_SAFETY,
				.seen = play_text(p, "the request was %s, and in the end %s", play_quote(p, writer->request),
					say_final(p, &final[m->key])),
				.hint = "both writes belong to one transaction. If they have the same timestamp, which one wins?",
				.property = "write order", .subject = key_subject(p, m->key, writer),
				.claims = { CLAIM(writer->return_seq, play_text(p, "committed %lld last", (long long)last->value)),
					CLAIM_WRONG(final[m->key].op->return_seq, say_read(p, final[m->key].read)) });
	}
}

static void for_each_commit(struct play *p, const struct final_read *final,
	void (*check)(struct play *, const struct op *, const struct final_read *))
{
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK && txn_of(p, op))
			check(p, op, final);
}

void need_final_state(struct play *p)
{
	struct final_read **final = arena_alloc(play_arena(p), (size_t)play_nodes(p) * sizeof(struct final_read *));
	for (int node = 0; node < play_nodes(p); node++)
		final[node] = read_all_keys(p, node);
	need_isolation(p);
	for (int node = 0; node < play_nodes(p); node++)
		for_each_commit(p, final[node], need_write_visible);
	if (!txn_workload_of(p)->registers)
		return;
	for (int node = 0; node < play_nodes(p); node++)
		for_each_commit(p, final[node], need_last_write_kept);
	for (int64_t key = 0; key < txn_key_limit(p); key++) {
		for (int node = 1; node < play_nodes(p); node++)
			need_same_value(p, &final[0][key], &final[node][key]);
		txn_of(p, final[0][key].op)->final = true;
	}
	need_isolation(p);
}

/* At a weak snapshot level a node may need time to see the previous node's commit, so the attempts span 4 s. */
static void need_commit_at(struct play *p, int node)
{
	enum { ATTEMPTS = 11, PAUSE_MS = 400, FIRST_VALUE = 1000000 };
	int64_t key = (txn_key_limit(p) - 1) * node / (play_nodes(p) > 1 ? play_nodes(p) - 1 : 1);
	for (int attempt = 1;; attempt++) {
		const struct op *op = txn_send(p, node, (const struct txn_micro[]){ { .f = TXN_READ, .key = key },
			{ .f = TXN_APPEND, .key = key, .value = FIRST_VALUE + node * ATTEMPTS + attempt } }, 2);
		play_wait(p, op);
		if (op->status == OP_OK)
			return;
		if (attempt == ATTEMPTS || !op->answer.n)
			FAIL_OPS(p, OPS(op), .rule = "progress: transactions without conflicts commit", .kind = FINDING_LIVENESS,
				.expected = "txn_ok, since all faults have ended and no other transaction is running",
				.seen = play_text(p, "in attempt %d, %s", attempt, say_exchange(p, op)),
				.hint = "this node still serves reads. What keeps it from committing: a lock, a flag or a timestamp "
					"that an earlier transaction left behind?", .property = "progress");
		play_for(p, PAUSE_MS);
	}
}

void need_commit_at_each_node(struct play *p)
{
	for (int node = 0; node < play_nodes(p); node++)
		need_commit_at(p, node);
}

/* --- the whole history --- */

struct writers {
	struct hash_table index; /* of key and value */
	uint64_t *call_seq;
	size_t n, cap;
};

static void add_writes(struct play *p, struct writers *w, const struct txn *t)
{
	for (size_t i = 0; t && i < t->micro_n; i++) {
		if (t->micro[i].f == TXN_READ)
			continue;
		pair_number(&w->index, t->micro[i].key, t->micro[i].value);
		ARENA_APPEND(play_arena(p), w->call_seq, w->n, w->cap, t->call);
	}
}

static void need_reads_in_messages(struct play *p, struct writers *w, const struct txn *t)
{
	for (size_t i = 0; t && t->status == TXN_OK && i < t->micro_n; i++) {
		const struct txn_micro *m = &t->micro[i];
		size_t write = m->list_n ? pair_number(&w->index, m->key, m->list[m->list_n - 1]) : SIZE_MAX;
		if (write < w->n && w->call_seq[write] < t->ret)
			need_way(p, w->call_seq[write], t->ret, "a written value");
	}
}

void need_writes_in_messages(struct play *p)
{
	struct writers w = { .index.arena = play_arena(p) };
	FOR_OPS(op, p, NULL)
		add_writes(p, &w, txn_of(p, op));
	FOR_OPS(op, p, NULL)
		need_reads_in_messages(p, &w, txn_of(p, op));
}

static bool writes(const struct txn *t)
{
	for (size_t i = 0; i < t->micro_n; i++)
		if (t->micro[i].f != TXN_READ)
			return true;
	return false;
}

void need_commits(struct play *p, unsigned percent)
{
	const struct op *refused = NULL;
	size_t committed = 0, aborted = 0;
	FOR_OPS(op, p, NULL) {
		if (!txn_of(p, op) || op->final || asks_to_abort(op) || !writes(txn_of(p, op)))
			continue;
		committed += op->status == OP_OK;
		aborted += op->status == OP_FAILED;
		refused = op->status == OP_FAILED ? op : refused;
	}
	size_t all = committed + aborted;
	if (all)
		play_measure(p, "writing transactions committed", 100 * (double)committed / (double)all, "%",
			play_text(p, ">= %u %%", percent));
	if (refused && 100 * committed < percent * all)
		FAIL_OPS(p, OPS(refused), .rule = "progress: transactions without conflicts commit", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "at least %u %% of the transactions that write commit", percent),
			.seen = play_text(p, "%zu of %zu committed. For example, %s", committed, all, say_exchange(p, refused)),
			.hint = "does a transaction start from the latest commit? After a conflict you may also run it again",
			.property = "progress");
}

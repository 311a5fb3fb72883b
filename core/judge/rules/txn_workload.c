/* txn_workload.c - generates transactions as Elle does, and turns the replies into the checker's input. */
#include "txn_workload.h"

#include "base/buf_take.h"
#include "base/hash_table.h"
#include "judge/lab/live_check.h"
#include "judge/play/kit.h"
#include "txn_verdict.h"

enum { KEY_COUNT = 10, TXN_LENGTH = 4, WRITES_PER_KEY = 16 };

const struct call txn_calls[] = {
	{ "txn {txn:[[any]]}", "txn_ok {txn:[[any]]}", "runs a transaction, and returns it with the reads filled in",
		NULL, CALL_WRITES },
	{ 0 },
};

struct active_key {
	int64_t key, writes;
};

struct txn_run {
	struct txn_workload options;
	struct active_key *active; /* [key_count] */
	int64_t key_limit;
	struct hash_table skipped; /* keys that a live check leaves out */
};

/* An operation's data. */
struct record {
	struct txn txn;
	struct txn_micro *micro;
	bool has_reply;
	bool *repeats; /* in a live check, by step: it writes a value that its key has had; NULL: none does */
};

void txn_begin(struct play *p, const struct txn_workload *options)
{
	struct txn_run *run = arena_zero(play_arena(p), sizeof *run);
	struct txn_workload *o = &run->options;
	*o = *options;
	run->skipped.arena = play_arena(p);
	o->models = o->models ? o->models : "strict-serializable";
	o->key_count = o->key_count ? o->key_count : KEY_COUNT;
	o->max_txn_length = o->max_txn_length ? o->max_txn_length : TXN_LENGTH;
	o->max_writes_per_key = o->max_writes_per_key ? o->max_writes_per_key : WRITES_PER_KEY;
	assert(o->key_count > 0 && o->max_writes_per_key > 0 && o->max_txn_length > 0 &&
		o->max_txn_length <= TXN_LENGTH_MAX);
	run->active = arena_zero(play_arena(p), (size_t)o->key_count * sizeof *run->active);
	for (; run->key_limit < o->key_count; run->key_limit++)
		run->active[run->key_limit].key = run->key_limit;
	play_set_data(p, run);
}

const struct txn_workload *txn_workload_of(struct play *p)
{
	return &((const struct txn_run *)play_data(p))->options;
}

int64_t txn_key_limit(struct play *p)
{
	return ((const struct txn_run *)play_data(p))->key_limit;
}

/* --- requests --- */

static struct record *record_new(struct play *p, size_t length)
{
	struct record *r = arena_zero(play_arena(p), sizeof *r);
	r->micro = arena_zero(play_arena(p), length * sizeof *r->micro);
	r->txn = (struct txn){ .micro = r->micro, .micro_n = length };
	return r;
}

static struct active_key *draw_key(struct txn_run *run, struct rng *rng)
{
	int count = run->options.key_count, rank = 0;
	if (run->options.uniform_keys)
		return &run->active[rng_below(rng, (uint64_t)count)];
	for (uint64_t coins = rng_next(rng); coins & 1; coins >>= 1)
		rank++;
	return &run->active[count - 1 - rank % count];
}

static struct txn_micro draw_micro(struct txn_run *run, struct rng *rng)
{
	struct active_key *k = draw_key(run, rng);
	if (rng_below(rng, 2))
		return (struct txn_micro){ .f = TXN_READ, .key = k->key };
	if (k->writes == run->options.max_writes_per_key)
		*k = (struct active_key){ .key = run->key_limit++ };
	return (struct txn_micro){ .f = TXN_APPEND, .key = k->key, .value = ++k->writes };
}

static const char *function_name(const struct txn_workload *o, const struct txn_micro *m)
{
	return m->f == TXN_READ ? "r" : o->registers ? "w" : "append";
}

static void write_request(struct buf *b, const struct txn_workload *o, const struct txn *t, bool aborts)
{
	buf_str(b, "{\"type\":\"txn\",\"txn\":[");
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++) {
		buf_printf(b, "%s[\"%s\",%lld,", m > t->micro ? "," : "", function_name(o, m), (long long)m->key);
		if (m->f == TXN_READ)
			buf_str(b, "null]");
		else
			buf_printf(b, "%lld]", (long long)m->value);
	}
	buf_str(b, aborts ? ",[\"abort\",null,null]]}" : "]}");
}

void txn_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	struct txn_run *run = play_data(p);
	struct record *r = op->data = record_new(p, (size_t)rng_between(rng, 1, run->options.max_txn_length));
	for (size_t i = 0; i < r->txn.micro_n; i++)
		r->micro[i] = draw_micro(run, rng);
	op->extra = rng_below(rng, 100) < run->options.abort_percent;
	write_request(body, &run->options, &r->txn, op->extra);
}

int64_t txn_reserve_key(struct play *p)
{
	return ((struct txn_run *)play_data(p))->key_limit++;
}

struct op *txn_send(struct play *p, int node, const struct txn_micro *micro, size_t n)
{
	struct record *r = record_new(p, n);
	struct buf b = BUF_EMPTY;
	memcpy(r->micro, micro, n * sizeof *micro);
	write_request(&b, txn_workload_of(p), &r->txn, false);
	struct slice body = buf_take(play_arena(p), &b);
	struct op *op = play_send(p, node, "%s", body.s);
	op->data = r;
	return op;
}

const struct op *txn_read_keys(struct play *p, int node, int64_t first, size_t n)
{
	struct txn_micro *reads = arena_alloc(play_arena(p), n * sizeof *reads);
	for (size_t i = 0; i < n; i++)
		reads[i] = (struct txn_micro){ .f = TXN_READ, .key = first + (int64_t)i };
	struct op *op = txn_send(p, node, reads, n);
	op->final = true;
	play_wait(p, op);
	return op;
}

/* --- typed requests --- */

static bool read_micro(const json_t *step, struct txn_micro *m)
{
	const char *name = json_string_value(json_array_get(step, 0));
	if (json_array_size(step) != 3 || !name || !json_whole(json_array_get(step, 1), &m->key))
		return false;
	m->f = strcmp(name, "r") == 0 ? TXN_READ : TXN_APPEND;
	return m->f == TXN_READ ? json_is_null(json_array_get(step, 2)) :
		(strcmp(name, "w") == 0 || strcmp(name, "append") == 0) && json_whole(json_array_get(step, 2), &m->value);
}

/* NULL, or why the checker cannot use the transaction. */
static const char *read_steps(struct txn_workload *o, const json_t *steps, struct record *r)
{
	for (size_t i = 0; i < r->txn.micro_n; i++) {
		struct txn_micro *m = &r->micro[i];
		const char *name = json_string_value(json_array_get(json_array_get(steps, i), 0));
		if (!read_micro(json_array_get(steps, i), m))
			return "a node did not refuse a transaction with an invalid operation";
		if (m->f != TXN_READ && o->either_kind) {
			o->registers = strcmp(name, "w") == 0;
			o->either_kind = false;
		}
		if (strcmp(name, function_name(o, m)) != 0)
			return "the checker needs either registers or lists, and cannot judge a mix of \"w\" and \"append\"";
	}
	return NULL;
}

static bool repeats_value(struct play *p, struct op *op, const struct record *r, const struct txn_micro *m)
{
	for (const struct txn_micro *earlier = r->micro; earlier < m; earlier++)
		if (earlier->f != TXN_READ && earlier->key == m->key && earlier->value == m->value)
			return true;
	return !live_is_unique(p, op, play_text(p, "%lld %lld", (long long)m->key, (long long)m->value));
}

void txn_live_request(struct play *p, struct op *op)
{
	struct txn_run *run = play_data(p);
	const json_t *steps = json_get(play_json(p, op->request), "txn");
	size_t n = json_array_size(steps);
	const char *last = n ? json_string_value(json_array_get(json_array_get(steps, n - 1), 0)) : NULL;
	op->extra = last && strcmp(last, "abort") == 0;
	struct record *r = record_new(p, n - (size_t)op->extra);
	const char *why = read_steps(&run->options, steps, r);
	if (why || !r->txn.micro_n) {
		live_exclude(p, op, why);
		return;
	}
	op->data = r;
	for (const struct txn_micro *m = r->micro; m < r->micro + r->txn.micro_n; m++)
		if (m->f != TXN_READ && repeats_value(p, op, r, m)) {
			r->repeats = r->repeats ? r->repeats : arena_zero(play_arena(p), n * sizeof *r->repeats);
			r->repeats[m - r->micro] = true;
		}
}

/* A refused transaction leaves the history instead of its keys. */
static bool is_refused_repeat(const struct op *op)
{
	return op->status == OP_FAILED && op->data && ((const struct record *)op->data)->repeats;
}

static void skip_repeated_keys(struct play *p, const struct op *op)
{
	struct txn_run *run = play_data(p);
	const struct record *r = op->data;
	for (size_t i = 0; r && r->repeats && op->status != OP_FAILED && i < r->txn.micro_n; i++)
		if (r->repeats[i]) {
			pair_number(&run->skipped, r->micro[i].key, 0);
			live_skip_key(p, live_say(p, r->micro[i].key),
				"it got a value twice, and the checker cannot tell the writes apart");
		}
}

/* --- replies --- */

static bool is_number(const json_t *j, int64_t expected)
{
	int64_t value;
	return json_whole(j, &value) && value == expected;
}

static bool repeats_request(const struct txn_workload *o, const struct txn *t, const json_t *reply)
{
	for (size_t i = 0; i < t->micro_n; i++) {
		const struct txn_micro *m = &t->micro[i];
		const json_t *step = json_array_get(reply, i);
		const char *name = json_string_value(json_array_get(step, 0));
		if (json_array_size(step) != 3 || !name || strcmp(name, function_name(o, m)) != 0 ||
			!is_number(json_array_get(step, 1), m->key) ||
			(m->f != TXN_READ && !is_number(json_array_get(step, 2), m->value)))
			return false;
	}
	return json_array_size(reply) == t->micro_n;
}

static bool take_read(struct play *p, struct txn_micro *m, const json_t *value)
{
	bool registers = txn_workload_of(p)->registers;
	if (json_is_null(value))
		return true;
	m->list_n = registers ? 1 : json_array_size(value);
	int64_t *list = arena_alloc(play_arena(p), (m->list_n + 1) * sizeof *list);
	m->list = list;
	for (size_t i = 0; i < m->list_n; i++)
		if (!json_whole(registers ? value : json_array_get(value, i), &list[i]))
			return false;
	return registers || json_is_array(value);
}

static void drop_reads(struct record *r)
{
	size_t kept = 0;
	for (size_t i = 0; i < r->txn.micro_n; i++)
		if (r->micro[i].f != TXN_READ)
			r->micro[kept++] = r->micro[i];
	r->txn.micro_n = kept;
}

[[noreturn]] static void fail_format(struct play *p, const struct op *op, const char *expected, const char *hint)
{
	(play_fail_ops)(p, OPS(op), (struct finding){
		.rule = "reply format: txn_ok returns the transaction with its reads filled in", .kind = FINDING_OTHER,
		.expected = expected, .hint = hint,
		.seen = play_text(p, "the request was %s, and %s", play_quote(p, op->request), say_answer(p, op)),
		.property = "reply format" });
}
#define fail_format(p, ...) fail_format(CHECK_HERE(p), __VA_ARGS__)

static void take_reply(struct play *p, const struct op *op, struct record *r)
{
	const struct txn_workload *o = txn_workload_of(p);
	const json_t *reply = json_get(play_answer(p, op), "txn");
	bool usable = true;
	r->has_reply = true;
	if (!repeats_request(o, &r->txn, reply))
		fail_format(p, op, TXN_SAME_STEPS,
			"add one [function, key, value] to the reply for each operation, including the writes");
	for (size_t i = 0; usable && i < r->txn.micro_n; i++) {
		usable = r->micro[i].f != TXN_READ || take_read(p, &r->micro[i], json_array_get(json_array_get(reply, i), 2));
		if (!usable && !(o->maelstrom_only && o->registers))
			fail_format(p, op, o->registers ? "each read has an integer, or null" :
				"each read has a list of integers, or null",
				"return the key's value as it is stored, or null if the key was never written");
	}
	if (!usable)
		drop_reads(r);
}

struct txn *txn_of(struct play *p, const struct op *op)
{
	struct record *r = op->data;
	if (!r || !op_counts(op))
		return NULL;
	if (op->status == OP_OK && !r->has_reply)
		take_reply(p, op, r);
	r->txn.status = op->status == OP_OK ? TXN_OK : op->status == OP_FAILED ? TXN_FAILED : TXN_MAYBE;
	r->txn.call = op->call_seq;
	r->txn.ret = op->return_seq;
	r->txn.client = op->client;
	return &r->txn;
}

void txn_each(struct play *p, const struct op *op)
{
	if (txn_of(p, op))
		skip_repeated_keys(p, op);
}

/* --- the check --- */

/* A history without some keys has fewer dependencies, so an anomaly in it is also one in the whole history. */
static struct txn without_skipped_keys(struct play *p, struct txn t)
{
	const struct hash_table *skipped = &((const struct txn_run *)play_data(p))->skipped;
	if (!skipped->n)
		return t;
	struct txn_micro *kept = arena_alloc(play_arena(p), (t.micro_n + 1) * sizeof *kept);
	size_t n = 0;
	for (size_t i = 0; i < t.micro_n; i++)
		if (pair_find(skipped, t.micro[i].key, 0) == HASH_ABSENT)
			kept[n++] = t.micro[i];
	t.micro = kept;
	t.micro_n = n;
	return t;
}

void need_isolation(struct play *p)
{
	const struct txn_workload *o = txn_workload_of(p);
	const struct history *h = play_history(p);
	struct txn *txns = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *txns);
	struct txn_case c = { .txns = txns, .registers = o->registers, .as_elle = o->maelstrom_only };
	for (size_t i = 0; i < history_count(h); i++)
		txn_each(p, history_at(h, i)); /* some are still pending */
	for (size_t i = 0; i < history_count(h); i++) {
		const struct txn *t = txn_of(p, history_at(h, i));
		if (!t || is_refused_repeat(history_at(h, i)))
			continue;
		txns[c.n] = without_skipped_keys(p, *t);
		txns[c.n++].index = i;
	}
	for (const char *list = o->models; *list;) {
		const struct txn_model *model = txn_model_next(&list);
		assert(model);
		const struct txn_anomaly *x = txn_model_violation(play_arena(p), model, &c);
		if (x)
			fail_txn_anomaly(p, model, &c, x, o->hint ? o->hint(p, x) : NULL);
	}
}

/* history_txn.c - isolation levels of recorded transactions: Elle's list-append and rw-register workloads, and
 * Knossos's multi-register. */
#include "history_models.h"
#include "pair_index.h"
#include "txn_explain.h"
#include "txn_model.h"

enum { MICROS_MAX = 1000 };
enum { STRICT, SERIALIZABLE, SNAPSHOT, COMMITTED, UNCOMMITTED, LEVELS };

const struct consistency txn_levels[] = {
	[STRICT] = { "strict-serializable", "a serial order, consistent with real time" },
	[SERIALIZABLE] = { "serializable", "transactions appear to run one at a time" },
	[SNAPSHOT] = { "snapshot-isolation", "reads come from one snapshot, and no update is lost" },
	[COMMITTED] = { "read-committed", "reads see only committed data" },
	[UNCOMMITTED] = { "read-uncommitted", "writes of different transactions do not interleave" },
	{ 0 }
};

struct txn_history {
	struct txn *txn;           /* one for each recorded operation */
	bool registers;            /* the keys hold registers, not lists */
	uint32_t repeated_line;    /* the first line that writes a value to a register again, or 0 */
	struct pair_index written; /* keys and values */
	const struct txn_model *selected; /* not one of txn_levels, or NULL */
};

/* --- reading --- */

static int64_t body_of(const struct recorded_op *op)
{
	return op->outcome == OUTCOME_OK ? op->output : op->input;
}

/* The first update decides. Without any, the keys are lists if a read returns one. */
static bool uses_registers(const struct history_file *h)
{
	bool lists = false;
	for (size_t i = 0; i < h->n; i++) {
		struct edn_items body = edn_items(&h->values, body_of(&h->op[i]));
		for (size_t k = 0; k < body.n; k++) {
			struct edn_items micro = edn_items(&h->values, body.at[k]);
			struct slice name = edn_text(&h->values, micro.n == 3 ? micro.at[0] : EDN_NIL);
			if (name.n && *name.s != 'r')
				return !slice_is(name, "append");
			lists |= name.n && edn_kind(&h->values, micro.at[2]) == EDN_LIST;
		}
	}
	return !lists;
}

/* Returns NULL, or what was expected instead. */
static const char *read_micro(struct ops_file *f, int64_t source, uint32_t line, struct txn_micro *m)
{
	const struct edn_table *values = &f->history.values;
	struct txn_history *t = f->transactions;
	struct edn_items micro = edn_items(values, source);
	struct slice name = edn_text(values, micro.n == 3 ? micro.at[0] : EDN_NIL);
	bool read = slice_is(name, "r") || slice_is(name, "read");
	if (!read && !(t->registers ? slice_is(name, "w") || slice_is(name, "write") : slice_is(name, "append")))
		return t->registers ? "[r key value] or [w key value]" : "[r key list] or [append key value]";
	*m = (struct txn_micro){ .f = read ? TXN_READ : TXN_APPEND, .key = micro.at[1], .value = micro.at[2] };
	if (read) {
		struct edn_items seen = edn_items(values, m->value);
		if (t->registers)
			seen = (struct edn_items){ &micro.at[2], m->value != f->initial };
		m->list = seen.at;
		m->list_n = seen.n;
		return t->registers || m->value == EDN_NIL || edn_kind(values, m->value) == EDN_LIST ? NULL : "[r key list]";
	}
	size_t known = t->written.n;
	if (pair_number(&t->written, m->key, m->value) == known && m->value != EDN_NIL && m->value != f->initial)
		return NULL;
	t->repeated_line = t->repeated_line ? t->repeated_line : line;
	return t->registers ? NULL : "each append to a key to have a unique, non-nil value";
}

static int read_txn(struct arena *a, struct ops_file *f, size_t index, struct err *e)
{
	static const int status[] = { [OUTCOME_OK] = TXN_OK, [OUTCOME_FAIL] = TXN_FAILED, [OUTCOME_INFO] = TXN_MAYBE };
	const struct history_file *h = &f->history;
	const struct recorded_op *op = &h->op[index];
	uint32_t line = op->outcome == OUTCOME_OK ? op->ret_line : op->call_line;
	struct edn_items body = edn_items(&h->values, body_of(op));
	if (edn_kind(&h->values, body_of(op)) != EDN_LIST)
		return history_file_error(h, line, "a transaction such as [[r 1 nil] [append 1 2]]", body_of(op), e);
	if (body.n > MICROS_MAX)
		return err_set(e, "line %u: exceeded the limit of %d steps per transaction", line, MICROS_MAX);
	struct txn_micro *micro = arena_alloc(a, (body.n + 1) * sizeof *micro);
	size_t n = 0;
	for (size_t i = 0; i < body.n; i++) {
		const char *expected = read_micro(f, body.at[i], line, &micro[n]);
		if (expected)
			return history_file_error(h, line, expected, body.at[i], e);
		n += !(f->ignore_nil_reads && micro[n].f == TXN_READ && micro[n].value == EDN_NIL);
	}
	f->transactions->txn[index] = (struct txn){ .call = op->call, .ret = op->ret, .client = op->client,
		.status = status[op->outcome], .micro = micro, .micro_n = n, .index = index };
	return 0;
}

int txn_history_prepare(struct arena *a, struct ops_file *f, struct err *e)
{
	struct txn_history *t = arena_alloc(a, sizeof *t);
	*t = (struct txn_history){ .txn = arena_alloc(a, f->history.n * sizeof *t->txn),
		.registers = uses_registers(&f->history), .written = { .arena = a } };
	f->transactions = t;
	if (!t->registers && f->initial != EDN_NIL)
		return err_set(e, "--initial does not apply to transactions on lists");
	for (size_t i = 0; i < f->history.n; i++)
		if (read_txn(a, f, i, e) != 0)
			return -1;
	if (t->registers)
		f->note = "Registers hide the order of writes. Below the first level, a pass means that no anomaly was found.";
	return 0;
}

/* --- strict serializability of registers is linearizability of the whole store ---
 *
 * The state has one word per key. An operation's context is its transaction, and its list maps steps to words. */

static bool store_step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *next_n)
{
	const struct txn *t = op->context;
	memcpy(next, now.w, now.n * sizeof *next);
	*next_n = now.n;
	for (size_t i = 0; i < t->micro_n; i++)
		if (t->micro[i].f != TXN_READ)
			next[op->list[i]] = t->micro[i].value;
		else if (!lin_is_maybe(op) && next[op->list[i]] != t->micro[i].value)
			return false;
	return true;
}

static bool is_read_only(const struct lin_op *op)
{
	return op->f == LIN_READ;
}

static struct consistency_report search_serial_order(struct arena *a, const struct ops_file *f)
{
	struct pair_index keys = { .arena = a };
	struct lin_op *op = arena_alloc(a, f->history.n * sizeof *op);
	size_t n = 0;
	for (size_t i = 0; i < f->history.n; i++) {
		const struct txn *t = &f->transactions->txn[i];
		int64_t *word = arena_alloc(a, (t->micro_n + 1) * sizeof *word);
		op[n] = (struct lin_op){ .call = t->call, .ret = t->status == TXN_OK ? t->ret : LIN_MAYBE, .f = LIN_READ,
			.value = body_of(&f->history.op[i]), .list = word, .list_n = t->micro_n, .index = i, .context = t };
		for (size_t k = 0; k < t->micro_n; k++) {
			word[k] = pair_number(&keys, t->micro[k].key, 0);
			op[n].f = t->micro[k].f == TXN_READ ? op[n].f : LIN_WRITE;
		}
		n += t->status != TXN_FAILED;
	}
	int64_t *start = arena_alloc(a, (keys.n + 1) * sizeof *start);
	for (size_t i = 0; i < keys.n; i++)
		start[i] = f->initial;
	struct lin_model store = { .name = "store", .start = { start, keys.n }, .step = store_step, .pure = is_read_only };
	return consistency_linearizable(a, &(struct consistency_case){ &store, op, n, false });
}

/* --- levels --- */

static bool violates(const struct txn_anomaly *x, int level)
{
	static const int forbidding[LEVELS] = { TXN_SERIALIZABLE, TXN_SERIALIZABLE, TXN_CONSISTENT_VIEW, TXN_READ_COMMITTED,
		TXN_READ_UNCOMMITTED };
	return (level == STRICT || !x->ordered) && txn_forbids(forbidding[level], x->kind);
}

/* From the weakest level up: an anomaly that violates one level also violates all stronger ones. */
static void find_anomalies(struct arena *a, const struct ops_file *f, struct consistency_report *r)
{
	struct txn_options o = { .order = TXN_REAL_TIME, .registers = f->transactions->registers };
	struct txn_report found = txn_check(a, f->transactions->txn, f->history.n, &o);
	struct consistency_report worst = { .verdict = LIN_PASS };
	for (int level = LEVELS; level-- > 0;) {
		for (size_t i = 0; i < found.n && worst.verdict == LIN_PASS; i++)
			if (violates(&found.anomalies[i], level))
				worst = txn_explain(a, &f->history, &found.anomalies[i]);
		if (worst.verdict == LIN_PASS && level == SNAPSHOT && found.snapshot_violated) {
			worst = txn_explain(a, &f->history, &found.snapshot);
			if (found.snapshot.edges_n)
				worst.says = "G-nonadjacent (a cycle with no two anti-dependencies in a row):";
		}
		r[level] = worst;
	}
}

int txn_history_select(struct arena *a, struct ops_file *f, const char *name, struct err *e)
{
	for (const struct consistency *level = txn_levels; level->name; level++)
		if (strcmp(level->name, name) == 0)
			return 0;
	if (txn_models_validate(name, e) != 0)
		return -1;
	struct ops_object *object = memcpy(arena_alloc(a, sizeof *object), f->object, sizeof *object);
	struct consistency *levels = arena_zero(a, 2 * sizeof *levels);
	f->transactions->selected = txn_model_next(&name);
	levels[0] = (struct consistency){ f->transactions->selected->name, "as Elle defines it" };
	object->levels = levels;
	f->object = object;
	return 0;
}

void txn_history_judge(struct arena *a, const struct ops_file *f, int level, struct consistency_report *r)
{
	const struct txn_history *t = f->transactions;
	if (t->selected && t->repeated_line) {
		*r = consistency_verdict(a, LIN_UNKNOWN, "undecided: a written value repeats", NULL, NULL);
		return;
	}
	if (t->selected) {
		struct txn_case c = { .txns = t->txn, .n = f->history.n, .registers = t->registers };
		const struct txn_anomaly *x = txn_model_violation(a, t->selected, &c);
		*r = x ? txn_explain(a, &f->history, x) : (struct consistency_report){ .verdict = LIN_PASS };
		return;
	}
	if (!t->repeated_line) {
		find_anomalies(a, f, r);
		if (t->registers && level <= STRICT && r[STRICT].verdict == LIN_PASS)
			r[STRICT] = search_serial_order(a, f);
		return;
	}
	const char *why = arena_printf(a, "undecided: line %u repeats a value, so reads cannot be traced to writes",
		t->repeated_line);
	r[STRICT] = search_serial_order(a, f);
	for (int i = SERIALIZABLE; i < LEVELS; i++)
		r[i] = consistency_verdict(a, r[STRICT].verdict == LIN_PASS ? LIN_PASS : LIN_UNKNOWN, why, NULL, NULL);
}

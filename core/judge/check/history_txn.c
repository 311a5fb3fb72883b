/* history_txn.c - isolation levels of recorded transactions: Elle's list-append and rw-register workloads, and
 * Knossos's multi-register. */
#include "base/hash_table.h"
#include "check_txn.h"
#include "ops_file.h"
#include "txn_model.h"

enum { MICROS_MAX = 1000 };

/* The models that the overview reports. Each implies the next. */
const struct consistency txn_levels[] = {
	{ "strict-serializable", "a serial order, consistent with real time" },
	{ "serializable", "transactions appear to run one at a time" },
	{ "snapshot-isolation", "reads come from one snapshot, and no update is lost" },
	{ "read-committed", "reads see only committed data" },
	{ "read-uncommitted", "writes of different transactions do not interleave" },
	{ 0 }
};

struct txn_history {
	struct txn *txn;           /* one for each recorded operation */
	bool registers;            /* the keys hold registers, not lists */
	uint32_t repeated_line;    /* the first line that writes a value to a register again, or 0 */
	struct hash_table written; /* keys and values */
};

/* --- reading --- */

static int64_t body_of(const struct recorded_op *op)
{
	return op->outcome == OUTCOME_OK ? op->output : op->input;
}

static bool is_read(struct slice name)
{
	return slice_is(name, "r") || slice_is(name, "read");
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
	bool read = is_read(name);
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

/* A transaction without an invocation began after its client's previous one. One without a process has no session. */
static void order_sessions(struct arena *a, const struct history_file *h, struct txn *txns)
{
	uint64_t *idle_from = arena_zero(a, h->clients * sizeof *idle_from);
	for (size_t i = 0; i < h->n; i++) {
		const struct recorded_op *op = &h->op[i];
		if (op->process == EDN_NIL) {
			txns[i].client = (int)(h->clients + i);
			continue;
		}
		txns[i].call = op->call ? op->call : idle_from[op->client];
		idle_from[op->client] = op->ret + 1;
	}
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
	order_sessions(a, &f->history, t->txn);
	if (t->registers)
		f->note = "Registers hide the order of writes, so a pass means that no anomaly was found.";
	return 0;
}

/* --- levels --- */

int txn_history_select(struct arena *a, struct ops_file *f, const char *name, struct err *e)
{
	const struct txn_model *model = txn_model_find(slice_of(name), e);
	if (!model)
		return -1;
	for (const struct consistency *level = txn_levels; level->name; level++)
		if (strcmp(level->name, name) == 0)
			return 0;
	struct ops_object *object = memcpy(arena_alloc(a, sizeof *object), f->object, sizeof *object);
	struct consistency *levels = arena_zero(a, 2 * sizeof *levels);
	levels[0] = (struct consistency){ name, txn_model_summary(a, model) };
	object->levels = levels;
	f->object = object;
	return 0;
}

static bool is_strict(const struct txn_model *m)
{
	return m->order == TXN_REAL_TIME && txn_model_widest_cycle(m) == TXN_G2;
}

static const struct txn_model *model_of(const struct ops_file *f, int level)
{
	const char *name = f->object->levels[level].name;
	return txn_model_next(&name);
}

static bool is_asked(int asked, int level)
{
	return asked == CONSISTENCY_ALL || asked == level;
}

/* Without unique values there is no dependency graph. A strict serial order satisfies every model. */
static void judge_by_search(struct arena *a, const struct ops_file *f, struct consistency_report *r)
{
	const struct txn_history *t = f->transactions;
	struct serial_search how = { .initial = f->initial };
	struct consistency_report strict = txn_serial_order(a, t->txn, f->history.n, how);
	const char *why = arena_printf(a, "undecided: line %u repeats a value, so reads cannot be traced to writes",
		t->repeated_line);
	for (int i = 0; f->object->levels[i].name; i++)
		r[i] = is_strict(model_of(f, i)) || strict.verdict == LIN_PASS ? strict :
			consistency_verdict(a, LIN_UNKNOWN, why, NULL, NULL);
}

static bool same_report(const struct consistency_report *a, const struct consistency_report *b)
{
	return a->detail && b->detail && a->n == b->n && strcmp(a->detail, b->detail) == 0 &&
		memcmp(a->op, b->op, a->n * sizeof *a->op) == 0;
}

/* The levels are ordered, so the first pass settles the rest. */
static void judge_by_graph(struct arena *a, const struct ops_file *f, int asked, struct consistency_report *r)
{
	const struct txn_history *t = f->transactions;
	struct txn_checker checker = { .history = { .txns = t->txn, .n = f->history.n, .registers = t->registers } };
	bool passed = false;
	for (int i = 0; f->object->levels[i].name; i++) {
		bool check = !passed && is_asked(asked, i);
		const struct txn_anomaly *x = check ? txn_smallest_violation(a, &checker, model_of(f, i)) : NULL;
		r[i] = x ? txn_explain(a, &f->history, x) : (struct consistency_report){ .verdict = LIN_PASS };
		passed |= check && !x;
		if (i > 0 && same_report(&r[i], &r[i - 1]))
			r[i] = r[i - 1];
	}
	txn_checker_done(&checker);
}

/* A read's value is filled in on completion, and so is one that the invocation leaves nil. */
static bool completes_step(const struct edn_table *t, struct edn_items asked, struct edn_items done)
{
	if (asked.n != 3 || done.n != 3 || asked.at[1] != done.at[1])
		return false;
	if (is_read(edn_text(t, asked.at[0])) != is_read(edn_text(t, done.at[0])))
		return false;
	return is_read(edn_text(t, asked.at[0])) || asked.at[2] == EDN_NIL || asked.at[2] == done.at[2];
}

/* An invocation that lists no steps leaves them to the client. */
static bool has_other_steps(const struct history_file *h, const struct recorded_op *op)
{
	const struct edn_table *t = &h->values;
	struct edn_items asked = edn_items(t, op->input), done = edn_items(t, op->output);
	if (op->outcome != OUTCOME_OK || edn_kind(t, op->input) != EDN_LIST || asked.n == 0)
		return false;
	for (size_t i = 0; i < asked.n && i < done.n; i++)
		if (!completes_step(t, edn_items(t, asked.at[i]), edn_items(t, done.at[i])))
			return true;
	return asked.n != done.n;
}

/* Every model is defined on the requested transactions, so a reply with other steps fails them all. */
static bool judge_replies(struct arena *a, const struct ops_file *f, struct consistency_report *r)
{
	const struct history_file *h = &f->history;
	for (size_t i = 0; i < h->n; i++) {
		if (!has_other_steps(h, &h->op[i]))
			continue;
		r[0] = consistency_violation(a, "reply-format", arena_printf(a, "line %u invokes %s, but the reply has other "
			"steps:", h->op[i].call_line, history_file_show(h, h->op[i].input)), NULL, NULL);
		consistency_cite(a, &r[0], i);
		for (int level = 1; f->object->levels[level].name; level++)
			r[level] = r[0];
		return true;
	}
	return false;
}

void txn_history_judge(struct arena *a, const struct ops_file *f, int level, struct consistency_report *r)
{
	const struct txn_history *t = f->transactions;
	if (judge_replies(a, f, r))
		return;
	if (t->repeated_line) {
		judge_by_search(a, f, r);
		return;
	}
	judge_by_graph(a, f, level, r);
	if (!t->registers || !is_asked(level, 0) || !is_strict(model_of(f, 0)) || r[0].verdict != LIN_PASS)
		return;
	/* The search finds what the graph hides. If the full one gives up, no anomaly was found, as in Elle. */
	struct serial_search how = { .initial = f->initial, .unique = true, .brief = level == CONSISTENCY_ALL };
	struct consistency_report exact = txn_serial_order(a, t->txn, f->history.n, how);
	if (exact.verdict == LIN_FAIL || how.brief)
		r[0] = exact;
}

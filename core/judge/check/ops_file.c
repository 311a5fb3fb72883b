/* ops_file.c - the table of models, model and key inference, and the translation of recorded operations. */
#include "ops_file.h"

#include "list_prefixes.h"

_Static_assert(EDN_NIL == LIN_NIL, "interned values are passed to the checkers unchanged");

/* --- models --- */

enum takes { TAKES_NOTHING, TAKES_VALUE, TAKES_PAIR, TAKES_LIST };

struct ops_verb {
	const char *names;      /* separated by spaces */
	int f;                  /* enum lin_f */
	enum takes asks, answers;
	const char *says;       /* "writes" */
};

static const struct ops_verb
	on_register[] = { { "read get", LIN_READ, TAKES_NOTHING, TAKES_VALUE, "reads" },
		{ "write put", LIN_WRITE, TAKES_VALUE, TAKES_NOTHING, "writes" },
		{ "cas", LIN_CAS, TAKES_PAIR, TAKES_NOTHING, "changes" }, { 0 } },
	on_list[] = { { "read get", LIN_READ, TAKES_NOTHING, TAKES_LIST, "reads" },
		{ "append", LIN_APPEND, TAKES_VALUE, TAKES_NOTHING, "appends" }, { 0 } },
	on_string[] = { { "get read", LIN_READ, TAKES_NOTHING, TAKES_VALUE, "reads" },
		{ "put write", LIN_WRITE, TAKES_VALUE, TAKES_NOTHING, "writes" },
		{ "append", LIN_APPEND, TAKES_VALUE, TAKES_NOTHING, "appends" }, { 0 } },
	on_queue[] = { { "enqueue", LIN_ENQUEUE, TAKES_VALUE, TAKES_NOTHING, "enqueues" },
		{ "dequeue", LIN_DEQUEUE, TAKES_NOTHING, TAKES_VALUE, "dequeues" }, { 0 } },
	on_lock[] = { { "acquire", LIN_ACQUIRE, TAKES_NOTHING, TAKES_NOTHING, "acquires the lock" },
		{ "release", LIN_RELEASE, TAKES_NOTHING, TAKES_NOTHING, "releases the lock" }, { 0 } },
	on_counter[] = { { "read", LIN_READ, TAKES_NOTHING, TAKES_VALUE, "reads" },
		{ "add", LIN_APPEND, TAKES_VALUE, TAKES_NOTHING, "adds" }, { 0 } },
	on_set[] = { { "read", LIN_READ, TAKES_NOTHING, TAKES_LIST, "reads" },
		{ "add broadcast", LIN_APPEND, TAKES_VALUE, TAKES_NOTHING, "adds" }, { 0 } },
	on_bank[] = { { "read", LIN_READ, TAKES_NOTHING, TAKES_VALUE, "reads" },
		{ "transfer", LIN_WRITE, TAKES_VALUE, TAKES_NOTHING, "transfers" }, { 0 } },
	on_echo[] = { { "echo", LIN_READ, TAKES_VALUE, TAKES_VALUE, "gets the echo" }, { 0 } },
	on_generator[] = { { "generate", LIN_READ, TAKES_NOTHING, TAKES_VALUE, "generates" }, { 0 } };

static void judge_levels(struct arena *a, const struct ops_file *f, int level, struct consistency_report *reports)
{
	consistency_judge(a, &(struct consistency_case){ f->object->model, f->op, f->n, f->keyed }, level, reports);
}

/* The checkers' registers start as nil. Swapping nil and the initial value everywhere gives an equivalent history. */
static int64_t swap_initial(const struct ops_file *f, int64_t value)
{
	return value == f->initial ? LIN_NIL : value == LIN_NIL ? f->initial : value;
}

static int prepare_register(struct arena *a, struct ops_file *f, struct err *e)
{
	(void)a;
	(void)e;
	for (struct lin_op *op = f->op; op < f->op + f->n; op++) {
		if (op->f == LIN_READ && op->result == LIN_NIL && f->ignore_nil_reads)
			op->ret = LIN_MAYBE;
		op->result = op->f == LIN_READ ? swap_initial(f, op->result) : op->result;
		op->value = swap_initial(f, op->value);
		op->from = swap_initial(f, op->from);
	}
	return 0;
}

/* A read of anything but an integer stays as it is, and matches no sum. */
static int prepare_counter(struct arena *a, struct ops_file *f, struct err *e)
{
	const struct history_file *h = &f->history;
	int64_t room = INT64_C(999999999999999999);
	(void)a;
	for (struct lin_op *op = f->op; op < f->op + f->n; op++) {
		if (edn_kind(&h->values, op->value) != EDN_INT || (room -= op->value < 0 ? -op->value : op->value) < 0)
			return history_file_error(h, h->op[op->index].call_line, "integers that add up to at most 18 digits",
				op->value, e);
		int64_t read, sum;
		if (op->f == LIN_READ && f->initial != EDN_NIL && edn_int64(&h->values, op->result, &read) &&
			!__builtin_sub_overflow(read, f->initial, &sum))
			op->result = sum;
	}
	return 0;
}

/* Knossos's mutex has no owner: it is a register that is nil when free. */
static int prepare_mutex(struct arena *a, struct ops_file *f, struct err *e)
{
	(void)a;
	(void)e;
	for (struct lin_op *op = f->op; op < f->op + f->n; op++) {
		op->from = op->f == LIN_ACQUIRE ? LIN_NIL : 1;
		op->value = op->f == LIN_ACQUIRE ? 1 : LIN_NIL;
		op->f = LIN_CAS;
	}
	return 0;
}

static int prepare_list(struct arena *a, struct ops_file *f, struct err *e)
{
	(void)e;
	list_prefixes_attach(a, f->op, f->n, MINIMIZED_MAX);
	return 0;
}

enum { REGISTER, KV, LIST, QUEUE, LOCK, COUNTER, MUTEX, APPEND, SET, BANK, KAFKA, TXN, ECHO, UNIQUE_IDS };

const struct ops_object ops_objects[] = {
	[REGISTER] = { "register", "cas-register", &lin_cas_register, on_register, consistencies, prepare_register,
		judge_levels },
	[KV] = { "kv", "lin-kv", &lin_map, on_register, consistencies, prepare_register, judge_levels },
	[LIST] = { "list", "", &lin_list, on_list, consistencies, prepare_list, judge_levels },
	[QUEUE] = { "queue", "fifo-queue", &lin_queue, on_queue, consistencies, NULL, judge_levels },
	[LOCK] = { "lock", "", &lin_lock, on_lock, consistencies, NULL, judge_levels },
	[COUNTER] = { "counter", "g-counter pn-counter", &lin_counter, on_counter, consistencies, prepare_counter,
		counter_history_judge },
	[MUTEX] = { "mutex", "", &lin_register, on_lock, consistencies, prepare_mutex, judge_levels },
	[APPEND] = { "append", "", &append_model, on_string, consistencies, append_prepare, judge_levels },
	[SET] = { "set", "set-full g-set broadcast", NULL, on_set, set_levels, NULL, set_history_judge },
	[BANK] = { "bank", "", NULL, on_bank, bank_levels, bank_history_prepare, bank_history_judge },
	[KAFKA] = { "kafka", "", NULL, NULL, kafka_levels, kafka_history_prepare, kafka_history_judge },
	[TXN] = { "txn", "transaction list-append rw-register multi-register txn-list-append txn-rw-register", NULL, NULL,
		txn_levels, txn_history_prepare, txn_history_judge },
	[ECHO] = { "echo", "", NULL, on_echo, echo_levels, NULL, echo_history_judge },
	[UNIQUE_IDS] = { "unique-ids", "", NULL, on_generator, unique_id_levels, NULL, unique_id_history_judge },
	{ 0 }
};

static bool has_word(const char *words, struct slice word)
{
	for (size_t n; (n = strcspn(words, " ")) > 0; words += n + (words[n] == ' '))
		if (slice_eq((struct slice){ words, n }, word))
			return true;
	return false;
}

const struct ops_object *ops_object_find(const char *name)
{
	for (const struct ops_object *o = ops_objects; o->name; o++)
		if (strcmp(o->name, name) == 0 || has_word(o->aliases, slice_of(name)))
			return o;
	return NULL;
}

static bool is_one_of(const struct history_file *h, const struct recorded_op *op, const char *names)
{
	return has_word(names, edn_text(&h->values, op->f));
}

static const struct ops_verb *verb_of(const struct ops_file *f, const struct recorded_op *op)
{
	for (const struct ops_verb *v = f->object->verbs; v && v->names; v++)
		if (is_one_of(&f->history, op, v->names))
			return v;
	return NULL;
}

/* --- keys --- */

/* The two items of a list, or NULL. */
static const int64_t *pair_of(const struct history_file *h, int64_t value)
{
	struct edn_items items = edn_items(&h->values, value);
	return edn_kind(&h->values, value) == EDN_LIST && items.n == 2 ? items.at : NULL;
}

enum tuples { TUPLES_NO, TUPLES_PERHAPS, TUPLES_YES };

/* Jepsen's independent keys wrap each value as [key value]. A register may also hold pairs, so it takes a read invoked
 * as [key nil] or a cas of the form [key [old new]] to be sure. */
static enum tuples has_tuples(const struct history_file *h)
{
	enum tuples found = TUPLES_NO;
	for (size_t i = 0; i < h->n; i++) {
		const struct recorded_op *op = &h->op[i];
		const int64_t *in = pair_of(h, op->input);
		bool no_argument = is_one_of(h, op, "read get dequeue acquire release"), cas = is_one_of(h, op, "cas");
		if (no_argument && op->input == EDN_NIL && (op->outcome != OUTCOME_OK || pair_of(h, op->output)))
			continue;
		bool bare_result = no_argument && op->output != EDN_NIL && !pair_of(h, op->output);
		if (op->key != EDN_NIL || !in || bare_result || (cas && !pair_of(h, in[1])))
			return TUPLES_NO;
		if ((no_argument && in[1] == EDN_NIL) || (cas && in[0] != EDN_NIL && !pair_of(h, in[0])))
			found = TUPLES_YES;
		else if (found == TUPLES_NO)
			found = TUPLES_PERHAPS;
	}
	return found;
}

static int split_key(const struct history_file *h, struct recorded_op *op, struct err *e)
{
	static const char expected[] = "a \"key\" field or a [key value] pair";
	const int64_t *in = pair_of(h, op->input), *out = pair_of(h, op->output);
	bool read = is_one_of(h, op, "read get dequeue");
	if (!in && !(read && op->input == EDN_NIL))
		return history_file_error(h, op->call_line, expected, op->input, e);
	if (read && op->outcome == OUTCOME_OK && !out && (!in || op->output != EDN_NIL))
		return history_file_error(h, op->ret_line, expected, op->output, e);
	if (read && in && out && in[0] != EDN_NIL && in[0] != out[0])
		return history_file_error(h, op->ret_line, "the key that was invoked", op->output, e);
	op->key = in ? in[0] : out ? out[0] : EDN_NIL;
	op->input = in ? in[1] : EDN_NIL;
	op->output = out ? out[1] : EDN_NIL;
	return 0;
}

static int split_keys(struct ops_file *f, struct err *e)
{
	struct history_file *h = &f->history;
	enum tuples tuples = has_tuples(h);
	f->keyed = f->object == &ops_objects[KV] || (tuples == TUPLES_YES && f->object != &ops_objects[REGISTER]);
	for (size_t i = 0; i < h->n; i++)
		f->keyed |= h->op[i].key != EDN_NIL;
	if (!f->keyed && tuples != TUPLES_NO)
		f->note = "Every value is a pair. If these are [key value] pairs, use --model kv.";
	for (size_t i = 0; i < h->n && f->keyed; i++)
		if (h->op[i].key == EDN_NIL && split_key(h, &h->op[i], e) != 0)
			return -1;
	return 0;
}

/* --- inferring the model --- */

static bool has_transactions(const struct history_file *h)
{
	for (size_t i = 0; i < h->n; i++)
		if (is_one_of(h, &h->op[i], "txn") || history_file_is_txn(h, h->op[i].input))
			return true;
	return false;
}

static int infer_model(const struct history_file *h)
{
	static const struct { const char *names; int scalar, collection; } telling[] = {
		{ "append", APPEND, LIST }, { "add", COUNTER, SET }, { "broadcast", SET, SET }, { "transfer", BANK, BANK },
		{ "enqueue dequeue", QUEUE, QUEUE }, { "acquire release", MUTEX, MUTEX }, { "echo", ECHO, ECHO },
		{ "generate", UNIQUE_IDS, UNIQUE_IDS },
	};
	bool collection = false;
	for (const struct recorded_op *op = h->op; op < h->op + h->n; op++)
		collection |= (edn_kind(&h->values, op->output) >= EDN_LIST && is_one_of(h, op, "read get")) ||
			(is_one_of(h, op, "append") && edn_kind(&h->values, op->input) != EDN_STRING);
	for (size_t i = 0; i < h->n; i++)
		for (size_t k = 0; k < ARRAY_LEN(telling); k++)
			if (is_one_of(h, &h->op[i], telling[k].names))
				return collection ? telling[k].collection : telling[k].scalar;
	return REGISTER;
}

static int choose_model(struct ops_file *f, struct err *e)
{
	if (f->object ? f->object == &ops_objects[KAFKA] : kafka_history_fits(&f->history)) {
		f->object = &ops_objects[KAFKA];
		return 0;
	}
	if (f->object ? f->object == &ops_objects[TXN] : has_transactions(&f->history)) {
		f->object = &ops_objects[TXN];
		return 0;
	}
	if (split_keys(f, e) != 0)
		return -1;
	if (!f->object || f->object == &ops_objects[KV])
		f->object = &ops_objects[infer_model(&f->history)];
	if (f->object == &ops_objects[REGISTER] && f->keyed)
		f->object = &ops_objects[KV];
	return 0;
}

/* --- translating operations --- */

static int unknown_verb(const struct ops_file *f, const struct recorded_op *op, struct err *e)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "an operation of the %s model (", f->object->name);
	for (const struct ops_verb *v = f->object->verbs; v->names; v++)
		buf_printf(&b, "%.*s%s", (int)strcspn(v->names, " "), v->names, v[1].names ? ", " : ") in \"f\"");
	history_file_error(&f->history, op->call_line, buf_cstr(&b), op->f, e);
	buf_done(&b);
	return -1;
}

static int translate(struct ops_file *f, size_t index, bool includes_failed, struct err *e)
{
	const struct history_file *h = &f->history;
	struct recorded_op *r = &h->op[index];
	const struct ops_verb *v = verb_of(f, r);
	if (!v)
		return unknown_verb(f, r, e);
	if (r->outcome == OUTCOME_FAIL && !includes_failed)
		return 0;
	if (v->asks && !h->has_values)
		return err_set(e, "line %u: no event has a \"value\" field, which holds arguments and results", r->call_line);
	if (v->asks && r->input == EDN_NIL)
		r->input = r->output; /* a client that picks the argument itself reports it on completion */
	struct lin_op op = { .call = r->call, .ret = r->outcome == OUTCOME_OK ? r->ret : LIN_MAYBE, .f = v->f,
		.client = r->client, .key = f->keyed ? r->key : 0, .value = v->asks ? r->input : 0,
		.result = v->answers == TAKES_VALUE ? r->output : 1, .index = index };
	if (v->asks == TAKES_PAIR) {
		const int64_t *pair = pair_of(h, r->input);
		if (!pair)
			return history_file_error(h, r->call_line, "[old new] as the value of a cas", r->input, e);
		op.from = pair[0];
		op.value = pair[1];
	}
	if (v->answers == TAKES_LIST) {
		enum edn_kind kind = edn_kind(&h->values, r->output);
		if (kind != EDN_NULL && kind != EDN_LIST && !(kind == EDN_SET && f->object == &ops_objects[SET]))
			return history_file_error(h, r->ret_line, "a list as the result of a read", r->output, e);
		op.list = edn_items(&h->values, r->output).at;
		op.list_n = edn_items(&h->values, r->output).n;
	}
	f->op[f->n++] = op;
	return 0;
}

static int read_initial(struct ops_file *f, const char *text, struct err *e)
{
	struct edn_reader in = { .table = &f->history.values, .at = text, .end = text + strlen(text), .err = e };
	struct slice model = slice_of(f->object->name);
	if (!has_word("register kv counter bank txn", model))
		return err_set(e, "--initial does not apply to the %s model", f->object->name);
	if (edn_read(&in, &f->initial) != 0 || in.at != in.end)
		return err_set(e, "--initial takes one EDN value, such as 0");
	if (has_word("counter bank", model) && edn_kind(in.table, f->initial) != EDN_INT)
		return err_set(e, "--initial takes an integer for the %s model, of at most 18 digits", f->object->name);
	return 0;
}

int ops_read(struct arena *a, struct slice text, const struct ops_options *o, struct ops_file *f, struct err *e)
{
	*f = (struct ops_file){ .object = o->object, .initial = EDN_NIL, .ignore_nil_reads = o->ignore_nil_reads };
	if (history_file_read(a, text, &f->history, e) != 0)
		return -1;
	if (f->history.n == 0)
		return err_set(e, "the history has no operations");
	if (choose_model(f, e) != 0 || (o->initial && read_initial(f, o->initial, e) != 0))
		return -1;
	f->op = arena_alloc(a, f->history.n * sizeof *f->op);
	for (size_t i = 0; i < f->history.n && f->object->verbs; i++)
		if (translate(f, i, false, e) != 0)
			return -1;
	return f->object->prepare ? f->object->prepare(a, f, e) : 0;
}

bool ops_include_failed(struct arena *a, const struct ops_file *f, struct ops_file *all)
{
	struct err ignored;
	*all = *f;
	if (f->history.failed == 0)
		return true;
	all->op = arena_alloc(a, f->history.n * sizeof *all->op);
	all->n = 0;
	for (size_t i = 0; i < f->history.n; i++)
		translate(all, i, true, &ignored); /* a malformed operation is left out */
	return !f->object->prepare || f->object->prepare(a, all, &ignored) == 0;
}

/* --- words --- */

static void say_value(struct buf *b, const struct ops_file *f, const char *before, int64_t value)
{
	buf_str(b, before);
	edn_print(b, &f->history.values, value);
}

void ops_say(struct buf *b, const struct ops_file *f, const struct recorded_op *op)
{
	const struct ops_verb *v = verb_of(f, op);
	const int64_t *pair = v && v->asks == TAKES_PAIR ? pair_of(&f->history, op->input) : NULL;
	bool ok = op->outcome == OUTCOME_OK;
	say_value(b, f, edn_kind(&f->history.values, op->process) == EDN_STRING ? "" : "client ", op->process);
	buf_printf(b, " %s", v ? v->says : "runs");
	if (pair) {
		say_value(b, f, " ", pair[0]);
		say_value(b, f, " to ", pair[1]);
	} else if (ok && (!v || v->answers)) {
		say_value(b, f, " ", op->output);
	} else if (!v || v->asks) {
		say_value(b, f, " ", op->input);
	}
	if (v && f->keyed)
		say_value(b, f, v->asks == TAKES_VALUE ? " to key " : v->answers ? " from key " : " at key ", op->key);
	buf_str(b, ok ? "" : op->outcome == OUTCOME_FAIL ? " (failed)" : " (outcome unknown)");
}

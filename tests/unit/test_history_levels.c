/* Seeded property tests of `dlab check`: on random histories of every model, a stronger level never passes while a
 * weaker one fails, and each shortcut agrees with a plain search for an order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "judge/check/consistency.h"
#include "judge/check/ops_file.h"
#include "judge/check/register_scan.h"

enum { CLIENTS = 3, EVENTS = 14 };

struct generator {
	struct rng rng;
	const char *workload;
	int written;
	bool repeats;
};

static int pick(struct generator *g, int n)
{
	return (int)rng_below(&g->rng, (uint64_t)n);
}

static bool is(const struct generator *g, const char *workload)
{
	return strcmp(g->workload, workload) == 0;
}

static int new_value(struct generator *g)
{
	return g->repeats && g->written == 2 ? 1 + pick(g, 2) : ++g->written;
}

static void old_value(struct generator *g, struct buf *b)
{
	int value = pick(g, g->written + 1);
	if (value)
		buf_int(b, value);
	else
		buf_str(b, "nil");
}

static void old_values(struct generator *g, struct buf *b, int first, int stride)
{
	bool string = is(g, "append");
	buf_char(b, string ? '"' : '[');
	for (int value = first; value <= g->written; value += stride)
		if (pick(g, 4))
			buf_printf(b, "%d ", value);
	buf_char(b, string ? '"' : ']');
}

/* Odd values belong to key 1 and even ones to key 0. */
static void transaction(struct generator *g, struct buf *b)
{
	bool lists = is(g, "list-append");
	int seen = pick(g, g->written + 1), key = seen ? seen % 2 : pick(g, 2);
	buf_printf(b, ":f :txn :value [[:r %d ", key);
	if (lists)
		old_values(g, b, 2 - key, 2);
	else if (seen)
		buf_int(b, seen);
	else
		buf_str(b, "nil");
	if (pick(g, 3)) {
		g->written++;
		buf_printf(b, "] [:%s %d %d", lists ? "append" : "w", g->written % 2, g->written);
	}
	buf_str(b, "]]");
}

static void operation(struct generator *g, struct buf *b)
{
	bool registers = is(g, "register") || is(g, "kv");
	if (is(g, "kv"))
		buf_printf(b, ":key %d ", pick(g, 2));
	if (is(g, "list-append") || is(g, "rw-register")) {
		transaction(g, b);
	} else if (is(g, "lock") || is(g, "mutex")) {
		buf_str(b, pick(g, 2) ? ":f :acquire" : ":f :release");
	} else if (pick(g, 2)) {
		buf_str(b, is(g, "queue") ? ":f :dequeue :value " : ":f :read :value ");
		if (is(g, "counter"))
			buf_int(b, pick(g, 2 * g->written + 1));
		else if (registers || is(g, "queue"))
			old_value(g, b);
		else
			old_values(g, b, 1, 1);
	} else if (registers && !pick(g, 4)) {
		buf_str(b, ":f :cas :value [");
		old_value(g, b);
		buf_printf(b, " %d]", new_value(g));
	} else if (is(g, "append")) {
		buf_str(b, pick(g, 4) ? ":f :append" : ":f :put");
		buf_printf(b, " :value \"%d \"", new_value(g));
	} else {
		const char *f = registers ? "write" : is(g, "list") ? "append" : is(g, "queue") ? "enqueue" : "add";
		buf_printf(b, ":f :%s :value %d", f, new_value(g));
	}
}

static void generate(struct buf *text, const char *workload, uint64_t seed)
{
	static const char *const outcomes[] = { "info", "fail", "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok" };
	struct generator g = { .workload = workload, .repeats = seed % 3 == 0 };
	struct buf pending[CLIENTS] = { { 0 } };
	rng_seed(&g.rng, seed);
	for (int i = 0, client = 0; i < EVENTS; i++) {
		client = pick(&g, 2) ? client : pick(&g, CLIENTS);
		struct buf *op = &pending[client];
		bool invoke = op->n == 0;
		if (invoke)
			operation(&g, op);
		buf_printf(text, "{:process %d :type :%s %s}\n", client,
			invoke ? "invoke" : outcomes[pick(&g, ARRAY_LEN(outcomes))], buf_cstr(op));
		op->n = invoke ? op->n : 0;
	}
	for (int i = 0; i < CLIENTS; i++)
		buf_done(&pending[i]);
}

/* --- straightforward models, as references for the optimized ones --- */

static const struct edn_table *values;

static bool set_step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *next_n)
{
	int64_t seen = 0;
	for (size_t i = 0; i < op->list_n; i++)
		seen |= INT64_C(1) << op->list[i];
	*next = now.w[0] | INT64_C(1) << op->value;
	*next_n = 1;
	return op->f != LIN_READ || seen == now.w[0];
}

/* The state holds the string's digits as a decimal number. */
static bool string_step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *next_n)
{
	*next = op->f == LIN_APPEND ? now.w[0] : 0;
	*next_n = 1;
	for (const char *c = edn_text(values, op->f == LIN_READ ? op->result : op->value).s; *c; c += 2)
		*next = *next * 10 + (*c - '0');
	return op->f != LIN_READ || *next == now.w[0];
}

static const char *compare_with_search(struct arena *a, const struct ops_file *f, const struct consistency_report *r)
{
	bool set = f->object == ops_object_find("set"), string = f->object == ops_object_find("append");
	struct lin_model reference = lin_counter;
	reference.step = set ? set_step : string_step;
	values = &f->history.values;
	const struct lin_model *model = set || string ? &reference : f->object->model;
	struct lin_options o = { .verdict_only = true };
	if (lin_check(a, model, f->op, f->n, &o).verdict != r[0].verdict)
		return "linearizable differs from a plain search";
	struct lin_options relaxed = { .repeat_maybes = true };
	if (!set && model->repeats && r[0].verdict == LIN_PASS &&
		lin_check(a, model, f->op, f->n, &relaxed).verdict != LIN_PASS)
		return "a linearizable history fails when its unknown outcomes may repeat";
	if (set)
		return NULL;
	o.order = LIN_CLIENTS;
	if (lin_check(a, model, f->op, f->n, &o).verdict != r[CONSISTENCY_SEQUENTIAL].verdict)
		return "sequential differs from a plain search";
	struct consistency_case c = { f->object->model, f->op, f->n, f->keyed };
	if (r[0].verdict == LIN_PASS && convergence_check(a, &c).verdict == LIN_FAIL)
		return "a linearizable history does not converge";
	if (model == &lin_map || model == &lin_cas_register) {
		struct consistency_case completed = register_complete_observed(a, &c);
		if (lin_check(a, model, completed.op, completed.n, NULL).verdict != r[0].verdict)
			return "completing the observed updates changes the verdict";
	}
	for (int i = 0; i < 2 && (model == &lin_map || model == &lin_cas_register); i++) {
		int verdict = causal_check(a, i ? CAUSAL_SESSION : CAUSAL_MEMORY, f->op, f->n).verdict;
		if (verdict != LIN_UNKNOWN && verdict != r[CONSISTENCY_CAUSAL + i].verdict)
			return "causal or session differs from its own checker";
	}
	return NULL;
}

/* Returns NULL, or the property that is violated. */
static const char *check_history(struct arena *a, const struct ops_file *f, struct consistency_report *all)
{
	struct consistency_report one[OPS_LEVELS_MAX];
	bool passed = false;
	ops_judge(a, f, CONSISTENCY_ALL, all);
	for (int i = 0; f->object->levels[i].name; i++) {
		if (all[i].verdict == LIN_FAIL && (passed || all[i].n == 0))
			return passed ? "a stronger level passes while a weaker one fails" : "a failure has no evidence";
		passed |= all[i].verdict == LIN_PASS;
		ops_judge(a, f, i, one);
		if (one[i].verdict != all[i].verdict)
			return "a level has another verdict when checked alone";
	}
	return f->object->verbs ? compare_with_search(a, f, all) : NULL;
}

static void check_workload(const char *workload, uint64_t seeds)
{
	uint64_t verdicts[LIN_UNKNOWN + 1] = { 0 };
	for (uint64_t seed = 1; seed <= seeds; seed++) {
		struct consistency_report reports[OPS_LEVELS_MAX] = { { 0 } };
		struct ops_options options = { .object = ops_object_find(workload) };
		struct buf text = BUF_EMPTY;
		struct ops_file f;
		struct arena a;
		struct err e;
		arena_init(&a);
		generate(&text, workload, seed);
		const char *wrong = ops_read(&a, buf_as_slice(&text), &options, &f, &e) ? e.text :
			check_history(&a, &f, reports);
		if (wrong)
			fail_msg("%s, seed %llu: %s\n%s", workload, (unsigned long long)seed, wrong, buf_cstr(&text));
		verdicts[reports[0].verdict]++;
		buf_done(&text);
		arena_done(&a);
	}
	assert_true(verdicts[LIN_PASS] > seeds / 100 && verdicts[LIN_FAIL] > seeds / 100);
}

static void levels_form_a_hierarchy(void **)
{
	static const char *const workloads[] = { "register", "kv", "append", "list", "set", "counter", "queue", "lock",
		"mutex", "list-append", "rw-register" };
	for (size_t i = 0; i < ARRAY_LEN(workloads); i++)
		check_workload(workloads[i], getenv("DLAB_SOAK") ? 30000 : 1000);
}

static struct consistency_report verdict_of_key(struct arena *a, const struct consistency_case *c, void *verdicts)
{
	return consistency_verdict(a, ((const int *)verdicts)[c->op->key], "", c->op, NULL);
}

static void the_worst_key_decides(void **)
{
	static const struct lin_op ops[] = {
		{ .call = 1, .ret = 2, .key = 0, .index = 0 }, { .call = 3, .ret = 4, .key = 1, .index = 1 },
	};
	struct { int verdicts[2]; size_t decisive; } rows[] = {
		{ { LIN_PASS, LIN_UNKNOWN }, 1 }, { { LIN_UNKNOWN, LIN_PASS }, 0 }, { { LIN_UNKNOWN, LIN_UNKNOWN }, 0 },
		{ { LIN_UNKNOWN, LIN_FAIL }, 1 }, { { LIN_FAIL, LIN_UNKNOWN }, 0 }, { { LIN_FAIL, LIN_FAIL }, 0 },
	};
	const struct consistency_case history = { .op = ops, .n = ARRAY_LEN(ops), .keyed = true };
	struct arena a;
	arena_init(&a);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct consistency_report r = consistency_by_key(&a, &history, verdict_of_key, rows[i].verdicts);
		assert_int_equal(r.verdict, rows[i].verdicts[rows[i].decisive]);
		assert_int_equal(r.op[0], rows[i].decisive);
	}
	arena_done(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(levels_form_a_hierarchy), cmocka_unit_test(the_worst_key_decides),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* test_live_registers.c - the live check of registers must agree with lin_check, which searches the whole history.
 *
 * Random clients use a correct register, and in half of the histories one reply is then falsified. The live check sees
 * each history grow, as it does in a run: it is called many times, and a pending update has an unknown outcome. */
#include "judge/play/live/live_registers.h"
#include "judge/play/live/monitor_state.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

enum { OPS_MAX = 800, PENDING_MAX = 5, KEYS_MAX = 3, SOAK_FACTOR = 50, NEVER_WRITTEN = -1 };

/* A kind of history. Each percentage is a share of the requests. */
struct shape {
	int histories;
	size_t ops;
	int clients, keys;
	int values;           /* 0: each update writes a new value */
	int cas_percent, unknown_percent;
	int events_per_check; /* on average */
	bool has_old_data;
	bool may_miss;        /* the live check may relax such a history, so it must only never accuse a valid one */
};

struct sample {
	const struct shape *shape;
	struct rng rng;
	struct lin_model model;
	int64_t start, initial; /* what the model assumes, and what each key really holds */
	int64_t value[KEYS_MAX];
	struct lin_op op[OPS_MAX];
	bool is_applied[OPS_MAX];
	size_t n;
	uint64_t events;
};

static bool in_percent(struct sample *s, int percent)
{
	return rng_between(&s->rng, 0, 99) < percent;
}

/* --- generating a history --- */

/* What a recent operation, or sometimes any earlier one, has tried to write. */
static int64_t earlier_value(struct sample *s, size_t before)
{
	size_t back = 1 + rng_below(&s->rng, in_percent(s, 70) ? 6 : before + 1);
	return back > before ? s->initial : s->op[before - back].value;
}

static struct lin_op *call(struct sample *s, int client)
{
	const struct shape *shape = s->shape;
	struct lin_op *op = &s->op[s->n];
	*op = (struct lin_op){ .call = ++s->events, .ret = LIN_MAYBE, .client = client, .index = s->n, .result = 1 };
	op->key = rng_between(&s->rng, 0, shape->keys - 1);
	op->f = in_percent(s, 50) ? LIN_READ : LIN_WRITE;
	if (in_percent(s, shape->cas_percent))
		op->f = LIN_CAS;
	op->value = shape->values ? rng_between(&s->rng, 0, shape->values - 1) : (int64_t)s->n + 1;
	op->from = in_percent(s, 60) ? s->value[op->key] : earlier_value(s, s->n);
	s->n++;
	return op;
}

static void apply(struct sample *s, struct lin_op *op)
{
	int64_t *value = &s->value[op->key];
	if (op->f == LIN_READ)
		op->result = in_percent(s, 3) ? LIN_ANY : *value;
	else if (op->f == LIN_CAS && op->from != *value)
		op->result = 0;
	else
		*value = op->value;
	s->is_applied[op->index] = true;
}

/* Returns the client's pending operation, or NULL. */
static struct lin_op *step_client(struct sample *s, int client, struct lin_op *op)
{
	if (!op)
		return call(s, client);
	if (!s->is_applied[op->index] && in_percent(s, s->shape->unknown_percent))
		return NULL;
	if (!s->is_applied[op->index]) {
		apply(s, op);
		return op;
	}
	op->ret = ++s->events;
	return NULL;
}

/* A request that its client has given up may still arrive, much later. */
static void apply_a_late_request(struct sample *s)
{
	struct lin_op *op = &s->op[rng_below(&s->rng, s->n)];
	if (!s->is_applied[op->index])
		apply(s, op);
}

/* The value of an update of unknown outcome is right at most once, however long ago that update began. */
static int64_t wrong_value(struct sample *s, size_t before)
{
	if (in_percent(s, 70))
		return earlier_value(s, before);
	for (size_t i = rng_below(&s->rng, before); i < before; i++)
		if (lin_is_maybe(&s->op[i]) && s->op[i].f != LIN_READ)
			return s->op[i].value;
	return NEVER_WRITTEN;
}

static void falsify_a_reply(struct sample *s)
{
	for (size_t i = 1 + rng_below(&s->rng, s->n - 1); i < s->n; i++) {
		struct lin_op *op = &s->op[i];
		if (op->f == LIN_WRITE || lin_is_maybe(op))
			continue;
		if (op->f == LIN_CAS)
			op->result = !op->result;
		else
			op->result = wrong_value(s, i);
		return;
	}
}

/* Until a reply has shown the old data, the live check cannot know everything that lin_check is told about it. */
static void read_old_data(struct sample *s)
{
	struct lin_op *op = call(s, 0);
	op->f = LIN_READ;
	op->result = s->initial;
	op->ret = ++s->events;
	s->is_applied[op->index] = true;
}

static void generate(struct sample *s, const struct shape *shape, uint64_t seed)
{
	struct lin_op *pending[PENDING_MAX] = { NULL };
	*s = (struct sample){ .shape = shape, .model = shape->keys > 1 ? lin_map : lin_cas_register, .start = LIN_NIL };
	rng_seed(&s->rng, seed);
	if (shape->keys == 1 && in_percent(s, 50)) {
		s->start = 0;
		s->model.start = (struct lin_state){ &s->start, 1 };
	}
	s->initial = shape->has_old_data ? rng_between(&s->rng, 1, 3) : s->start;
	for (int key = 0; key < KEYS_MAX; key++)
		s->value[key] = s->initial;
	if (shape->has_old_data && !shape->may_miss)
		read_old_data(s);
	while (s->n < shape->ops) {
		int client = (int)rng_between(&s->rng, 0, shape->clients - 1);
		pending[client] = step_client(s, client, pending[client]);
		apply_a_late_request(s);
	}
	if (seed % 2)
		falsify_a_reply(s);
}

/* --- the two checkers --- */

/* The history as it was known after that event. */
static struct lin_history history_until(struct arena *a, const struct sample *s, uint64_t now)
{
	struct lin_history h = { arena_alloc(a, s->n * sizeof *h.op), 0 };
	for (size_t i = 0; i < s->n && s->op[i].call <= now; i++) {
		struct lin_op op = s->op[i];
		if (op.ret > now) {
			op.ret = LIN_MAYBE;
			op.result = 1;
		}
		if (op.f != LIN_READ || !lin_is_maybe(&op))
			h.op[h.n++] = op;
	}
	return h;
}

static int search_all(const struct sample *s, uint64_t now)
{
	struct arena a;
	arena_init(&a);
	struct lin_model model = s->model;
	if (s->shape->has_old_data)
		model.start = (struct lin_state){ &s->initial, 1 };
	struct lin_history h = history_until(&a, s, now);
	int verdict = lin_check(&a, &model, h.op, h.n, &(struct lin_options){ .verdict_only = true }).verdict;
	arena_done(&a);
	return verdict;
}

/* Judges the history until `now`, and returns whether it found a violation. The caller of the live check searches the
 * returned operations again, to explain them, so they must be a violation by themselves. */
static bool check_live(const struct sample *s, struct check_run *check, uint64_t now)
{
	struct monitor monitor = { .running = check, .has_old_data = s->shape->has_old_data };
	struct play play = { .monitor = &monitor };
	arena_init(&play.arena);
	struct lin_history found = live_registers_find_violation(&play, &s->model, history_until(&play.arena, s, now));
	const struct lin_options options = { .verdict_only = true };
	if (found.n)
		assert_int_equal(lin_check(&play.arena, &s->model, found.op, found.n, &options).verdict, LIN_FAIL);
	arena_done(&play.arena);
	check->history.judged_before = now + 1;
	return found.n;
}

/* As checked_history.c does, a reply reopens everything that has ended since its request. */
static void reopen_judged(const struct sample *s, struct check_run *check, uint64_t after, uint64_t now)
{
	for (const struct lin_op *op = s->op; op < s->op + s->n; op++)
		if (op->ret > after && op->ret <= now && op->call < check->history.judged_before)
			check->history.judged_before = op->call;
}

/* The event after which the live check reports a violation, or 0. */
static uint64_t follow_live(struct sample *s)
{
	struct check_run check = { 0 };
	for (uint64_t now = 0; now < s->events;) {
		uint64_t before = now;
		now += 1 + rng_below(&s->rng, 2 * (uint64_t)s->shape->events_per_check);
		reopen_judged(s, &check, before, now);
		bool has_violation = check_live(s, &check, now);
		assert_true(!check.gap || s->shape->may_miss);
		if (has_violation)
			return now;
	}
	return 0;
}

static void compare(struct shape shape)
{
	static struct sample s;
	int histories = shape.histories * (getenv("DLAB_SOAK") ? SOAK_FACTOR : 1), violations = 0;
	for (int seed = 0; seed < histories; seed++) {
		generate(&s, &shape, (uint64_t)seed);
		uint64_t reported = follow_live(&s);
		violations += reported != 0;
		if (reported && search_all(&s, reported) != LIN_FAIL)
			fail_msg("seed %d: a valid history is accused after event %llu", seed, (unsigned long long)reported);
		if (!reported && !shape.may_miss && search_all(&s, s.events) != LIN_PASS)
			fail_msg("seed %d: a violation is missed", seed);
	}
	assert_in_range(violations, histories / 20, histories / 2);
}

/* --- tests --- */

static void test_short_histories(void **)
{
	struct shape shape = { .histories = 200, .ops = 24, .clients = 4, .unknown_percent = 15, .events_per_check = 8 };
	for (shape.keys = 1; shape.keys <= KEYS_MAX; shape.keys += 2)
		for (shape.values = 0; shape.values <= 3; shape.values += 3)
			for (shape.cas_percent = 0; shape.cas_percent <= 30; shape.cas_percent += 30)
				compare(shape);
}

static void test_old_data(void **)
{
	struct shape shape = { .histories = 500, .ops = 16, .clients = 3, .keys = 1, .values = 4, .cas_percent = 30,
		.unknown_percent = 15, .events_per_check = 8, .has_old_data = true };
	compare(shape);
	shape.may_miss = true;
	compare(shape);
}

static const struct shape long_history = { .histories = 20, .ops = 500, .clients = 4, .keys = 1, .cas_percent = 20,
	.unknown_percent = 2, .events_per_check = 30 };

static void test_cut_histories(void **)
{
	struct shape shape = long_history;
	compare(shape);
	shape.cas_percent = 0;
	compare(shape);
	shape.ops = OPS_MAX;
	shape.keys = 2;
	compare(shape);
}

/* If values repeat, a cut cannot always tell whether an update of unknown outcome has already had its effect. */
static void test_cut_histories_with_repeated_values(void **)
{
	struct shape shape = long_history;
	shape.values = 8;
	shape.unknown_percent = 0;
	compare(shape);
	shape.unknown_percent = 2;
	shape.may_miss = true;
	compare(shape);
}

enum { UNKNOWN_WRITES = 30, OLD = 100, NEW = 101 };

static void add_op(struct sample *s, struct lin_op op)
{
	op.call = ++s->events;
	op.ret = op.ret == LIN_MAYBE ? LIN_MAYBE : ++s->events;
	op.index = s->n;
	s->op[s->n++] = op;
}

static void test_an_unknown_outcome_takes_effect_once_across_a_cut(void **)
{
	static struct sample s;
	for (int was_seen = 0; was_seen <= 1; was_seen++) {
		s = (struct sample){ .shape = &long_history, .model = lin_cas_register };
		add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = OLD, .ret = LIN_MAYBE });
		add_op(&s, (struct lin_op){ .f = LIN_READ, .result = was_seen ? OLD : LIN_NIL });
		while (s.n < long_history.ops)
			add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = NEW });
		struct check_run check = { .history.judged_before = s.events + 1 };
		add_op(&s, (struct lin_op){ .f = LIN_READ, .result = OLD });
		assert_int_equal(check_live(&s, &check, s.events), was_seen);
	}
}

/* Two writes of one value have an unknown outcome, so it can appear twice, but not a third time. */
static void test_equal_updates_take_effect_once_each_across_a_cut(void **)
{
	static struct sample s;
	for (int seen = 0; seen <= 2; seen++) {
		s = (struct sample){ .shape = &long_history, .model = lin_cas_register };
		add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = OLD, .ret = LIN_MAYBE });
		add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = OLD, .ret = LIN_MAYBE });
		add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = OLD });
		add_op(&s, (struct lin_op){ .f = LIN_READ, .result = OLD });
		for (int i = 0; i < seen; i++) {
			add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = NEW });
			add_op(&s, (struct lin_op){ .f = LIN_READ, .result = OLD });
			add_op(&s, (struct lin_op){ .f = LIN_READ, .result = OLD });
		}
		while (s.n < long_history.ops)
			add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = NEW });
		for (int again = 1; again <= 2; again++) {
			struct check_run check = { .history.judged_before = s.events + 1 };
			add_op(&s, (struct lin_op){ .f = LIN_READ, .result = OLD });
			assert_int_equal(check_live(&s, &check, s.events), seen + again > 2);
			if (seen + again > 2)
				break;
			add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = NEW });
		}
	}
}

/* Each refusal needs one of the writes of unknown outcome, so a search that fails has to try their subsets. */
static void generate_hard_history(struct sample *s, int refusals, int64_t last_read)
{
	*s = (struct sample){ .shape = &long_history, .model = lin_cas_register };
	for (int value = 1; value <= UNKNOWN_WRITES; value++)
		add_op(s, (struct lin_op){ .f = LIN_WRITE, .value = value, .ret = LIN_MAYBE });
	for (int i = 0; i < refusals; i++) {
		add_op(s, (struct lin_op){ .f = LIN_WRITE, .value = OLD });
		add_op(s, (struct lin_op){ .f = LIN_CAS, .from = OLD });
	}
	add_op(s, (struct lin_op){ .f = LIN_WRITE, .value = NEW });
	add_op(s, (struct lin_op){ .f = LIN_READ, .result = last_read });
}

static void test_stale_reads_are_found_when_the_search_gives_up(void **)
{
	static struct sample s;
	static const struct { int refusals; int64_t last_read; bool gives_up, is_found; } cases[] = {
		{ 15, NEW, false, false }, { 15, OLD, true, true }, { 15, LIN_NIL, true, true },
		{ 15, NEVER_WRITTEN, true, true }, { 31, NEW, true, false }, { 31, 7, true, false },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct check_run check = { 0 };
		generate_hard_history(&s, cases[i].refusals, cases[i].last_read);
		assert_int_equal(check_live(&s, &check, s.events), cases[i].is_found);
		assert_int_equal(check.gap != NULL, cases[i].gives_up);
	}
}

static void test_a_repeated_write_is_found_when_the_search_gives_up(void **)
{
	static struct sample s;
	struct check_run check = { 0 };
	generate_hard_history(&s, 31, 7);
	add_op(&s, (struct lin_op){ .f = LIN_WRITE, .value = NEVER_WRITTEN });
	add_op(&s, (struct lin_op){ .f = LIN_READ, .result = 7 });
	assert_true(check_live(&s, &check, s.events));
	assert_non_null(check.gap);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_short_histories),
		cmocka_unit_test(test_old_data),
		cmocka_unit_test(test_cut_histories),
		cmocka_unit_test(test_cut_histories_with_repeated_values),
		cmocka_unit_test(test_an_unknown_outcome_takes_effect_once_across_a_cut),
		cmocka_unit_test(test_equal_updates_take_effect_once_each_across_a_cut),
		cmocka_unit_test(test_stale_reads_are_found_when_the_search_gives_up),
		cmocka_unit_test(test_a_repeated_write_is_found_when_the_search_gives_up),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

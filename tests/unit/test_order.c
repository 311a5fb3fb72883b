/* One order explains every answer (core/judge/order.c): registers by chance, beside the checker by itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/kit.h"
#include "teller.h"

#include <cmocka.h>

enum { CLIENTS = 3, STEPS = 24, HISTORIES = 3000 };

static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	(void)p;
	out->f = (int)op->key;
	out->value = op->value;
	out->result = op->result;
	return out->f == LIN_WRITE || op->status == OP_OK;
}

static uint64_t place(struct teller *w, int kind, int client)
{
	int lane = lane_client(&w->play.lanes, client), src = kind == EVENT_CALL ? lane : 0;
	return trace_append(w->play.trace, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)src,
		.dst = (int16_t)(kind == EVENT_CALL ? 0 : lane), .text = slice_of("{}") });
}

/* Clients that write and read one register. Now and then an answer is missing, or a read shows what it should not. */
static size_t invent(struct teller *w, struct rng *rng, struct lin_op *out)
{
	struct op *open[CLIENTS + 1] = { NULL };
	int64_t value = 0, next = 1;
	for (int step = 0; step < STEPS; step++) {
		int c = 1 + (int)rng_below(rng, CLIENTS);
		if (!open[c]) {
			struct op *op = open[c] = history_add(w->play.history);
			*op = (struct op){ .f = "x", .client = c, .key = rng_below(rng, 2) ? LIN_WRITE : LIN_READ, .value = next++,
				.status = OP_MAYBE, .call_seq = place(w, EVENT_CALL, c), .request = slice_of("{}") };
			continue;
		}
		struct op *op = open[c];
		open[c] = NULL;
		if (op->key == LIN_WRITE && rng_below(rng, 4))
			value = op->value;
		op->result = rng_below(rng, 8) ? value : (int64_t)rng_below(rng, (uint64_t)next);
		if (rng_below(rng, 6) == 0)
			continue;
		op->status = OP_OK;
		op->return_seq = place(w, EVENT_REPLY, c);
	}
	size_t n = 0;
	for (size_t i = 0; i < history_count(w->play.history); i++) {
		const struct op *op = history_at(w->play.history, i);
		out[n] = (struct lin_op){ .call = op->call_seq, .ret = op->status == OP_OK ? op->return_seq : LIN_MAYBE,
			.client = op->client };
		n += take(NULL, op, &out[n]);
	}
	return n;
}

static enum verdict judged(struct teller *w)
{
	static const int64_t zero[] = { 0 };
	struct lin_model model = lin_register;
	model.start = (struct lin_state){ zero, 1 };
	if (setjmp(w->play.stop) == 0)
		need_order(&w->play, &(struct object){ .take = take, .model = &model, .hint = "?" });
	return w->result.verdict;
}

static void it_agrees_with_the_checker(void **state)
{
	(void)state;
	static const int64_t zero[] = { 0 };
	struct lin_model model = lin_register;
	model.start = (struct lin_state){ zero, 1 };
	struct rng rng;
	rng_seed(&rng, 7);
	int count[2] = { 0 };
	for (int i = 0; i < HISTORIES; i++) {
		struct teller *w = teller_new(1);
		struct lin_op ops[STEPS];
		size_t n = invent(w, &rng, ops);
		bool good = lin_check(&w->play.arena, &model, ops, n, NULL).verdict == LIN_PASS;
		assert_int_equal(judged(w), good ? VERDICT_PASS : VERDICT_FAIL);
		count[good]++;
		teller_free(w);
	}
	assert_true(count[0] > HISTORIES / 10 && count[1] > HISTORIES / 10);
}

static void add(struct teller *w, int f, int64_t value, enum op_status status)
{
	struct op *op = history_add(w->play.history);
	*op = (struct op){ .f = "x", .client = 1, .key = f, .value = value, .result = value,
		.status = (uint8_t)status, .code = 11, .call_seq = place(w, EVENT_CALL, 1), .request = slice_of("{}") };
	op->return_seq = place(w, EVENT_REPLY, 1);
}

/* A write was refused; then a read shows a value. */
static void need_rule(int64_t shown, const char *rule)
{
	struct teller *w = teller_new(1);
	add(w, LIN_WRITE, 5, OP_FAILED);
	add(w, LIN_READ, shown, OP_OK);
	assert_int_equal(judged(w), *rule ? VERDICT_FAIL : VERDICT_PASS);
	assert_string_equal(*rule ? w->result.rule : "", rule);
	teller_free(w);
}

static void it_sees_what_was_refused(void **state)
{
	(void)state;
	need_rule(0, "");
	need_rule(5, "definite failure: a rejected operation has no effect");
	need_rule(6, "linearizability: the system behaves like a single copy");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_agrees_with_the_checker),
		cmocka_unit_test(it_sees_what_was_refused),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* The checker of causal and session consistency: small histories with their proofs beside them, and random ones beside
 * brute force, which tries every order for every client. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include "judge/check/consistency.h"

enum { OPS = 12 };

/* --- histories as text ---
 *
 *   "0:wx1 1:rx1 1:wy1? 2:ry-"   client 0 writes x = 1, client 1 reads that and writes y without an answer, client 2
 *                                reads nothing; "cx12": compare-and-set of x from 1 to 2. One after another. */

static size_t ops_read(const char *text, struct lin_op *op)
{
	size_t n = 0;
	for (const char *at = text; *at; at += strcspn(at, " "), at += *at == ' ') {
		struct lin_op *o = &op[n++];
		*o = (struct lin_op){ .client = at[0] - '0', .key = at[3], .call = 2 * n, .ret = 2 * n + 1, .index = n - 1 };
		int64_t value = at[4] == '-' ? LIN_NIL : at[4] - '0';
		o->f = at[2] == 'w' ? LIN_WRITE : at[2] == 'c' ? LIN_CAS : LIN_READ;
		o->result = o->f == LIN_READ ? value : 1;
		o->from = o->f == LIN_CAS ? value : 0;
		o->value = o->f == LIN_CAS ? at[5] - '0' : value;
		if (at[5] == '?')
			o->ret = LIN_MAYBE;
	}
	return n;
}

static void small_histories(void **state)
{
	(void)state;
	static const struct {
		const char *text;
		int memory, session; /* enum causal_why */
		const char *chain;   /* of the stronger one that fails */
	} cases[] = {
		{ "", CAUSAL_WELL, CAUSAL_WELL, "" },
		{ "0:wx1 1:rx1 1:wx2 0:rx2", CAUSAL_WELL, CAUSAL_WELL, "" },
		/* two clients see two concurrent writes in different orders */
		{ "0:wx1 1:wx2 2:rx1 2:rx2 3:rx2 3:rx1", CAUSAL_WELL, CAUSAL_WELL, "" },
		/* and one sees them in both */
		{ "0:wx1 1:wx2 2:rx1 2:rx2 2:rx1", CAUSAL_STALE, CAUSAL_STALE, "0 1 3 4" },
		/* an answer is seen, and its question is not */
		{ "0:wx1 1:rx1 1:wy1 2:ry1 2:rx-", CAUSAL_STALE, CAUSAL_WELL, "0 1 2 3 4" },
		/* two questions of one client: the second one is known, the first one is not */
		{ "0:wx1 0:wy1 1:ry1 1:rx-", CAUSAL_STALE, CAUSAL_STALE, "0 1 2 3" },
		/* one's own write is replaced, and comes back */
		{ "0:wx1 1:wx2 1:rx1 1:rx2", CAUSAL_STALE, CAUSAL_STALE, "1 0 2 3" },
		{ "0:wx1 0:rx-", CAUSAL_STALE, CAUSAL_STALE, "0 1" },
		{ "0:wx1 1:rx7", CAUSAL_INVENTED, CAUSAL_INVENTED, "1" },
		{ "0:wx1 1:wx1 2:rx1", CAUSAL_TWICE, CAUSAL_TWICE, "0 1" },
		/* each reads what the other one writes only after that */
		{ "0:rx1 0:wy1 1:ry1 1:wx1", CAUSAL_EARLY, CAUSAL_WELL, "0 1 2 3 0" },
		{ "0:rx1 0:wx1", CAUSAL_EARLY, CAUSAL_EARLY, "0 1 0" },
		/* no answer: it may come late, or never; but it came after what its client had done before */
		{ "0:wx1 0:wx2? 0:rx1 0:rx2", CAUSAL_WELL, CAUSAL_WELL, "" },
		{ "0:wx1 0:wx2? 1:rx2 1:rx1", CAUSAL_STALE, CAUSAL_STALE, "0 1 2 3" },
		{ "0:wx1 1:cx12 2:rx2 2:rx1", CAUSAL_STALE, CAUSAL_STALE, "0 1 2 3" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct arena a;
		struct lin_op op[OPS];
		struct buf chain = BUF_EMPTY;
		arena_init(&a);
		size_t n = ops_read(cases[i].text, op);
		struct causal_report memory = causal_check(&a, CAUSAL_MEMORY, op, n), session = causal_check(&a, CAUSAL_SESSION,
			op, n);
		if (memory.why != cases[i].memory || session.why != cases[i].session)
			fail_msg("%s: %d, %d", cases[i].text, memory.why, session.why);
		for (size_t k = 0; k < memory.n; k++)
			buf_printf(&chain, "%s%zu", k ? " " : "", memory.chain[k]);
		assert_string_equal(buf_cstr(&chain), cases[i].chain);
		buf_done(&chain);
		arena_done(&a);
	}
}

/* --- brute force --- */

struct brute {
	const struct lin_op *op;
	size_t n;
	bool before[OPS][OPS], counts[OPS]; /* counts: it needs a place */
};

static bool is_write(const struct lin_op *op)
{
	return op->f == LIN_WRITE;
}

static bool shows(const struct lin_op *read, const struct lin_op *write)
{
	return read->f == LIN_READ && is_write(write) && read->key == write->key && read->result == write->value;
}

static bool has_order(const struct brute *b, unsigned placed, const int64_t *now)
{
	bool whole = true;
	for (size_t i = 0; i < b->n; i++) {
		bool free = b->counts[i] && !(placed >> i & 1);
		whole &= !free;
		for (size_t k = 0; k < b->n && free; k++)
			free = !b->counts[k] || (placed >> k & 1) || !b->before[k][i];
		int64_t next[2] = { now[0], now[1] }, *cell = &next[b->op[i].key - 'x'];
		if (!free || (!is_write(&b->op[i]) && *cell != b->op[i].result))
			continue;
		if (is_write(&b->op[i]))
			*cell = b->op[i].value;
		if (has_order(b, placed | 1u << i, next))
			return true;
	}
	return whole;
}

/* False: the steps lead in a circle, or there is no order for this client. */
static bool brute_client(struct brute *b, enum causal_level level, int client)
{
	const int64_t nil[2] = { LIN_NIL, LIN_NIL };
	for (size_t i = 0; i < b->n; i++) {
		b->counts[i] = is_write(&b->op[i]) ? !lin_is_maybe(&b->op[i]) : b->op[i].client == client;
		for (size_t k = 0; k < b->n; k++) {
			bool told = shows(&b->op[k], &b->op[i]);
			b->counts[i] |= told;
			b->before[i][k] = (told && (level == CAUSAL_MEMORY || b->op[k].client == client)) ||
				(b->op[i].client == b->op[k].client && i < k && !lin_is_maybe(&b->op[i]));
		}
	}
	for (size_t m = 0; m < b->n; m++)
		for (size_t i = 0; i < b->n; i++)
			for (size_t k = 0; k < b->n; k++)
				b->before[i][k] |= b->before[i][m] && b->before[m][k];
	for (size_t i = 0; i < b->n; i++)
		if (b->before[i][i])
			return false;
	return has_order(b, 0, nil);
}

static size_t random_history(struct rng *r, struct lin_op *op)
{
	size_t n = 3 + rng_below(r, 6), writes = 0;
	for (size_t i = 0; i < n; i++) {
		bool write = rng_below(r, 2), maybe = write && rng_below(r, 8) == 0;
		op[i] = (struct lin_op){ .client = (int)rng_below(r, 3), .key = 'x' + (int64_t)rng_below(r, 2), .call = 2 * i + 1,
			.ret = maybe ? LIN_MAYBE : 2 * i + 2, .f = write ? LIN_WRITE : LIN_READ, .value = (int64_t)i };
		writes += write;
	}
	for (size_t i = 0; i < n; i++) {
		size_t from = rng_below(r, n);
		bool some = op[i].f == LIN_READ && is_write(&op[from]) && op[from].key == op[i].key;
		op[i].result = some ? op[from].value : LIN_NIL;
	}
	return writes ? n : 0;
}

static void beside_brute_force(void **state)
{
	(void)state;
	struct rng r;
	size_t well[2] = { 0 }, wrong[2] = { 0 };
	rng_seed(&r, 1);
	for (int i = 0; i < 20000; i++) {
		struct lin_op op[OPS];
		struct brute b = { .op = op, .n = random_history(&r, op) };
		struct arena a;
		arena_init(&a);
		for (enum causal_level level = CAUSAL_MEMORY; level <= CAUSAL_SESSION; level++) {
			bool good = true;
			for (int client = 0; client < 3 && good; client++)
				good = brute_client(&b, level, client);
			int verdict = causal_check(&a, level, op, b.n).verdict;
			*(good ? &well[level] : &wrong[level]) += 1;
			if (verdict != (good ? LIN_PASS : LIN_FAIL)) 
				fail_msg("history %d, level %d: brute force says %d, the checker %d", i, (int)level, good, verdict);
			if (lin_check(&a, &lin_map, op, b.n, &(struct lin_options){ .order = LIN_CLIENTS, .verdict_only = true }).verdict ==
				LIN_PASS)
				assert_int_equal(verdict, LIN_PASS); /* one order for all is an order for each */
		}
		arena_done(&a);
	}
	for (int level = 0; level < 2; level++)
		assert_true(well[level] > 1000 && wrong[level] > 1000);
	assert_true(well[CAUSAL_SESSION] > well[CAUSAL_MEMORY]);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(small_histories), cmocka_unit_test(beside_brute_force) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

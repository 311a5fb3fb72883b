/* The search for a shortest cycle, on random graphs, against an enumeration of all simple cycles. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "judge/check/txn_graph.h"

enum { TXNS = 9, WHYS = TXN_BY_TIME + 1 };

struct sample {
	struct txn txn[TXNS];
	struct txn_graph graph;
	bool edge[TXNS][TXNS][WHYS];
};

static uint32_t pick(struct rng *rng, uint32_t n)
{
	return (uint32_t)rng_below(rng, n);
}

static void draw_times(struct rng *rng, struct sample *s)
{
	uint32_t length = 1 + pick(rng, 16), clients = 1 + pick(rng, 8);
	for (uint32_t i = 0; i < TXNS; i++) {
		uint64_t call = pick(rng, 8);
		s->txn[i] = (struct txn){ .call = call, .ret = call + pick(rng, length), .client = (int)pick(rng, clients) };
	}
	for (size_t i = 0; i < TXNS; i++)
		for (size_t k = 0; k < TXNS; k++) {
			s->edge[i][k][TXN_BY_TIME] = s->txn[i].ret < s->txn[k].call;
			s->edge[i][k][TXN_BY_CLIENT] = i < k && s->txn[i].client == s->txn[k].client;
		}
}

static void draw_fan(struct rng *rng, struct sample *s)
{
	uint32_t member[3], fan[3];
	for (size_t i = 0; i < ARRAY_LEN(member); i++) {
		member[i] = pick(rng, TXNS);
		fan[i] = txn_graph_target(&s->graph, (struct txn_target){ .txn = member[i] });
	}
	txn_graph_close_fan(&s->graph);
	for (int sources = 0; sources < 2; sources++) {
		uint32_t from = pick(rng, TXNS), first = pick(rng, ARRAY_LEN(member));
		txn_graph_link(&s->graph, (struct txn_edge){ .from = from, .to = fan[first], .why = TXN_RW });
		for (size_t i = first; i < ARRAY_LEN(member); i++)
			s->edge[from][member[i]][TXN_RW] = from != member[i];
	}
}

static void draw_sample(struct rng *rng, struct sample *s)
{
	memset(s, 0, sizeof *s);
	draw_times(rng, s);
	txn_graph_init(&s->graph, s->txn, TXNS, &(struct txn_options){ .registers = false });
	for (uint32_t edges = 3 + pick(rng, 10); edges > 0; edges--) {
		uint32_t from = pick(rng, TXNS), to = pick(rng, 2) ? (from + TXNS - 1) % TXNS : pick(rng, TXNS);
		int why = (int)pick(rng, TXN_RW + 1);
		txn_graph_link(&s->graph, (struct txn_edge){ .from = from, .to = to, .why = why });
		s->edge[from][to][why] = from != to;
	}
	for (uint32_t fans = pick(rng, 3); fans > 0; fans--)
		draw_fan(rng, s);
}

static int kind_of(const int *why, size_t n)
{
	size_t rw = 0, wr = 0;
	for (size_t i = 0; i < n; i++) {
		if (why[i] == TXN_RW && why[(i + 1) % n] == TXN_RW)
			return TXN_G2;
		rw += why[i] == TXN_RW;
		wr += why[i] == TXN_WR;
	}
	return rw > 1 ? TXN_NONADJACENT : rw ? TXN_G_SINGLE : wr ? TXN_G1C : TXN_G0;
}

static bool is_allowed(int why, int order)
{
	return why <= TXN_RW || (why == TXN_BY_CLIENT && order == TXN_CLIENTS) ||
		(why == TXN_BY_TIME && order == TXN_REAL_TIME);
}

struct enumeration {
	const struct sample *sample;
	int order, why[TXNS];
	size_t start, shortest[TXN_KINDS];
};

static void enumerate(struct enumeration *e, size_t at, size_t length, unsigned visited)
{
	for (size_t to = e->start; to < TXNS; to++)
		for (int why = 0; why < WHYS; why++) {
			if (!e->sample->edge[at][to][why] || !is_allowed(why, e->order) || visited >> to & 1)
				continue;
			e->why[length] = why;
			if (to != e->start)
				enumerate(e, to, length + 1, visited | 1u << to);
			for (int kind = to == e->start ? kind_of(e->why, length + 1) : TXN_KINDS; kind < TXN_KINDS; kind++)
				if (!e->shortest[kind] || length + 1 < e->shortest[kind])
					e->shortest[kind] = length + 1;
		}
}

static void check_cycle(const struct sample *s, const struct txn_anomaly *x, struct txn_cycle_query q)
{
	int why[TXNS];
	for (size_t i = 0; i < x->edges_n; i++) {
		const struct txn_edge *e = &x->edges[i];
		assert_true(s->edge[e->from][e->to][e->why] && is_allowed(e->why, q.order));
		assert_int_equal(e->to, x->edges[(i + 1) % x->edges_n].from);
		why[i] = e->why;
	}
	assert_int_equal(x->kind, kind_of(why, x->edges_n));
	assert_true(x->kind <= q.kind);
}

static void compare(struct arena *a, const struct sample *s, int order, size_t *lengths)
{
	struct enumeration e = { .sample = s, .order = order };
	for (; e.start < TXNS; e.start++)
		enumerate(&e, e.start, 0, 0);
	for (int kind = TXN_G0; kind <= TXN_G2; kind++) {
		struct txn_cycle_query q = { kind, order, 0 }, bounded = { kind, order, 3 };
		const struct txn_anomaly *x = txn_shortest_cycle(a, &s->graph, q);
		assert_int_equal(x ? x->edges_n : 0, e.shortest[kind]);
		if (x)
			check_cycle(s, x, q);
		x = txn_shortest_cycle(a, &s->graph, bounded);
		assert_int_equal(x ? x->edges_n : 0, e.shortest[kind] <= bounded.longest ? e.shortest[kind] : 0);
		lengths[e.shortest[kind]]++;
	}
}

static void finds_a_shortest_cycle_of_each_kind(void **)
{
	size_t lengths[TXNS + 1] = { 0 };
	for (uint64_t seed = 0; seed < (getenv("DLAB_SOAK") ? 300000u : 6000u); seed++) {
		struct rng rng;
		struct sample s;
		struct arena a;
		rng_seed(&rng, seed);
		arena_init(&a);
		draw_sample(&rng, &s);
		for (int order = TXN_ANY_ORDER; order <= TXN_REAL_TIME; order++)
			compare(&a, &s, order, lengths);
		txn_graph_done(&s.graph);
		arena_done(&a);
	}
	for (size_t length = 0; length <= 5; length++)
		assert_true(length == 1 || lengths[length] > 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(finds_a_shortest_cycle_of_each_kind) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

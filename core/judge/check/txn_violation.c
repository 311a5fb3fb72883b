/* txn_violation.c - picks the anomaly that shows that a history violates a model. See txn_model.h. */
#include "txn_graph.h"
#include "txn_model.h"

static const struct txn_anomaly *found(struct arena *a, const struct txn_graph *g, unsigned forbids, int kind)
{
	if (!(g->kinds & forbids & TXN_KIND(kind)))
		return NULL;
	return memcpy(arena_alloc(a, sizeof *g->found), &g->found[kind], sizeof *g->found);
}

/* The first of the model's kinds of cycle that the graph has, trying those without an order first. */
static const struct txn_anomaly *most_basic_cycle(struct arena *a, const struct txn_graph *g, const struct txn_model *m,
	size_t longest)
{
	const struct txn_anomaly *x = NULL;
	for (int ordered = 0; ordered <= (m->order != TXN_ANY_ORDER); ordered++)
		for (int kind = TXN_G0; kind <= txn_model_widest_cycle(m) && !x; kind++)
			x = txn_shortest_cycle(a, g, (struct txn_cycle_query){ kind, ordered ? m->order : TXN_ANY_ORDER, longest });
	return x;
}

static const struct txn_anomaly *any_cycle(struct arena *a, const struct txn_graph *g, const struct txn_model *m)
{
	return txn_shortest_cycle(a, g, (struct txn_cycle_query){ txn_model_widest_cycle(m), m->order, 0 });
}

static unsigned forbidden(const struct txn_model *m, const struct txn_case *c)
{
	unsigned tolerated = TXN_KIND(TXN_GARBAGE) | (m->forbids & TXN_KIND(TXN_INTERNAL) ? 0 : TXN_KIND(TXN_FUTURE_READ));
	return c->as_elle && c->registers ? m->forbids & ~tolerated : m->forbids;
}

static const struct txn_graph *graph_of(struct txn_checker *checker, int key_order)
{
	const struct txn_case *c = &checker->history;
	struct txn_graph *g = &checker->graph[key_order];
	if (!g->done)
		txn_graph_init(g, c->txns, c->n, &(struct txn_options){ c->registers, c->as_elle, key_order });
	return g;
}

void txn_checker_done(struct txn_checker *checker)
{
	for (size_t i = 0; i < ARRAY_LEN(checker->graph); i++)
		txn_graph_done(&checker->graph[i]);
}

const struct txn_anomaly *txn_model_violation(struct arena *a, const struct txn_model *m, const struct txn_case *c)
{
	struct txn_checker checker = { .history = *c };
	const struct txn_graph *g = graph_of(&checker, TXN_ANY_ORDER);
	const struct txn_anomaly *x = NULL;
	for (int kind = 0; kind < TXN_FIRST_CYCLE && !x; kind++)
		x = found(a, g, forbidden(m, c), kind);
	if (!x && any_cycle(a, g, m))
		x = most_basic_cycle(a, g, m, 0);
	txn_checker_done(&checker);
	return x;
}

/* Among the shortest cycles, the most basic. */
static const struct txn_anomaly *shortest_cycle(struct arena *a, const struct txn_graph *g, const struct txn_model *m)
{
	const struct txn_anomaly *x = any_cycle(a, g, m), *basic = x ? most_basic_cycle(a, g, m, x->edges_n) : NULL;
	return basic ? basic : x;
}

const struct txn_anomaly *txn_smallest_violation(struct arena *a, struct txn_checker *checker,
	const struct txn_model *m)
{
	/* Those of weaker models first. A dirty update always comes with an aborted read, and says more. */
	static const int kinds[] = { TXN_DUPLICATE, TXN_GARBAGE, TXN_DIRTY_UPDATE, TXN_G1A, TXN_INCOMPATIBLE, TXN_G1B,
		TXN_FUTURE_READ, TXN_INTERNAL, TXN_LOST_UPDATE };
	_Static_assert(ARRAY_LEN(kinds) == TXN_FIRST_CYCLE, "every anomaly that is not a cycle has a place");
	const struct txn_graph *g = graph_of(checker, TXN_ANY_ORDER);
	const struct txn_anomaly *x = NULL;
	for (size_t i = 0; i < ARRAY_LEN(kinds) && !x; i++)
		x = found(a, g, forbidden(m, &checker->history), kinds[i]);
	if (!x)
		x = shortest_cycle(a, g, m);
	/* A snapshot includes all that precedes its transaction in the model's order, so each key follows that order. */
	if (!x && g->registers && m->order != TXN_ANY_ORDER && txn_model_widest_cycle(m) >= TXN_NONADJACENT)
		x = shortest_cycle(a, graph_of(checker, m->order), m);
	return x;
}

/* txn_graph.c - stores the dependency graph, and adds the order of each client. */
#include "txn_graph.h"

#include <stdlib.h>

#include "base/array.h"

void txn_graph_report(struct txn_graph *g, struct txn_anomaly x)
{
	assert(x.kind < TXN_FIRST_CYCLE);
	if (!(g->kinds & TXN_KIND(x.kind)))
		g->found[x.kind] = x;
	g->kinds |= TXN_KIND(x.kind);
}

void txn_graph_link(struct txn_graph *g, struct txn_edge e)
{
	if (e.from == e.to || e.to == TXN_NONE)
		return;
	assert(e.from < g->n);
	g->arcs = heap_room(g->arcs, g->arcs_n, &g->arcs_cap, sizeof *g->arcs);
	g->arcs[g->arcs_n] = (struct txn_arc){ e, g->first_arc[e.from] };
	g->first_arc[e.from] = g->arcs_n++;
}

uint32_t txn_graph_target(struct txn_graph *g, struct txn_target t)
{
	g->targets = heap_room(g->targets, g->targets_n, &g->targets_cap, sizeof t);
	g->targets[g->targets_n] = t;
	return g->n + g->targets_n++;
}

void txn_graph_close_fan(struct txn_graph *g)
{
	if (g->targets_n)
		g->targets[g->targets_n - 1].last = true;
}

static int by_client(const void *a, const void *b, void *graph)
{
	const struct txn *txns = ((const struct txn_graph *)graph)->txns;
	const struct txn *x = txns + *(const uint32_t *)a, *y = txns + *(const uint32_t *)b;
	if (x->client != y->client)
		return x->client < y->client ? -1 : 1;
	return (x > y) - (x < y);
}

/* A transaction with an unknown outcome may take effect after its client's next one, so it precedes nothing. */
static void link_clients(struct txn_graph *g)
{
	uint32_t *order = xmalloc(((size_t)g->n + 1) * sizeof *order), n = 0;
	for (uint32_t i = 0; i < g->n; i++)
		if (g->done[i])
			order[n++] = i;
	qsort_r(order, n, sizeof *order, by_client, g);
	for (uint32_t i = 1; i < n; i++) {
		const struct txn *previous = &g->txns[order[i - 1]];
		if (previous->client != g->txns[order[i]].client) {
			txn_graph_close_fan(g);
			continue;
		}
		uint32_t later = txn_graph_target(g, (struct txn_target){ .txn = order[i] });
		if (previous->status == TXN_OK)
			txn_graph_link(g, (struct txn_edge){ .from = order[i - 1], .to = later, .why = TXN_BY_CLIENT });
	}
	txn_graph_close_fan(g);
	free(order);
}

void txn_graph_init(struct txn_graph *g, const struct txn *txns, size_t n, const struct txn_options *o)
{
	assert(n < TXN_NONE / 8);
	*g = (struct txn_graph){ .txns = txns, .n = (uint32_t)n, .registers = o->registers,
		.done = xcalloc(n + 1, sizeof *g->done), .first_arc = xmalloc((n + 1) * sizeof *g->first_arc) };
	for (size_t i = 0; i < n; i++) {
		g->done[i] = txns[i].status == TXN_OK;
		g->first_arc[i] = TXN_NONE;
	}
	if (o->registers)
		txn_infer_registers(g, o);
	else
		txn_infer_lists(g);
	link_clients(g);
}

void txn_graph_done(struct txn_graph *g)
{
	free(g->done);
	free(g->first_arc);
	free(g->arcs);
	free(g->targets);
	*g = (struct txn_graph){ .n = 0 };
}

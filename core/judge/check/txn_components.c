/* txn_components.c - Tarjan's algorithm (1972), without recursion. */
#include "txn_graph.h"

#include <stdlib.h>

constexpr uint32_t FINISHED = UINT32_MAX;

struct frame {
	uint32_t vertex, low;
	uint32_t cursor; /* a transaction's next arc; for a target, how many of its two successors were taken */
};

struct tarjan {
	const struct txn_subgraph *sub;
	uint32_t *component;
	uint32_t *number; /* by vertex: 0 before its visit, then 1 + its place on the stack, then FINISHED */
	uint32_t *stack, stack_n;
	struct frame *path;
	uint32_t path_n;
	bool cyclic;
};

/* A target leads to its transaction, and to the rest of its fan. */
static uint32_t next_in_fan(const struct txn_graph *g, struct frame *f)
{
	const struct txn_target *target = &g->targets[f->vertex / 2 - g->n];
	if (f->cursor++ == 0)
		return 2 * target->txn + f->vertex % 2;
	return f->cursor == 2 && !target->last ? f->vertex + 2 : TXN_NONE;
}

static uint32_t next_successor(const struct txn_subgraph *sub, struct frame *f)
{
	const struct txn_graph *g = sub->graph;
	if (f->vertex / 2 >= g->n)
		return next_in_fan(g, f);
	while (f->cursor != TXN_NONE && f->vertex / 2 < sub->txns) {
		const struct txn_arc *arc = &g->arcs[f->cursor];
		bool rw = sub->nonadjacent && arc->edge.why == TXN_RW;
		f->cursor = arc->sibling;
		if ((sub->whys >> arc->edge.why & 1) && !(rw && f->vertex % 2))
			return 2 * arc->edge.to + rw;
	}
	return TXN_NONE;
}

static void enter(struct tarjan *t, uint32_t vertex)
{
	const struct txn_graph *g = t->sub->graph;
	t->stack[t->stack_n++] = vertex;
	t->number[vertex] = t->stack_n;
	t->path[t->path_n++] = (struct frame){ vertex, t->stack_n, vertex / 2 < g->n ? g->first_arc[vertex / 2] : 0 };
}

static void leave(struct tarjan *t)
{
	const struct frame *f = &t->path[--t->path_n];
	if (t->path_n && f->low < t->path[t->path_n - 1].low)
		t->path[t->path_n - 1].low = f->low;
	if (f->low != t->number[f->vertex])
		return;
	bool cyclic = t->stack_n > f->low;
	t->cyclic |= cyclic;
	while (t->stack_n >= f->low) {
		uint32_t member = t->stack[--t->stack_n];
		t->number[member] = FINISHED;
		t->component[member] = cyclic ? f->vertex : TXN_NONE;
	}
}

static void explore(struct tarjan *t, uint32_t root)
{
	enter(t, root);
	while (t->path_n) {
		struct frame *f = &t->path[t->path_n - 1];
		uint32_t next = next_successor(t->sub, f);
		if (next == TXN_NONE)
			leave(t);
		else if (!t->number[next])
			enter(t, next);
		else if (t->number[next] < f->low)
			f->low = t->number[next];
	}
}

bool txn_components(const struct txn_subgraph *sub, uint32_t *component)
{
	size_t vertices = 2 * ((size_t)sub->graph->n + sub->graph->targets_n);
	struct tarjan t = { .sub = sub, .component = component, .number = xcalloc(vertices + 1, sizeof *t.number),
		.stack = xmalloc((vertices + 1) * sizeof *t.stack), .path = xmalloc((vertices + 1) * sizeof *t.path) };
	memset(component, 0xff, vertices * sizeof *component);
	/* A cycle has an edge that is not rw, or else `nonadjacent` is not set, so it has an even vertex. */
	for (uint32_t txn = sub->txns; txn-- > 0;)
		if (!t.number[2 * txn])
			explore(&t, 2 * txn);
	free(t.number);
	free(t.stack);
	free(t.path);
	return t.cyclic;
}

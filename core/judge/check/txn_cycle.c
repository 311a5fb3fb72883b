/* txn_cycle.c - breadth-first searches for a shortest cycle.
 *
 * Without real time: a search starts at each transaction that is in a component, latest first, and visits only earlier
 * ones. Most edges lead forward, so most searches are short.
 *
 * With real time: if a completed before b began and c before d, then a completed before d began or c before b. So a
 * cycle with two such edges has a shortcut, and a shortest cycle has only one. It is a path of dependencies from some
 * transaction to one that completed before the first began. */
#include "txn_graph.h"

#include <stdlib.h>

/* What a path has done so far. A search visits each node (see txn_components.c) once in each state. */
enum state { FREE, AFTER_RW, RW_USED, STATES, FORBIDDEN = STATES };
enum { WORK_MIN = 30000000, WORK_PER_ARC = 100 };

#define WHY(why) (1u << (why))
constexpr uint64_t UNVISITED = UINT64_MAX;
constexpr uint64_t PATH_MAX_RANK = UINT64_C(1) << 32; /* more than the length of any path */

struct visit {
	uint32_t txn, state, length;
	uint32_t parent;      /* its place in the queue */
	uint32_t arc, target; /* how it was reached; target: TXN_NONE unless through a fan */
};

struct search {
	struct txn_subgraph sub;
	int kind;
	/* By STATES * node + state. A node is visited if `base` plus the path's length is less than its rank. A lower
	 * base therefore forgets earlier searches, the same base only improves on them, and a higher one avoids them. */
	uint64_t *rank, base;
	struct visit *queue;
	uint32_t queue_n;
	uint32_t *component, home; /* NULL in a real-time search; else the search stays in the component `home` */
	struct txn_edge *best;     /* owned */
	size_t best_n, longest;    /* only cycles of up to `longest` edges are still wanted */
	uint64_t work, work_max;
	bool may_stop;
};

static size_t node_count(const struct txn_graph *g)
{
	return (size_t)g->n + g->targets_n;
}

static bool is_finished(const struct search *s)
{
	return s->longest < 2 || (s->may_stop && s->work > s->work_max);
}

static uint32_t state_after(const struct search *s, uint32_t state, int why)
{
	if (!(s->sub.whys & WHY(why)))
		return FORBIDDEN;
	if (!s->sub.nonadjacent)
		return FREE;
	if (why == TXN_RW)
		return state == FREE ? AFTER_RW : FORBIDDEN;
	return s->kind == TXN_G_SINGLE && state != FREE ? RW_USED : FREE;
}

/* --- recording a cycle --- */

static struct txn_edge edge_of(const struct txn_graph *g, const struct visit *v)
{
	struct txn_edge e = g->arcs[v->arc].edge;
	if (v->target != TXN_NONE) {
		const struct txn_target *t = &g->targets[v->target];
		e.to = t->txn;
		e.next = t->value;
		e.before = t->before == TXN_NONE ? e.before : t->before;
		e.after = t->after;
	}
	return e;
}

static void keep_cycle(struct search *s, const struct visit *end)
{
	size_t n = end->length + !s->component;
	if (n > s->longest)
		return;
	s->best = xrealloc(s->best, n * sizeof *s->best);
	s->best_n = n;
	s->longest = n - 1;
	s->may_stop = true;
	if (!s->component)
		s->best[n - 1] = (struct txn_edge){ .from = end->txn, .to = s->queue[0].txn, .why = TXN_BY_TIME };
	for (const struct visit *v = end; v->length; v = &s->queue[v->parent])
		s->best[v->length - 1] = edge_of(s->sub.graph, v);
}

/* --- one search --- */

static bool closes_cycle(const struct search *s, const struct visit *v)
{
	const struct visit *start = &s->queue[0];
	const struct txn *t = &s->sub.graph->txns[v->txn];
	if (!s->component)
		return t->status == TXN_OK && t->ret < s->sub.graph->txns[start->txn].call;
	return v->txn == start->txn && !(s->kind == TXN_NONADJACENT && v->state == AFTER_RW && start->state == FREE);
}

static bool is_home(const struct search *s, uint32_t node, uint32_t state)
{
	return !s->component || s->component[2 * node + (state == AFTER_RW)] == s->home;
}

static bool claim(struct search *s, uint32_t node, const struct visit *v)
{
	uint64_t *rank = &s->rank[STATES * (size_t)node + v->state];
	if (s->base + v->length >= *rank)
		return false;
	*rank = s->base + v->length;
	return true;
}

/* This and the next two return true when they have found a cycle. */
static bool reach(struct search *s, const struct visit *v)
{
	s->work++;
	if (v->txn == s->queue[v->parent].txn)
		return false;
	if (closes_cycle(s, v)) {
		keep_cycle(s, v);
		return true;
	}
	if (v->txn < s->sub.txns && is_home(s, v->txn, v->state) && claim(s, v->txn, v))
		s->queue[s->queue_n++] = *v;
	return false;
}

static bool reach_fan(struct search *s, struct visit v, const struct txn_edge *e)
{
	const struct txn_graph *g = s->sub.graph;
	/* The fan may include the start, which a later step must still be able to reach through it. */
	bool claims = !s->component || v.parent != 0;
	for (uint32_t node = e->to; is_home(s, node, v.state) && (!claims || claim(s, node, &v)); node++) {
		v.target = node - g->n;
		v.txn = g->targets[v.target].txn;
		if (reach(s, &v))
			return true;
		if (g->targets[v.target].last || (e->why == TXN_BY_CLIENT && v.txn >= s->sub.txns))
			break;
	}
	return false;
}

static bool expand(struct search *s, uint32_t place)
{
	const struct txn_graph *g = s->sub.graph;
	const struct visit *from = &s->queue[place];
	for (uint32_t arc = g->first_arc[from->txn]; arc != TXN_NONE; arc = g->arcs[arc].sibling) {
		const struct txn_edge *e = &g->arcs[arc].edge;
		struct visit v = { e->to, state_after(s, from->state, e->why), from->length + 1, place, arc, TXN_NONE };
		s->work++;
		if (v.state != FORBIDDEN && (e->to < g->n ? reach(s, &v) : reach_fan(s, v, e)))
			return true;
	}
	return false;
}

static bool search_from(struct search *s, uint32_t txn, uint32_t state, size_t longest_path)
{
	s->queue[0] = (struct visit){ .txn = txn, .state = state };
	s->queue_n = claim(s, txn, s->queue);
	for (uint32_t place = 0; place < s->queue_n && s->queue[place].length < longest_path; place++)
		if (expand(s, place))
			return true;
	return false;
}

static void forget_visits(struct search *s, uint64_t base)
{
	const struct txn_graph *g = s->sub.graph;
	if (!s->rank) {
		s->rank = xmalloc((STATES * node_count(g) + 1) * sizeof *s->rank);
		s->queue = xmalloc((STATES * (size_t)g->n + 1) * sizeof *s->queue);
	}
	for (size_t i = 0; i < STATES * node_count(g); i++)
		s->rank[i] = UNVISITED;
	s->base = base;
}

/* --- cycles of dependencies and client order --- */

static void search_through(struct search *s, uint32_t txn)
{
	for (uint32_t after_rw = 0; after_rw < 2; after_rw++) {
		s->home = s->component[2 * txn + after_rw];
		if (s->home == TXN_NONE)
			continue;
		s->base -= PATH_MAX_RANK;
		search_from(s, txn, after_rw && s->kind == TXN_NONADJACENT ? AFTER_RW : FREE, s->longest);
	}
}

/* The components shrink as transactions leave the graph. They are recomputed when the searches have cost as much. */
static void search_components(struct search *s)
{
	const struct txn_graph *g = s->sub.graph;
	s->component = xmalloc((2 * node_count(g) + 1) * sizeof *s->component);
	while (!is_finished(s) && txn_components(&s->sub, s->component)) {
		uint64_t until = s->work + 2 * (node_count(g) + g->arcs_n);
		if (!s->rank)
			forget_visits(s, UNVISITED - PATH_MAX_RANK);
		while (s->sub.txns > 0 && s->work <= until && !is_finished(s))
			search_through(s, --s->sub.txns);
	}
	free(s->component);
	s->component = NULL;
	s->sub.txns = g->n;
}

/* --- cycles with a real-time edge --- */

static int latest_call_first(const void *a, const void *b, void *search)
{
	const struct txn *txns = ((const struct search *)search)->sub.graph->txns;
	const struct txn *x = txns + *(const uint32_t *)a, *y = txns + *(const uint32_t *)b;
	if (x->call != y->call)
		return x->call > y->call ? -1 : 1;
	return (x < y) - (x > y);
}

/* Whatever completed before one start also completed before any later one. So a first pass, which decides whether there
 * is a cycle, visits each node once, and the second revisits a node only by a shorter path. */
static void search_real_time(struct search *s)
{
	uint32_t n = s->sub.graph->n, *starts = xmalloc(((size_t)n + 1) * sizeof *starts);
	bool exists = false;
	for (uint32_t i = 0; i < n; i++)
		starts[i] = n - 1 - i;
	qsort_r(starts, n, sizeof *starts, latest_call_first, s);
	forget_visits(s, 0);
	for (uint32_t i = 0; i < n && !exists; i++, s->base += PATH_MAX_RANK)
		exists = search_from(s, starts[i], FREE, SIZE_MAX);
	if (exists)
		forget_visits(s, 0);
	s->work = 0;
	for (uint32_t i = 0; i < n && exists && !is_finished(s); i++)
		search_from(s, starts[i], FREE, s->longest - 1);
	free(starts);
}

/* --- the result --- */

static int kind_of(const struct txn_graph *g, const struct txn_edge *edges, size_t n)
{
	size_t count[TXN_BY_TIME + 1] = { 0 };
	bool one_key = true;
	for (size_t i = 0; i < n; i++) {
		if (edges[i].why == TXN_RW && edges[(i + 1) % n].why == TXN_RW)
			return TXN_G2;
		count[edges[i].why]++;
		one_key &= edges[i].key == edges[0].key;
	}
	if (count[TXN_RW])
		return count[TXN_RW] == 1 ? TXN_G_SINGLE : TXN_NONADJACENT;
	if (count[TXN_WR])
		return TXN_G1C;
	return g->registers && one_key && count[TXN_WW] == n ? TXN_CYCLIC_VERSIONS : TXN_G0;
}

static int order_of(const struct txn_edge *e)
{
	return e->why == TXN_BY_TIME ? TXN_REAL_TIME : e->why == TXN_BY_CLIENT ? TXN_CLIENTS : e->key_order;
}

/* A cycle is shown from the edge that gives it its name: an rw edge if it has one, else a wr edge. */
static bool is_better_start(const struct txn_edge *a, const struct txn_edge *b)
{
	if (a->why == b->why)
		return a->from < b->from;
	return a->why <= TXN_RW && (b->why > TXN_RW || a->why > b->why);
}

static const struct txn_anomaly *anomaly_of(struct arena *a, const struct search *s)
{
	struct txn_anomaly *x = arena_zero(a, sizeof *x);
	struct txn_edge *edges = arena_alloc(a, s->best_n * sizeof *edges);
	size_t start = 0;
	for (size_t i = 0; i < s->best_n; i++) {
		start = is_better_start(&s->best[i], &s->best[start]) ? i : start;
		x->order = order_of(&s->best[i]) > x->order ? order_of(&s->best[i]) : x->order;
	}
	for (size_t i = 0; i < s->best_n; i++)
		edges[i] = s->best[(start + i) % s->best_n];
	x->kind = kind_of(s->sub.graph, edges, s->best_n);
	x->edges = edges;
	x->edges_n = s->best_n;
	return x;
}

/* The witness is a closed cycle of the kind that was asked for, and its edges of order are true. */
static void assert_cycle(const struct txn_graph *g, const struct txn_anomaly *x, struct txn_cycle_query q)
{
	assert(x->edges_n >= 2 && x->kind <= q.kind);
	for (size_t i = 0; i < x->edges_n; i++) {
		const struct txn_edge *e = &x->edges[i];
		assert(e->from < g->n && e->to == x->edges[(i + 1) % x->edges_n].from);
		const struct txn *from = &g->txns[e->from], *to = &g->txns[e->to];
		assert(e->why != TXN_BY_TIME || (from->status == TXN_OK && from->ret < to->call));
		assert(e->why != TXN_BY_CLIENT || (from->status == TXN_OK && from->client == to->client && from < to));
	}
}

const struct txn_anomaly *txn_shortest_cycle(struct arena *a, const struct txn_graph *g, struct txn_cycle_query q)
{
	assert(q.kind >= TXN_G0 && q.kind <= TXN_G2);
	unsigned whys = WHY(TXN_WW) | (q.kind >= TXN_G1C ? WHY(TXN_WR) : 0) | (q.kind >= TXN_G_SINGLE ? WHY(TXN_RW) : 0) |
		(q.order == TXN_CLIENTS ? WHY(TXN_BY_CLIENT) : 0);
	struct search s = { .sub = { g, whys, q.kind == TXN_G_SINGLE || q.kind == TXN_NONADJACENT, g->n }, .kind = q.kind,
		.longest = q.longest ? q.longest : SIZE_MAX, .may_stop = q.longest > 0,
		.work_max = WORK_MIN + WORK_PER_ARC * (uint64_t)g->arcs_n };
	search_components(&s);
	if (q.order == TXN_REAL_TIME && s.longest >= 2)
		search_real_time(&s);
	const struct txn_anomaly *x = s.best ? anomaly_of(a, &s) : NULL;
	if (x)
		assert_cycle(g, x, q);
	free(s.rank);
	free(s.queue);
	free(s.best);
	return x;
}

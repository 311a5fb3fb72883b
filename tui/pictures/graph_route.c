/* graph_route.c - finds a path for each edge: a straight one on a ring, and otherwise one with right angles.
 *
 * The second kind is an A* search over cells and directions. Bends and crossings cost extra. Edges share a line
 * where that cannot mislead, so the edges of a tree or a shuffle form one bus. */
#include <math.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/compare.h"
#include "graph.h"

enum {
	COST_STEP = 4, COST_OFF_TRACK = 2, COST_BEND = 6, COST_CROSSING = 12, COST_OVERLAP = 400,
	COST_BESIDE_BOX = 3, COST_OFF_CENTRE = 20, COST_SIDE = 80,
	SEARCH_BUDGET = 300000 /* states for one picture; the edges that remain are counted as omitted */
};

/* What is in a cell. A foreign line is one that the edge being routed must not merge with. */
enum { IN_BOX = 1, BESIDE_BOX = 2, FOREIGN_ACROSS = 4, FOREIGN_DOWN = 8 };

static const int dx[] = { 1, 0, -1, 0 }, dy[] = { 0, 1, 0, -1 };

/* A cell, and the direction in which a path entered it. */
struct state {
	int cost, previous; /* previous -1: the path starts here */
	int search;         /* the other fields are valid only in this search */
};

struct candidate {
	int estimate, state;
};

struct router {
	struct graph *g;
	uint8_t *cell;           /* owned */
	struct state *state;     /* owned */
	struct candidate *heap;  /* owned */
	size_t heap_n, heap_cap;
	int search, budget;
	struct rect from, to;
	enum compass forward;    /* from the first box to the second */
	int track;               /* the column or line where the path should move sideways */
};

bool graph_may_merge(const struct graph *g, const struct graph_edge *a, const struct graph_edge *b)
{
	return a->directed == b->directed && g->edge_at[a->from][b->to] && g->edge_at[b->from][a->to];
}

/* --- the queue --- */

static bool is_before(struct candidate a, struct candidate b)
{
	return a.estimate != b.estimate ? a.estimate < b.estimate : a.state < b.state;
}

static void push(struct router *r, struct candidate c)
{
	r->heap = heap_room(r->heap, r->heap_n, &r->heap_cap, sizeof *r->heap);
	size_t i = r->heap_n++;
	for (; i && is_before(c, r->heap[(i - 1) / 2]); i = (i - 1) / 2)
		r->heap[i] = r->heap[(i - 1) / 2];
	r->heap[i] = c;
}

static struct candidate pop(struct router *r)
{
	struct candidate first = r->heap[0], last = r->heap[--r->heap_n];
	size_t i = 0;
	for (size_t child = 1; child < r->heap_n; i = child, child = 2 * i + 1) {
		child += child + 1 < r->heap_n && is_before(r->heap[child + 1], r->heap[child]);
		if (!is_before(r->heap[child], last))
			break;
		r->heap[i] = r->heap[child];
	}
	r->heap[i] = last;
	return first;
}

/* --- costs --- */

static int index_of(const struct router *r, int x, int y)
{
	return (y - r->g->area.y) * r->g->area.w + x - r->g->area.x;
}

static struct graph_step step_of(const struct router *r, int state)
{
	struct rect a = r->g->area;
	int cell = state / COMPASS_POINTS;
	return (struct graph_step){ (int16_t)(a.x + cell % a.w), (int16_t)(a.y + cell / a.w),
		(uint8_t)(state % COMPASS_POINTS), 0 };
}

static int foreign_along(int direction)
{
	return direction % 2 ? FOREIGN_DOWN : FOREIGN_ACROSS;
}

/* Of leaving or entering a box through this cell, in this direction. */
static int port_cost(const struct router *r, struct rect box, int x, int y, int direction)
{
	struct rect centre = graph_centre(box);
	int off = direction % 2 ? (abs(x - centre.x) + 1) / 2 : abs(y - centre.y);
	return off * COST_OFF_CENTRE + (direction == (int)r->forward ? 0 : COST_SIDE);
}

static int cell_cost(const struct router *r, struct graph_step s)
{
	int cell = r->cell[index_of(r, s.x, s.y)], cost = COST_STEP;
	if (cell & (foreign_along(s.in) | foreign_along(s.out)))
		cost += COST_OVERLAP;
	else if (cell & (FOREIGN_ACROSS | FOREIGN_DOWN))
		cost += COST_CROSSING;
	if ((r->forward % 2 ? s.y : s.x) != r->track)
		cost += (s.out % 2 != r->forward % 2 ? COST_OFF_TRACK : 0) + (cell & BESIDE_BOX ? COST_BESIDE_BOX : 0);
	return cost + (s.in != s.out ? COST_BEND : 0);
}

static int distance(int at, int first, int size)
{
	return at < first ? first - at : at >= first + size ? at - (first + size - 1) : 0;
}

static int cost_ahead(const struct router *r, struct graph_step s)
{
	return COST_STEP * (distance(s.x, r->to.x, r->to.w) + distance(s.y, r->to.y, r->to.h));
}

/* --- the search --- */

static void reach(struct router *r, int x, int y, int direction, int cost, int previous)
{
	bool arrives = previous >= 0 && rect_has(r->to, x, y);
	if (!rect_has(r->g->area, x, y) || (!arrives && r->cell[index_of(r, x, y)] & IN_BOX))
		return;
	int at = index_of(r, x, y) * COMPASS_POINTS + direction;
	cost += arrives ? port_cost(r, r->to, x, y, direction) : 0;
	if (r->state[at].search == r->search && r->state[at].cost <= cost)
		return;
	r->state[at] = (struct state){ cost, previous, r->search };
	push(r, (struct candidate){ cost + cost_ahead(r, step_of(r, at)), at });
}

static void leave_box(struct router *r)
{
	struct rect b = r->from;
	for (int y = b.y; y < b.y + b.h; y++)
		for (int x = b.x; x < b.x + b.w; x++)
			for (int d = 0; d < COMPASS_POINTS; d++)
				reach(r, x + dx[d], y + dy[d], d, port_cost(r, b, x, y, d), -1);
}

/* `last` is inside the second box. */
static void keep_path(const struct router *r, struct graph_edge *e, int last)
{
	for (int at = r->state[last].previous; at >= 0; at = r->state[at].previous)
		e->steps++;
	e->step = xcalloc((size_t)e->steps, sizeof *e->step);
	for (int i = e->steps - 1, at = last; i >= 0; i--, at = r->state[at].previous) {
		e->step[i] = step_of(r, r->state[at].previous);
		e->step[i].out = step_of(r, at).in;
	}
}

static void search(struct router *r, struct graph_edge *e)
{
	r->search++;
	r->heap_n = 0;
	leave_box(r);
	while (r->heap_n && r->budget-- > 0) {
		struct candidate c = pop(r);
		struct graph_step s = step_of(r, c.state);
		int cost = r->state[c.state].cost;
		if (c.estimate > cost + cost_ahead(r, s))
			continue;
		if (rect_has(r->to, s.x, s.y)) {
			keep_path(r, e, c.state);
			return;
		}
		for (s.out = 0; s.out < COMPASS_POINTS; s.out++)
			if (s.out != (s.in ^ 2))
				reach(r, s.x + dx[s.out], s.y + dy[s.out], s.out, cost + cell_cost(r, s), c.state);
	}
}

static void mark_foreign_lines(struct router *r, const struct graph_edge *e, bool present)
{
	for (const struct graph_edge *other = r->g->edge; other < e; other++) {
		if (graph_may_merge(r->g, e, other))
			continue;
		for (int i = 0; i < other->steps; i++) {
			struct graph_step s = other->step[i];
			uint8_t *cell = &r->cell[index_of(r, s.x, s.y)];
			int foreign = i == other->steps - 1 ? FOREIGN_ACROSS | FOREIGN_DOWN :
				foreign_along(s.in) | foreign_along(s.out);
			*cell = (uint8_t)(present ? *cell | foreign : *cell & (IN_BOX | BESIDE_BOX));
		}
	}
}

static void mark_boxes(struct router *r)
{
	for (int i = 0; i < r->g->vertices; i++) {
		struct rect b = r->g->vertex[i].box;
		for (int y = b.y - 1; b.w && y <= b.y + b.h; y++)
			for (int x = b.x - 1; x <= b.x + b.w; x++)
				if (rect_has(r->g->area, x, y))
					r->cell[index_of(r, x, y)] |= (uint8_t)(rect_has(b, x, y) ? IN_BOX : BESIDE_BOX);
	}
}

/* A label needs a line of its own. Edges that fan out therefore part early (-1), and those that fan in join late. */
static int track_bias(const struct graph *g, const struct graph_edge *e)
{
	int bias = 0;
	for (const struct graph_edge *other = g->edge; other < g->edge + g->edges; other++)
		if (*other->label)
			bias += (other->to == e->to) - (other->from == e->from);
	return (bias > 0) - (bias < 0);
}

static void aim(struct router *r, const struct graph_edge *e)
{
	const struct graph_vertex *a = &r->g->vertex[e->from], *b = &r->g->vertex[e->to];
	struct rect from = r->from = a->box, to = r->to = b->box;
	bool down = (r->g->layout == GRAPH_TREE) == (a->layer != b->layer);
	r->forward = down ? (to.y > from.y ? SOUTH : NORTH) : (to.x > from.x ? EAST : WEST);
	int sign = dx[r->forward] + dy[r->forward];
	int first = down ? (sign > 0 ? from.y + from.h : from.y - 1) : (sign > 0 ? from.x + from.w : from.x - 1);
	int last = down ? (sign > 0 ? to.y - 1 : to.y + to.h) : (sign > 0 ? to.x - 1 : to.x + to.w);
	int bias = abs(a->layer - b->layer) > 1 ? -1 : track_bias(r->g, e);
	r->track = bias < 0 ? first + (down ? 0 : sign) : bias > 0 ? last - (down ? 1 : 2) * sign :
		first + (last - first) / 2;
}

/* --- straight lines --- */

static void route_straight(const struct graph *g, struct graph_edge *e)
{
	struct rect from = g->vertex[e->from].box, to = g->vertex[e->to].box, a = graph_centre(from), b = graph_centre(to);
	int across = b.x - a.x, down = b.y - a.y, n = int_max(abs(across), abs(down));
	uint8_t direction = 2 * abs(down) > abs(across) ? (down > 0 ? SOUTH : NORTH) : (across > 0 ? EAST : WEST);
	e->step = xcalloc((size_t)n + 1, sizeof *e->step);
	for (int i = 1; i < n; i++) {
		int x = a.x + (int)lround((double)(across * i) / n), y = a.y + (int)lround((double)(down * i) / n);
		if (!rect_has(from, x, y) && !rect_has(to, x, y))
			e->step[e->steps++] = (struct graph_step){ (int16_t)x, (int16_t)y, direction, direction };
	}
}

void graph_route(struct graph *g)
{
	size_t cells = (size_t)g->area.w * (size_t)g->area.h;
	struct router r = { .g = g, .budget = SEARCH_BUDGET, .cell = xcalloc(cells, 1),
		.state = xcalloc(cells * COMPASS_POINTS, sizeof *r.state) };
	mark_boxes(&r);
	for (struct graph_edge *e = g->edge; e < g->edge + g->edges && r.budget > 0; e++) {
		if (!g->vertex[e->from].box.w || !g->vertex[e->to].box.w)
			continue;
		if (g->layout == GRAPH_RING) {
			route_straight(g, e);
			continue;
		}
		aim(&r, e);
		mark_foreign_lines(&r, e, true);
		search(&r, e);
		mark_foreign_lines(&r, e, false);
	}
	free(r.cell);
	free(r.state);
	free(r.heap);
}

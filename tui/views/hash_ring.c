/* hash_ring.c - consistent hashing: tokens inside the ring, keys outside, and each arc in its owner's colour. */
#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "screen/overflow.h"
#include "network.h"

enum { FULL_TURN = 360, LABEL_MAX_W = 20, ASPECT = 4, UPPER_HALF = 0x2580, LOWER_HALF = 0x2584, FULL_BLOCK = 0x2588 };
enum { SHADED = 0x2591, LIST_W = 28, RING_GOOD_W = 64 };

/* A token or a key, from the cells that nodes show as "ring" or "vacated". */
struct ring_item {
	const char *name; /* borrowed from the board */
	double degrees;
	int node;
	int former_node; /* that had this key before; -1: none */
	bool token;
	bool vacated;    /* a position that a token has left; it is not a token */
};

struct hash_ring {
	struct ring_item item[BOARD_COLUMNS]; /* clockwise */
	int items, tokens;
};

static int by_degrees(const void *a, const void *b)
{
	const struct ring_item *x = a, *y = b;
	if (x->degrees != y->degrees)
		return x->degrees < y->degrees ? -1 : 1;
	return x->token != y->token ? x->token - y->token : strcmp(x->name, y->name);
}

/* A cleared cell keeps the time of its last change. */
static int former_holder(const struct cluster_state *s, int column, int holder)
{
	int former = -1;
	uint32_t latest_ms = 0;
	for (int node = 0; node < s->lanes->nodes; node++) {
		uint32_t since_ms = board_cell(s->board, node, column)->since_ms;
		if (node != holder && since_ms > latest_ms) {
			former = node;
			latest_ms = since_ms;
		}
	}
	return former;
}

/* While a key migrates, two nodes show it; the one that got it last counts. */
static void read_column(struct hash_ring *ring, const struct cluster_state *s, int column, bool vacated)
{
	const struct board_cell *best = NULL;
	struct ring_item item = { .name = s->board->column[column].name, .vacated = vacated };
	for (int node = 0; node < s->lanes->nodes; node++) {
		const struct board_cell *c = board_cell(s->board, node, column);
		char *end;
		double degrees = c->held ? strtod(c->text, &end) : -1;
		if (!c->held || *end || !(degrees >= 0 && degrees <= FULL_TURN) || (best && best->since_ms > c->since_ms))
			continue;
		best = c;
		item.degrees = degrees;
		item.node = node;
	}
	if (!best)
		return;
	item.token = !vacated && path_is_within(item.name, lane_name(s->lanes, item.node));
	item.former_node = item.token || vacated ? -1 : former_holder(s, column, item.node);
	ring->tokens += item.token;
	ring->item[ring->items++] = item;
}

static bool read_ring(struct hash_ring *ring, const struct cluster_state *s)
{
	const struct board *b = s->board;
	ring->items = ring->tokens = 0;
	for (int i = 0; i < b->columns; i++) {
		const char *what = b->group[b->column[i].group].what;
		if (strcmp(what, "ring") == 0 || strcmp(what, "vacated") == 0)
			read_column(ring, s, i, strcmp(what, "ring") != 0);
	}
	qsort(ring->item, (size_t)ring->items, sizeof ring->item[0], by_degrees);
	return ring->tokens > 0;
}

/* The node of the next token, clockwise. */
static int owner_at(const struct hash_ring *ring, double degrees)
{
	int first = -1;
	for (const struct ring_item *item = ring->item; item < ring->item + ring->items; item++) {
		if (item->token && item->degrees >= degrees)
			return item->node;
		if (item->token && first < 0)
			first = item->node;
	}
	return first;
}

static double share_of(const struct hash_ring *ring, int node)
{
	double sum = 0, from = 0;
	for (const struct ring_item *item = ring->item; item < ring->item + ring->items; item++)
		if (item->token) {
			sum += item->node == node ? item->degrees - from : 0;
			from = item->degrees;
		}
	return (sum + (owner_at(ring, 0) == node ? FULL_TURN - from : 0)) / FULL_TURN;
}

struct ellipse {
	struct xy centre;
	double rx, ry;
};

/* `outward` is in rows. */
static struct xy on_ellipse(const struct ellipse *e, double degrees, double outward)
{
	double angle = degrees * 2 * M_PI / FULL_TURN;
	return (struct xy){ e->centre.x + (e->rx + 2 * outward) * sin(angle),
		e->centre.y - (e->ry + outward) * cos(angle) };
}

static bool is_arc(int32_t c)
{
	return c == UPPER_HALF || c == LOWER_HALF || c == FULL_BLOCK || c == SHADED;
}

static bool is_serving(const struct cluster_state *s, int node)
{
	return s->moment->node[node].life == LIFE_UP;
}

/* A node that is down or paused loses its colour. */
static int look_of(const struct cluster_state *s, int node)
{
	return is_serving(s, node) ? look_tone(node + 1) : node_status(s, node).look;
}

static void put_arc(struct grid *g, struct xy p, int look)
{
	struct rect at = xy_cell(p);
	if (g->ascii || at.x < 0 || at.x >= g->w || at.y < 0 || at.y >= g->h) {
		dots_put(g, p, look);
		return;
	}
	int32_t half = p.y - at.y < 0.5 ? UPPER_HALF : LOWER_HALF, old = g->cells[at.y * g->w + at.x].c;
	grid_put(g, at.x, at.y, look, is_arc(old) && old != half ? FULL_BLOCK : half);
}

static bool is_blank(const struct grid *g, struct rect within, struct rect r)
{
	if (r.x < within.x || r.x + r.w > within.x + within.w || r.y < within.y || r.y >= within.y + within.h)
		return false;
	for (int x = r.x - (r.x > within.x); x < r.x + r.w + (r.x + r.w < within.x + within.w); x++) {
		const struct cell *c = &g->cells[r.y * g->w + x];
		bool margin = x < r.x || x >= r.x + r.w;
		if (c->c != ' ' && !(margin && (is_arc(c->c) || c->c == '.')))
			return false;
	}
	return true;
}

/* Next to its position, or as near as there is room. False if there is none. */
static bool draw_label(const struct cluster_state *s, struct rect within, const struct ellipse *e,
	const struct ring_item *item, struct slice text, bool filled)
{
	struct grid *g = s->g;
	static const int shifts[] = { 0, 1, -1 };
	int w = (int)text_columns(text), direction = item->token || item->vacated ? -1 : 1;
	double side = direction * sin(item->degrees * 2 * M_PI / FULL_TURN);
	w = int_min(w, LABEL_MAX_W);
	double left = (w - 1) * (1 - fmax(-1, fmin(1, 2 * side))) / 2; /* labels extend away from the ring */
	int look = (item->vacated ? LOOK_RED : look_of(s, item->node)) | (filled ? LOOK_REVERSE | LOOK_STRONG : 0);
	for (int step = 0; step < 6; step++)
		for (size_t i = 0; i < ARRAY_LEN(shifts); i++) {
			struct xy p = on_ellipse(e, item->degrees, direction * (1 + step / 2.0));
			struct rect at = xy_cell((struct xy){ p.x - left, p.y + shifts[i] });
			at.w = w;
			if (!is_blank(g, within, at))
				continue;
			grid_text(g, at.x, at.y, w, look, text);
			return true;
		}
	return false;
}

static void draw_marker(const struct cluster_state *s, const struct ellipse *e, const struct ring_item *item)
{
	struct grid *g = s->g;
	struct rect at = xy_cell(on_ellipse(e, item->degrees, 0));
	grid_put(g, at.x, at.y, (item->vacated ? LOOK_RED : look_of(s, item->node)) | LOOK_STRONG,
		grid_glyph(g, item->vacated ? GLYPH_GONE : item->token ? GLYPH_DOT : GLYPH_RING));
}

static void print_label(struct buf *b, const struct cluster_state *s, const struct ring_item *item)
{
	const char *node = lane_name(s->lanes, item->node), *arrow = utf8_or(s->g, "\xe2\x86\x92", ">");
	struct node_status status = node_status(s, item->node);
	if (!item->vacated && !is_serving(s, item->node))
		buf_printf(b, "%s ", status.sign);
	if (item->token || item->vacated)
		buf_printf(b, "%s%s", node, item->vacated ? " left" : "");
	else if (item->former_node >= 0)
		buf_printf(b, "%s: %s%s%s", item->name, lane_name(s->lanes, item->former_node), arrow, node);
	else
		buf_printf(b, "%s: %s", item->name, node);
}

/* Returns the number of labels that have no room. */
static int draw_items(const struct hash_ring *ring, const struct cluster_state *s, struct rect r,
	const struct ellipse *e)
{
	int hidden = 0;
	struct buf text = BUF_EMPTY;
	for (int tokens = 0; tokens < 2; tokens++) /* a token covers a key in the same cell */
		for (const struct ring_item *item = ring->item; item < ring->item + ring->items; item++)
			if (item->token == tokens)
				draw_marker(s, e, item);
	for (const struct ring_item *item = ring->item; item < ring->item + ring->items; item++) {
		text.n = 0;
		print_label(&text, s, item);
		bool filled = item->token || item->vacated || item->former_node >= 0;
		hidden += !draw_label(s, r, e, item, buf_as_slice(&text), filled);
	}
	buf_done(&text);
	return hidden;
}

/* Below the top of the ring, if the labels leave room. */
static void draw_direction(struct grid *g, struct rect r, const struct ellipse *e)
{
	const char *text = utf8_or(g, "clockwise \xe2\x94\x81\xe2\x96\xb6", "clockwise ->");
	int w = columns_in(text);
	struct rect at = xy_cell((struct xy){ e->centre.x - w / 2.0, e->centre.y - e->ry + 2 });
	at.w = w;
	if (is_blank(g, r, at))
		grid_str(g, at.x, at.y, w, LOOK_BOLD, text);
}

static void draw_legend(const struct hash_ring *ring, struct grid *g, struct rect r)
{
	bool has_key = false, has_move = false;
	for (const struct ring_item *item = ring->item; item < ring->item + ring->items; item++) {
		has_key |= !item->token && !item->vacated;
		has_move |= item->former_node >= 0;
	}
	if (r.h < 2)
		return;
	grid_printf(g, r.x, r.y, r.w, LOOK_DIM, "%s virtual node%s", utf8_or(g, "\u25cf", "*"),
		has_key ? utf8_or(g, ", \u25cb key", ", o key") : "");
	if (has_move)
		grid_printf(g, r.x, r.y + 1, r.w, LOOK_DIM, "%s a key's latest move", utf8_or(g, "\u2192", ">"));
}

/* Each node's share of the ring and its keys, and then the legend. */
static void draw_list(const struct hash_ring *ring, const struct cluster_state *s, struct rect r)
{
	struct buf text = BUF_EMPTY;
	for (int node = 0; node < s->lanes->nodes && r.h > 0; node++) {
		text.n = 0;
		struct node_status status = node_status(s, node);
		if (is_serving(s, node))
			buf_printf(&text, "%s owns %.0f %%:", lane_name(s->lanes, node), 100 * share_of(ring, node));
		else
			buf_printf(&text, "%s %s %s, so %.0f %% is unavailable:", status.sign, lane_name(s->lanes, node),
				status.word, 100 * share_of(ring, node));
		for (const struct ring_item *item = ring->item; item < ring->item + ring->items; item++)
			if (item->node == node && !item->token && !item->vacated)
				buf_printf(&text, "%s %s", text.s[text.n - 1] == ':' ? "" : ",", item->name);
		buf_str(&text, text.s[text.n - 1] == ':' ? " no keys" : "");
		int lines = grid_wrapped(s->g, r, look_of(s, node), buf_as_slice(&text));
		r.y += lines;
		r.h -= lines;
	}
	buf_done(&text);
	draw_legend(ring, s->g, rect_below(r, 1));
}

bool hash_ring_draw(const struct cluster_state *s, struct rect r)
{
	struct hash_ring ring;
	if (!read_ring(&ring, s))
		return false;
	if (r.w >= RING_GOOD_W + LIST_W && r.h >= 2 * s->lanes->nodes) {
		r.w -= LIST_W + 1;
		draw_list(&ring, s, (struct rect){ r.x + r.w + 1, r.y + 1, LIST_W, r.h - 1 });
	} else if (!dash_shows_excerpt(s->d)) {
		grid_str(s->g, r.x, r.y, r.w, LOOK_DIM, utf8_or(s->g, "\u2026 shares", "~ shares"));
	}
	struct ellipse e = { { r.x + r.w / 2.0, r.y + r.h / 2.0 }, 0, r.h / 2.0 - 1.55 };
	e.rx = fmin(fmax(r.w / 2.0 - 15.1, r.w / 4.0), (r.h > 20 ? 2.4 : ASPECT) * e.ry);
	e.ry = fmin(e.ry, e.rx / 2);
	int steps = e.ry < 1 ? 0 : (int)(16 * e.rx), hidden = (int)s->board->born - s->board->columns;
	for (int i = 0; i < steps; i++) {
		double degrees = (double)FULL_TURN * i / steps;
		struct xy p = on_ellipse(&e, degrees, 0);
		int owner = owner_at(&ring, degrees);
		if (is_serving(s, owner))
			put_arc(s->g, p, look_of(s, owner));
		else
			grid_put(s->g, xy_cell(p).x, xy_cell(p).y, look_of(s, owner), s->g->ascii ? ':' : SHADED);
	}
	hidden += steps ? draw_items(&ring, s, r, &e) : ring.items;
	draw_direction(s->g, r, &e);
	if (hidden)
		overflow_count(s->g, r.x, r.y + r.h - 1, r.w, hidden, hidden > 1 ? "labels" : "label");
	return true;
}

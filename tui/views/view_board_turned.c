/* view_board_turned.c - the board of a large cluster: a column for each node, a row for each thing.
 *
 * A cell has as much of its text as fits, or a block where all of a kind say the same; at the end of a row stands
 * what most of them say, and how many do. With more nodes than columns that is all there is. */
#include "base/compare.h"
#include "base/shorten.h"
#include "base/text.h"
#include "screen/overflow.h"
#include "view_board.h"

enum { NAME_W = 12, COUNT_W = 17, CELL_MOST = 4, NAMED_CELL_LEAST = 4, HEAD_H = 3 };

struct turned {
	const struct painter *a;
	int x[NODES_MAX];  /* by node; -1: there is no room */
	int cell_w;
	int state_y;       /* the line that says who leads, is down, is asked */
	bool initials;     /* a cell shows only the first letter of its text */
	bool subscripts;   /* a cell has a subscript, which this form leaves out */
	bool same[BOARD_GROUPS]; /* all cells of the group say the same */
};

/* --- the nodes --- */

static void place_nodes(struct turned *t)
{
	const struct board_plan *p = &t->a->p;
	int room = p->r.w - NAME_W - COUNT_W - 2 * (p->parts - 1), n = p->l->nodes, x = p->r.x + NAME_W;
	t->cell_w = int_min(room / n, int_max(CELL_MOST, lanes_name_width(p->l) + 1));
	for (int i = 0; i < n; i++) {
		if (i > 0 && p->part[i] != p->part[i - 1])
			x += 2;
		t->x[p->order[i]] = t->cell_w > 0 ? x : -1;
		x += t->cell_w;
	}
}

/* A node's number stands in for a name that has no room. */
static void draw_heading(const struct turned *t, int node, int look)
{
	const struct painter *a = t->a;
	char room[SHORT_NAME_MAX + 1];
	int number = node + a->p.l->first, x = t->x[node];
	if (a->p.l->has_own_names && t->cell_w >= NAMED_CELL_LEAST) {
		grid_printf(a->g, x, a->p.r.y, -1, look, "%s", shorten_name(room, lane_name(a->p.l, node), t->cell_w - 1));
		return;
	}
	if (number >= 10)
		grid_put(a->g, x, a->p.r.y, look, '0' + number / 10 % 10);
	grid_put(a->g, x, a->p.r.y + 1, look, '0' + number % 10);
}

static void draw_nodes(const struct turned *t)
{
	const struct painter *a = t->a;
	if (t->cell_w < 1)
		overflow_count(a->g, a->p.r.x + NAME_W + 1, a->p.r.y, a->p.r.w - NAME_W - 1, a->p.l->nodes, "nodes");
	for (int i = 0; i < a->p.l->nodes && t->cell_w > 0; i++) {
		int x = t->x[i], life = a->p.m->node[i].life;
		int look = life == LIFE_DOWN ? LOOK_RED : dash_selection_look(a->d, i);
		draw_heading(t, i, look);
		int32_t state = a->p.b->row[i].leads ? either(a, 0x2605, '*') : ' ';
		if (life != LIFE_UP)
			state = grid_glyph(a->g, life == LIFE_DOWN ? GLYPH_GONE : GLYPH_PAUSED);
		grid_put(a->g, x, t->state_y, look & ~LOOK_REVERSE, state);
		grid_spot(a->g, (struct spot){ .r = { x, a->p.r.y, t->cell_w, a->p.r.h }, .kind = SPOT_NODE, .value = i });
	}
}

static void draw_cuts(const struct turned *t, int bottom)
{
	const struct board_plan *p = &t->a->p;
	for (int i = 1; i < p->l->nodes && t->cell_w > 0; i++)
		if (p->part[i] != p->part[i - 1]) {
			int x = t->x[p->order[i]] - 2;
			grid_fill(t->a->g, (struct rect){ x, p->r.y + 1, 1, bottom - p->r.y - 1 }, LOOK_RED, either(t->a, 0x2503, '|'));
			grid_put(t->a->g, x, p->r.y, LOOK_RED | LOOK_STRONG, grid_glyph(t->a->g, GLYPH_GONE));
		}
}

/* --- the things --- */

static bool all_say_the_same(const struct board *b, int group)
{
	const struct board_cell *first = NULL;
	for (int i = 0; i < b->columns; i++)
		for (int n = 0; n < b->nodes && b->column[i].group == group; n++) {
			const struct board_cell *c = board_cell(b, n, i);
			if (c->held && first && c->hash != first->hash)
				return false;
			first = c->held ? c : first;
		}
	return true;
}

static int32_t letter(const struct turned *t, const struct board_cell *c, int group)
{
	struct slice text = slice_of(c->text);
	if (c->held == HELD_FOLDED || t->same[group] || !text.n)
		return ' ';
	int32_t first = text_next(&text);
	bool fits = !text_is_harmful(first) && text_char_columns(first) == 1 && (first < 0x7f || !t->a->g->ascii);
	if (text.n && (first == '-' || (first >= '0' && first <= '9')))
		return grid_glyph(t->a->g, GLYPH_ELLIPSIS);
	return fits ? first : '?';
}

/* What most nodes say. */
static const struct board_cell *common(const struct board *b, int column, int *count)
{
	const struct board_cell *best = NULL;
	*count = 0;
	for (int n = 0; n < b->nodes; n++) {
		const struct board_cell *c = board_cell(b, n, column);
		int alike = 0;
		for (int k = n; k < b->nodes && c->held; k++)
			alike += board_cell(b, k, column)->held && board_cell(b, k, column)->hash == c->hash;
		if (alike > *count) {
			*count = alike;
			best = c;
		}
	}
	return best;
}

/* A cell of one column has room only for an initial, which the legend points out. */
static void draw_letter(struct turned *t, int x, int y, const struct board_cell *c, int group)
{
	struct grid *g = t->a->g;
	int w = t->cell_w > 2 ? t->cell_w - 1 : 1;
	int look = look_tone(c->tone) | (board_is_new(t->a, c->since_ms) ? LOOK_STRONG : 0);
	int32_t says = letter(t, c, group), rest = ' ';
	if (!c->held) {
		look = LOOK_DIM;
		says = grid_glyph(g, GLYPH_LIGHT);
	} else if (c->held != HELD_OPEN) {
		look |= LOOK_REVERSE;
	} else if (says == ' ') {
		says = rest = grid_glyph(g, GLYPH_EMPTY);
	}
	grid_fill(g, (struct rect){ x, y, w, 1 }, look, rest);
	bool has_text = c->held && letter(t, c, group) != ' ';
	if (has_text && w > 1)
		overflow_text(g, x, y, w, look, c->text);
	else
		grid_put(g, x, y, look, says);
	t->initials |= has_text && w == 1 && text_columns(slice_of(c->text)) > 1;
}

static void draw_thing(struct turned *t, int y, int column)
{
	const struct painter *a = t->a;
	const struct board *b = a->p.b;
	const struct board_column *of = &b->column[column];
	int count, end = a->p.r.x + a->p.r.w;
	grid_str(a->g, a->p.r.x + 2, y, NAME_W - 3, column == a->p.odd ? LOOK_RED | LOOK_REVERSE : LOOK_BOLD, of->name);
	for (int n = 0; n < b->nodes && t->cell_w > 0; n++)
		draw_letter(t, t->x[n], y, board_cell(b, n, column), of->group);
	char digits[PLAN_SUBSCRIPT];
	for (int n = 0; n < b->nodes; n++)
		t->subscripts |= plan_subscript(&a->p, n, column, digits) > 0;
	const struct board_cell *most = common(b, column, &count);
	int look = count == b->nodes ? LOOK_GREEN : LOOK_PLAIN;
	int at = grid_printf(a->g, end - COUNT_W + 1, y, -1, look, "%d of %d%s", count, b->nodes, most ? ":" : "");
	if (most)
		overflow_text(a->g, at + 1, y, end - at - 1, LOOK_DIM, most->text);
}

/* Those that are worth most, in their order. A group's name has a line of its own, but for the first. */
static int draw_things(struct turned *t, int y, int bottom)
{
	const struct board *b = t->a->p.b;
	bool in[BOARD_COLUMNS] = { false }, known[BOARD_GROUPS] = { false };
	int rank[BOARD_COLUMNS], group = -1, top = y, shown[BOARD_COLUMNS], n = 0;
	plan_rank(&t->a->p, rank);
	for (int i = 0, used = -1; i < b->columns; i++) {
		int of = b->column[rank[i]].group;
		used += 1 + !known[of];
		if (used > bottom - y)
			break;
		in[rank[i]] = known[of] = true;
	}
	for (int i = 0; i < b->columns; i++) {
		if (!in[i])
			continue;
		if (b->column[i].group != group) {
			group = b->column[i].group;
			grid_str(t->a->g, t->a->p.r.x + 1, y == top ? t->state_y : y++, NAME_W - 2, LOOK_DIM, b->group[group].what);
		}
		draw_thing(t, y++, i);
		shown[n++] = i;
	}
	board_draw_hidden(t->a, shown, n, NAME_W - 1);
	return y;
}

/* --- all of it --- */

/* Messages stand over the nodes for which they are. */
static void draw_message(const struct painter *a, const struct event *end, const struct event *sent)
{
	struct turned t = { .a = a };
	(void)sent;
	place_nodes(&t);
	if (t.cell_w > 1 && dash_shows(a->d, end))
		grid_put(a->g, t.x[end->dst] + 1, a->p.r.y + 1, end->kind == EVENT_DROP ? LOOK_RED : LOOK_BOLD,
			end->kind == EVENT_DROP ? grid_glyph(a->g, GLYPH_GONE) : either(a, 0x25bc, 'v'));
}

void board_draw_turned(const struct painter *a)
{
	struct turned t = { .a = a, .state_y = a->p.r.y + 2 };
	int below = (a->p.asks ? a->p.asks + 1 : 0) + (a->p.odd >= 0);
	place_nodes(&t);
	for (int g = 0; g < a->p.b->groups; g++)
		t.same[g] = all_say_the_same(a->p.b, g);
	draw_nodes(&t);
	int y = draw_things(&t, a->p.r.y + HEAD_H, a->p.r.y + a->p.r.h - below);
	draw_cuts(&t, y);
	if (t.initials)
		grid_printf(a->g, a->p.r.x + a->p.r.w - COUNT_W + 1, t.state_y, -1, LOOK_YELLOW, "%s initials only",
			a->g->ascii ? "~" : "\u2026");
	if (t.subscripts)
		grid_printf(a->g, a->p.r.x + a->p.r.w - COUNT_W + 1, t.state_y - 1, -1, LOOK_YELLOW, "%s no subscripts",
			a->g->ascii ? "~" : "\u2026");
	board_each_message(a, draw_message);
	if (a->p.odd >= 0)
		board_draw_odd(a, y++);
	board_draw_asks(a, y + 1);
}

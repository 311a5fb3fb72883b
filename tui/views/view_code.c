#include "view_code.h"

#include "base/compare.h"
#include "scenario/scenario.h"

enum { FRAME_H = 2, MARGIN_W = 2, MARK_W = 2, CONTINUATION_W = 4, CLUSTER_MIN_H = 13 };

/* Lays the lines out from row 0, and draws those that fall into the window. */
struct page {
	struct grid *grid; /* NULL: only measure */
	struct rect window;
	int top;           /* the row at the top of the window */
	int rows;          /* so far */
	int first_changed, changed_rows;
};

static void add_row(struct page *p, int x, int look, char mark, struct slice text)
{
	int y = p->rows++ - p->top;
	if (!p->grid || y < 0 || y >= p->window.h)
		return;
	grid_put(p->grid, p->window.x, p->window.y + y, look, mark);
	grid_text(p->grid, p->window.x + x, p->window.y + y, p->window.w - x, look, text);
}

static int look_of(enum code_mark mark)
{
	switch (mark) {
	case CODE_CONTEXT: return LOOK_PLAIN;
	case CODE_REMOVED: return LOOK_RED | LOOK_STRONG;
	default: return LOOK_YELLOW | LOOK_STRONG;
	}
}

/* A long line continues further to the right, without its mark. */
static void add_line(struct page *p, const struct code_line *line)
{
	bool is_changed = line->mark != CODE_CONTEXT;
	int x = MARK_W + int_min(line->indent, p->window.w / 2), look = look_of(line->mark);
	struct slice rest = slice_of(line->text);
	if (is_changed && !p->changed_rows)
		p->first_changed = p->rows;
	add_row(p, x, look, is_changed ? (char)line->mark : ' ', grid_next_line(&rest, p->window.w - x));
	for (x += CONTINUATION_W; rest.n;)
		add_row(p, x, look, ' ', grid_next_line(&rest, p->window.w - x));
	if (is_changed)
		p->changed_rows = p->rows - p->first_changed;
}

static void lay_out(struct page *p, const struct scenario *s, bool with_story)
{
	for (size_t i = 0; i < s->code.n; i++)
		add_line(p, &s->code.line[i]);
	if (!with_story || !s->story)
		return;
	add_row(p, 0, LOOK_PLAIN, ' ', SLICE(""));
	for (struct slice rest = slice_of(s->story); rest.n;)
		add_row(p, 0, LOOK_BLUE, ' ', grid_next_line(&rest, p->window.w));
}

static void draw_frame(const struct dash *d, struct grid *g, struct rect r, bool has_above, bool has_below)
{
	const char *key = d->listing == LISTING_STRIP ? " C shows all " :
		has_above || has_below ? " up/down scroll, C shows the cluster " : " C shows the cluster ";
	int bottom = r.y + r.h - 1, key_x = r.x + r.w - MARGIN_W - (int)strlen(key);
	grid_frame(g, r, LOOK_DIM, NULL);
	grid_printf(g, r.x + MARGIN_W, r.y, r.w - 2 * MARGIN_W, LOOK_BOLD, " %s ", d->listed->code.title);
	if (d->listed->rule)
		grid_printf(g, r.x + MARGIN_W, bottom, key_x - r.x - MARGIN_W, LOOK_PLAIN, " rule: %s ", d->listed->rule);
	grid_str(g, key_x, bottom, -1, LOOK_DIM, key);
	grid_spot(g, (struct spot){ .r = { key_x, bottom, (int)strlen(key), 1 }, .kind = SPOT_KEY, .value = 'C' });
	if (has_above)
		grid_put(g, r.x + r.w - 1, r.y + 1, LOOK_BOLD, grid_glyph(g, GLYPH_ABOVE));
	if (has_below)
		grid_put(g, r.x + r.w - 1, bottom - 1, LOOK_BOLD, grid_glyph(g, GLYPH_BELOW));
}

struct rect view_code(struct dash *d, struct grid *g, struct rect r)
{
	bool is_open = dash_shows_listing(d), has_strip = d->view == VIEW_CLUSTER || d->view == VIEW_FLOW;
	if (!dash_has_listing(d) || !(is_open || has_strip))
		return r;
	struct page all = { .window = { r.x + MARGIN_W, r.y + 1, r.w - 2 * MARGIN_W, r.h - FRAME_H } };
	lay_out(&all, d->listed, is_open);
	struct rect screen = grid_clip(g, r);
	int spare_h = r.h - CLUSTER_MIN_H - FRAME_H, least_h = int_max(1, int_min(all.changed_rows, r.h / 4));
	if (!is_open)
		all.window.h = int_min(all.rows, int_max(spare_h, least_h));
	all.window.y -= !is_open && spare_h < least_h; /* the cluster needs the line of the title */
	int top = all.first_changed - int_max(all.window.h - all.changed_rows + 1, 0) / 2;
	top = int_max(0, int_min(d->listing == LISTING_SCROLLED ? d->scroll : top, all.rows - all.window.h));
	if (is_open && !d->help)
		d->scroll = top;
	lay_out(&(struct page){ .grid = g, .window = all.window, .top = top }, d->listed, is_open);
	struct rect frame = { r.x, all.window.y - 1, r.w, all.window.h + FRAME_H };
	draw_frame(d, g, frame, is_open && top > 0, is_open && top + all.window.h < all.rows);
	g->clip = screen;
	return (struct rect){ r.x, frame.y + frame.h, r.w, r.y + r.h - frame.y - frame.h };
}

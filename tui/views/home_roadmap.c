/* home_roadmap.c - the home screen's progress line, and its roadmap as a table or in columns. */
#include <stdio.h>

#include "base/compare.h"
#include "course/course_text.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "screen/overflow.h"
#include "view_home.h"

enum {
	STAGE_W = 31, STAGE_NARROW_W = 14, /* the table's first column */
	MAIN_W = 44,                       /* its second */
	ELECTIVES_LEAST_W = 36,            /* its third; without it, only the selected stage shows its electives */
	ELECTIVES_COUNT_W = 76,            /* the narrowest progress line that counts the electives */
	INDENT = 2,
	COLUMNS = 3, COLUMN_GAP = 3, NAME_W = 23, BAR_W = 5
};

/* The labs of one stage. */
struct stage {
	int number, first, end;
};

/* Start with a zeroed stage. */
static bool next_stage(const struct home *h, struct stage *s)
{
	s->first = s->end;
	if (s->first >= h->n)
		return false;
	s->number = h->lab[s->first].lab->stage;
	while (s->end < h->n && h->lab[s->end].lab->stage == s->number)
		s->end++;
	return true;
}

struct tally {
	int labs, done;
};

static struct tally count_labs(const struct home *h, struct stage s, bool elective)
{
	struct tally t = { 0 };
	for (int i = s.first; i < s.end; i++) {
		t.labs += h->lab[i].elective == elective;
		t.done += h->lab[i].elective == elective && h->lab[i].done;
	}
	return t;
}

/* Any progress shows, and only the whole fills the bar. Returns the next column. */
static int draw_bar(struct grid *g, int x, int y, int w, int look, unsigned part, unsigned whole)
{
	int full = part == 0 ? 0 : part >= whole ? w : 1 + (int)(part * (unsigned)(w - 1) / whole);
	for (int i = 0; i < w; i++)
		grid_put(g, x + i, y, i < full ? look : LOOK_DIM, grid_glyph(g, i < full ? GLYPH_BAR : GLYPH_EMPTY));
	return x + w;
}

void home_draw_progress(const struct home *h, struct grid *g, struct rect r)
{
	struct stage all = { .end = h->n };
	struct tally path = count_labs(h, all, false), electives = count_labs(h, all, true);
	double points = 0, of = 0;
	char counts[96] = "";
	for (int i = 0; i < h->n; i++) {
		points += h->lab[i].earned;
		of += h->lab[i].worth;
	}
	int n = r.w < ELECTIVES_COUNT_W || course_followed() ? 0 :
		snprintf(counts, sizeof counts, "   %d of %d electives", electives.done, electives.labs);
	n += snprintf(counts + n, sizeof counts - (size_t)n, "   %s of %s points", points_text(points).s,
		points_text(of).s);
	int x = grid_printf(g, r.x, r.y, r.w, LOOK_BOLD, "%s: %d of %d labs", course_followed() ? "Course" : "Main path",
		path.done, path.labs);
	int bar = r.x + r.w - n - x - 1;
	if (bar >= BAR_W)
		x = draw_bar(g, x + 1, r.y, bar, LOOK_GREEN, (unsigned)path.done, (unsigned)path.labs);
	grid_str(g, x, r.y, r.x + r.w - x, LOOK_PLAIN, counts);
}

static int lab_look(const struct home *h, const struct home_lab *lab)
{
	if (lab->unsafe)
		return LOOK_RED;
	if (lab->done)
		return LOOK_GREEN;
	return lab->tried || lab->lab == h->next.road.lab ? LOOK_YELLOW : lab->elective ? LOOK_DIM : LOOK_PLAIN;
}

/* The cursor, the lab's state and its name, such as "▶✓ echo". Returns the next column. */
static int draw_name(const struct home *h, int i, struct grid *g, struct rect r)
{
	const struct home_lab *lab = &h->lab[i];
	enum glyph state = lab->unsafe ? GLYPH_GONE : lab->done ? GLYPH_PASS : lab->tried ? GLYPH_DOT : GLYPH_RING;
	int look = i == h->at ? LOOK_BOLD | LOOK_REVERSE : lab_look(h, lab);
	if (i == h->at) {
		grid_put(g, r.x - 1, r.y, LOOK_BOLD, grid_glyph(g, GLYPH_CURSOR));
		g->cursor_x = r.x - 1;
		g->cursor_y = r.y;
	}
	grid_put(g, r.x, r.y, look, grid_glyph(g, state));
	grid_put(g, r.x + 1, r.y, look, ' ');
	return overflow_text(g, r.x + 2, r.y, r.w - 2, look, lab->lab->id);
}

static int draw_stage_title(const struct home *h, struct stage s, struct grid *g, struct rect r)
{
	struct tally path = count_labs(h, s, false);
	int look = path.labs && path.done == path.labs ? LOOK_GREEN | LOOK_STRONG : LOOK_BOLD;
	int x = grid_printf(g, r.x, r.y, r.w, look, "%d ", s.number);
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_LAB, .value = s.first });
	return overflow_text(g, x, r.y, r.x + r.w - x, look, stage_title(s.number));
}

/* --- the table --- */

struct table {
	const struct home *home;
	struct grid *grid; /* NULL: only measure */
	struct rect window;
	int stage_w;
	bool has_electives; /* as a third column */
	int selected_y;
};

static struct table plan_table(const struct home *h, struct rect r)
{
	int room = r.w - MAIN_W - 3;
	return (struct table){ .home = h, .window = r, .has_electives = r.w >= STAGE_W + MAIN_W + ELECTIVES_LEAST_W,
		.stage_w = room >= STAGE_W ? STAGE_W : int_max(room, STAGE_NARROW_W) };
}

static bool is_visible(const struct table *t, int y)
{
	return t->grid && y >= t->window.y && y < t->window.y + t->window.h;
}

/* Writes a stage's main or elective labs like words into lines from r.y on. Returns the number of lines. */
static int flow_labs(struct table *t, struct stage s, bool elective, struct rect r)
{
	int x = 0, lines = 0;
	for (int i = s.first; i < s.end; i++) {
		const struct home_lab *lab = &t->home->lab[i];
		int w = 2 + (int)strlen(lab->lab->id);
		if (lab->elective != elective)
			continue;
		if (lines == 0 || x + w > r.w) {
			lines++;
			x = 0;
		}
		struct rect name = { r.x + x, r.y + lines - 1, int_min(w, r.w), 1 };
		if (i == t->home->at)
			t->selected_y = name.y;
		if (is_visible(t, name.y)) {
			draw_name(t->home, i, t->grid, name);
			grid_spot(t->grid, (struct spot){ .r = name, .kind = SPOT_LAB, .value = i });
		}
		x += w + 1;
	}
	return lines;
}

static int flow_unfolded(struct table *t, struct stage s, int y)
{
	static const char label[] = "electives: ";
	int x = t->window.x + INDENT, label_w = (int)sizeof label - 1;
	int lines = flow_labs(t, s, true, (struct rect){ x + label_w, y, t->window.w - INDENT - label_w - 1, 0 });
	if (lines && is_visible(t, y))
		grid_text(t->grid, x, y, label_w, LOOK_DIM, (struct slice){ label, sizeof label - 2 });
	return lines;
}

/* Counts a stage's electives, which are not shown. */
static void draw_folded(const struct table *t, struct stage s, int y)
{
	int n = count_labs(t->home, s, true).labs, x = t->window.x + t->stage_w + MAIN_W;
	int room = t->window.x + t->window.w - x;
	if (n == 0 || !is_visible(t, y) || room < 0)
		return;
	grid_put(t->grid, x, y, LOOK_DIM, grid_glyph(t->grid, GLYPH_ELLIPSIS));
	if (room >= 3)
		grid_printf(t->grid, x + 1, y, room - 1, LOOK_DIM, room < 15 ? "%d" : n == 1 ? " %d elective" :
			" %d electives", n);
}

static int flow_stage(struct table *t, struct stage s, int y)
{
	int x = t->window.x + t->stage_w, right = t->window.x + t->window.w - 1;
	if (is_visible(t, y))
		draw_stage_title(t->home, s, t->grid, (struct rect){ t->window.x, y, t->stage_w - 1, 1 });
	int lines = flow_labs(t, s, false, (struct rect){ x, y, right - x < MAIN_W ? right - x : MAIN_W - 1, 0 });
	lines = lines ? lines : 1;
	if (t->has_electives) {
		int more = flow_labs(t, s, true, (struct rect){ x + MAIN_W + 1, y, right - x - MAIN_W - 1, 0 });
		return int_max(more, lines);
	}
	if (t->home->at >= s.first && t->home->at < s.end)
		return lines + flow_unfolded(t, s, y + lines);
	draw_folded(t, s, y);
	return lines;
}

/* Returns the number of lines. */
static int flow_table(struct table *t, int top)
{
	int y = top + t->has_electives, x = t->window.x + t->stage_w;
	if (t->has_electives && is_visible(t, top)) {
		grid_put(t->grid, t->window.x, top, LOOK_DIM, grid_glyph(t->grid, GLYPH_ELLIPSIS));
		grid_str(t->grid, t->window.x + 2, top, t->stage_w - 2, LOOK_DIM, "more in a larger window");
		grid_str(t->grid, x, top, MAIN_W, LOOK_DIM, "Main path");
		grid_str(t->grid, x + MAIN_W + 1, top, ELECTIVES_LEAST_W, LOOK_DIM, "Electives");
	}
	for (struct stage s = { 0 }; next_stage(t->home, &s);)
		y += flow_stage(t, s, y);
	return y - top;
}

/* A course has a line for each assignment, and the cursor on those of the selected lab. */
static void draw_assignments(const struct home *h, const struct course *c, struct grid *g, struct rect r)
{
	int wide = 0, selected = 0;
	for (int i = (int)c->n - 1; i >= 0; i--) {
		int w = (int)strlen(c->assignments[i].name);
		wide = int_max(w, wide);
		selected = home_find(h, c->assignments[i].lab_id) == h->at ? i : selected;
	}
	int hidden = selected < r.h ? 0 : selected + 1 - r.h, right = r.x + r.w - 1;
	for (int i = hidden; i < (int)c->n && i - hidden < r.h; i++) {
		const struct assignment *a = &c->assignments[i];
		const struct standing *s = &h->standing[i];
		int y = r.y + i - hidden, lab = home_find(h, a->lab_id);
		int look = s->unsafe ? LOOK_RED : s->passed == s->tests ? LOOK_GREEN : s->passed ? LOOK_YELLOW : LOOK_PLAIN;
		enum glyph state = s->unsafe ? GLYPH_GONE : s->passed == s->tests ? GLYPH_PASS :
			s->passed ? GLYPH_DOT : GLYPH_RING;
		char line[400];
		snprintf(line, sizeof line, "%6s/%-5s %s%s%s%s%s", points_text(s->earned).s, points_text(a->points).s,
			a->due.at_s ? "due " : "", a->due.text, a->due.at_s ? "  " : "", a->challenge ? "[challenge] " : "",
			assignment_title(a));
		if (i == selected) {
			grid_put(g, r.x, y, LOOK_BOLD, grid_glyph(g, GLYPH_CURSOR));
			g->cursor_x = r.x;
			g->cursor_y = y;
		}
		grid_put(g, r.x + 1, y, look, grid_glyph(g, state));
		overflow_text(g, r.x + 3, y, right - r.x - 3, lab == h->at ? LOOK_BOLD | LOOK_REVERSE : look, a->name);
		if (r.x + 4 + wide < right)
			overflow_text(g, r.x + 4 + wide, y, right - r.x - 4 - wide, LOOK_PLAIN, line);
		grid_spot(g, (struct spot){ .r = { r.x, y, r.w, 1 }, .kind = SPOT_LAB, .value = lab });
	}
	overflow_scroll(g, (struct rect){ r.x, r.y, r.w + 1, r.h }, hidden > 0, (int)c->n - hidden > r.h);
}

int home_table_height(const struct home *h, int w)
{
	if (course_followed())
		return (int)course_followed()->n;
	struct table t = plan_table(h, (struct rect){ .w = w });
	int lines = flow_table(&t, 0), most = 0;
	for (struct stage s = { 0 }; !t.has_electives && next_stage(h, &s);) {
		int unfolded = flow_unfolded(&t, s, 0);
		lines -= h->at >= s.first && h->at < s.end ? unfolded : 0;
		most = int_max(unfolded, most);
	}
	return lines + most;
}

void home_draw_table(const struct home *h, struct grid *g, struct rect r)
{
	struct table t = plan_table(h, r);
	if (r.h <= 0)
		return;
	if (course_followed()) {
		draw_assignments(h, course_followed(), g, r);
		return;
	}
	int lines = flow_table(&t, 0), hidden = t.selected_y < r.h ? 0 : t.selected_y + 1 - r.h;
	t.grid = g;
	flow_table(&t, r.y - hidden);
	overflow_scroll(g, (struct rect){ r.x, r.y, r.w + 1, r.h }, hidden > 0, lines - hidden > r.h);
}

/* --- the columns --- */

/* The main path is a line through its labs. An elective is beside that line. */
static void draw_lab_line(const struct home *h, int i, struct grid *g, struct rect r)
{
	const struct home_lab *lab = &h->lab[i];
	int indent = 1 + (lab->elective ? INDENT : 0), look = lab_look(h, lab);
	if (lab->elective)
		grid_put(g, r.x + 1, r.y, LOOK_DIM, grid_glyph(g, GLYPH_UP));
	draw_name(h, i, g, (struct rect){ r.x + indent, r.y, NAME_W - indent, 1 });
	int x = draw_bar(g, r.x + NAME_W + 1, r.y, BAR_W, look, lab->points, lab->of) + 1;
	overflow_text(g, x, r.y, r.x + r.w - x, lab->elective ? LOOK_DIM : LOOK_PLAIN, lab->lab->title);
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_LAB, .value = i });
}

/* Returns the height. Without a grid, it only measures. */
static int flow_columns(const struct home *h, struct grid *g, struct rect r)
{
	int stages = 0, height = 0, w = (r.w - (COLUMNS - 1) * COLUMN_GAP) / COLUMNS;
	for (struct stage s = { 0 }; next_stage(h, &s);)
		stages++;
	int per_column = (stages + COLUMNS - 1) / COLUMNS, y = 0, k = 0;
	for (struct stage s = { 0 }; per_column && next_stage(h, &s); k++) {
		int x = r.x + k / per_column * (w + COLUMN_GAP);
		y = k % per_column ? y + 1 : 0;
		if (g)
			draw_stage_title(h, s, g, (struct rect){ x, r.y + y, w, 1 });
		y++;
		for (int i = s.first; i < s.end; i++, y++)
			if (g)
				draw_lab_line(h, i, g, (struct rect){ x, r.y + y, w, 1 });
		height = int_max(y, height);
	}
	return height;
}

int home_columns_height(const struct home *h)
{
	return course_followed() ? home_table_height(h, 0) : flow_columns(h, NULL, (struct rect){ 0 }) + 1;
}

/* The marks that occur in `map`. */
static void draw_legend(struct grid *g, struct rect map, struct rect r)
{
	static const struct { enum glyph glyph; const char *meaning; } legend[] = {
		{ GLYPH_PASS, "done" }, { GLYPH_DOT, "begun" }, { GLYPH_RING, "not begun" },
		{ GLYPH_GONE, "violates safety" }, { GLYPH_UP, "Electives are indented" },
	};
	int x = r.x;
	for (size_t i = 0; i < ARRAY_LEN(legend); i++) {
		if (!grid_has(g, map, grid_glyph(g, legend[i].glyph)))
			continue;
		grid_put(g, x, r.y, LOOK_DIM, grid_glyph(g, legend[i].glyph));
		x = grid_str(g, x + 2, r.y, r.x + r.w - x - 2, LOOK_DIM, legend[i].meaning) + 2;
	}
}

void home_draw_columns(const struct home *h, struct grid *g, struct rect r)
{
	enum { LEGEND_W = 73 };
	if (course_followed()) {
		home_draw_table(h, g, r);
		return;
	}
	flow_columns(h, g, r);
	draw_legend(g, (struct rect){ r.x, r.y, r.w, r.h - 1 },
		(struct rect){ r.x + r.w - LEGEND_W, r.y + r.h - 1, LEGEND_W, 1 });
}

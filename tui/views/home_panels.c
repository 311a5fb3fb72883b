/* home_panels.c - the home screen's panels: the next step, the latest failure and the selected lab. */
#include <stdio.h>

#include "base/compare.h"
#include "course/course_text.h"
#include "screen/overflow.h"
#include "view_home.h"

enum { FIELDS_MAX = 6 + NEXT_COMMANDS_MAX, FIELD_MOST_H = 7, LABEL_W = 10, TEST_ID_W = 20, TEST_LEAST_W = 36 };

/* When lines are short, the fields get them in this order. */
enum rank { RANK_FIRST, RANK_SECOND, RANK_THIRD, RANK_LAST };

struct field {
	const char *label, *text, *comment; /* the label and the comment may be NULL */
	int look;
	enum rank rank;
};

struct panel {
	struct arena arena; /* of the texts */
	const char *heading, *aside;
	int look, key; /* a click on the aside presses the key */
	struct field field[FIELDS_MAX];
	int fields;
};

static void add_field(struct panel *p, struct field f)
{
	assert(p->fields < FIELDS_MAX);
	if (*f.text)
		p->field[p->fields++] = f;
}

static void add_text(struct panel *p, enum rank rank, int look, const char *text)
{
	add_field(p, (struct field){ .text = text, .look = look, .rank = rank });
}

/* --- what the panels say --- */

static void describe_test(struct panel *p, const struct home *h)
{
	const struct road *r = &h->next.road;
	int lab = home_find(h, r->lab->id);
	p->heading = arena_printf(&p->arena, "Next: %s/%s", r->lab->id, r->test->id);
	if (r->before && !r->begun)
		p->aside = arena_printf(&p->arena, "%s is done", r->before->id);
	add_text(p, RANK_FIRST, LOOK_BOLD, r->test->title);
	if (r->assignment && r->assignment->due.at_s)
		add_text(p, RANK_THIRD, LOOK_PLAIN, arena_printf(&p->arena, "%s is due %s.", r->assignment->name,
			r->assignment->due.text));
	if (r->part)
		add_text(p, RANK_LAST, LOOK_PLAIN, arena_printf(&p->arena, "Part \"%s\": %s.", r->part->id, r->part->title));
	if (r->tried && *r->rule && (r->lab != h->failure.lab || r->test != h->failure.test))
		add_text(p, RANK_THIRD, LOOK_RED, arena_printf(&p->arena, "It failed: %s.", r->rule));
	if (lab >= 0 && *h->lab[lab].unmet)
		add_text(p, RANK_LAST, LOOK_YELLOW,
			arena_printf(&p->arena, "Prerequisites not done yet: %s.", h->lab[lab].unmet));
}

static void describe_next(struct panel *p, const struct home *h)
{
	const struct home_next *next = &h->next;
	if (*next->error) {
		p->heading = "Next: fix the workspace";
		add_text(p, RANK_FIRST, LOOK_RED, next->error);
	} else if (!next->in_workspace) {
		p->heading = "Next: create a workspace";
		add_text(p, RANK_THIRD, LOOK_PLAIN, "A workspace is the folder that holds your code.");
	} else if (next->road.lab) {
		describe_test(p, h);
	} else {
		p->heading = "All done";
		add_text(p, RANK_FIRST, LOOK_GREEN, "You have completed every lab in this workspace.");
	}
	for (const struct next_command *c = next->commands.at; c < next->commands.at + next->commands.n; c++) {
		bool essential = !next->in_workspace || strncmp(c->line, "dlab test ", 10) == 0;
		add_field(p, (struct field){ .text = c->line, .comment = c->why, .look = LOOK_BLUE,
			.rank = essential ? RANK_SECOND : RANK_THIRD });
	}
}

static void describe_failure(struct panel *p, const struct latest_failure *f)
{
	if (!f->lab) {
		p->heading = "Latest failure";
		add_text(p, RANK_FIRST, LOOK_DIM, "None. A test that fails is explained here.");
		return;
	}
	p->heading = arena_printf(&p->arena, "Latest failure: %s/%s", f->lab->id, f->test->id);
	p->look = f->undecided ? LOOK_YELLOW : LOOK_RED;
	p->aside = *f->run ? "o opens its run" : NULL;
	p->key = 'o';
	add_field(p, (struct field){ .label = "test", .rank = RANK_LAST,
		.text = arena_printf(&p->arena, "%s (seed %s)", f->test->title, f->seed) });
	add_field(p, (struct field){ .label = f->undecided ? "undecided" : "rule", .text = f->rule, .look = LOOK_BOLD });
	add_field(p, (struct field){ .label = "expected", .text = f->expected, .rank = RANK_THIRD });
	add_field(p, (struct field){ .label = "seen", .text = f->seen, .rank = RANK_SECOND });
	add_field(p, (struct field){ .label = "next", .text = f->hint, .rank = RANK_LAST });
	if (!*f->run)
		add_text(p, RANK_SECOND, LOOK_DIM, "Its run file is gone. Run the test again to see what happens.");
}

static void describe_selected(struct panel *p, const struct home *h)
{
	const struct home_lab *lab = &h->lab[h->at];
	p->heading = arena_printf(&p->arena, "%s: %s", lab->lab->id, lab->lab->title);
	p->aside = arena_printf(&p->arena, "%s of %s%s", points_text(lab->earned).s, points_text(lab->worth).s,
		lab->unsafe ? ", unsafe" : "");
	add_text(p, RANK_FIRST, LOOK_DIM, arena_printf(&p->arena, "%s%s%s%s", lab->elective ? "An elective. " : "",
		*lab->unmet ? "Prerequisites not done yet: " : "", lab->unmet, *lab->unmet ? "." : ""));
}

/* The caller frees the arena. */
static void describe(struct panel *p, const struct home *h, enum home_panel which)
{
	*p = (struct panel){ .look = LOOK_BOLD };
	arena_init(&p->arena);
	switch (which) {
	case HOME_NEXT: describe_next(p, h); break;
	case HOME_FAILURE: describe_failure(p, &h->failure); break;
	case HOME_SELECTED: describe_selected(p, h); break;
	}
}

/* --- drawing --- */

static void draw_heading(const struct panel *p, struct grid *g, struct rect r)
{
	int aside = p->aside ? (int)strlen(p->aside) + 1 : 0, right = r.x + r.w - aside;
	int x = overflow_text(g, r.x, r.y, r.w - aside, p->look | LOOK_STRONG, p->heading) + 1;
	grid_fill(g, (struct rect){ x, r.y, right - x, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	if (aside)
		grid_str(g, right + 1, r.y, aside - 1, p->key ? LOOK_BOLD : LOOK_PLAIN, p->aside);
	if (aside && p->key)
		grid_spot(g, (struct spot){ .r = { right + 1, r.y, aside - 1, 1 }, .kind = SPOT_KEY, .value = p->key });
}

static int field_height(const struct field *f, int w)
{
	int lines = grid_count_lines(slice_of(f->text), w - (f->label ? LABEL_W : 0));
	return int_min(lines, FIELD_MOST_H);
}

/* Gives each field its number of lines. False if a field gets none. */
static bool share_lines(const struct panel *p, struct rect r, int lines[FIELDS_MAX])
{
	static const struct { enum rank rank; int most; } turns[] = {
		{ RANK_FIRST, 1 }, { RANK_SECOND, 1 }, { RANK_THIRD, 1 }, { RANK_FIRST, 3 }, { RANK_SECOND, 3 },
		{ RANK_THIRD, 3 }, { RANK_LAST, 3 }, { RANK_FIRST, FIELD_MOST_H }, { RANK_SECOND, FIELD_MOST_H },
		{ RANK_THIRD, FIELD_MOST_H }, { RANK_LAST, FIELD_MOST_H },
	};
	int shown = 0;
	for (size_t t = 0; t < ARRAY_LEN(turns); t++)
		for (int i = 0; i < p->fields; i++) {
			int wanted = p->field[i].rank == turns[t].rank ? field_height(&p->field[i], r.w) : 0;
			for (; lines[i] < wanted && lines[i] < turns[t].most && r.h > 0; r.h--)
				shown += lines[i]++ == 0;
		}
	return shown == p->fields;
}

/* As grid_wrapped, but the last line is filled even if that splits a long word, such as a message in JSON. */
static void draw_text(struct grid *g, struct rect r, int look, struct slice text)
{
	for (; r.h > 1 && text.n; r.h--, r.y++)
		grid_text(g, r.x, r.y, r.w, look, grid_next_line(&text, r.w));
	if (text.n && memchr(text.s, '\n', text.n))
		grid_wrapped(g, r, look, text);
	else
		grid_text(g, r.x, r.y, r.w, look, text);
}

/* The comments begin in one column, after the longest command that has room for its own. */
static int comment_column(const struct panel *p, int w)
{
	int column = 0;
	for (const struct field *f = p->field; f < p->field + p->fields; f++) {
		int after = (int)strlen(f->text) + 2;
		if (f->comment && after > column && after + 2 + (int)strlen(f->comment) <= w)
			column = after;
	}
	return column;
}

/* Returns the line after the last. The column to the right of `r` marks omitted fields. */
static int draw_fields(const struct panel *p, struct grid *g, struct rect r)
{
	int lines[FIELDS_MAX] = { 0 }, y = r.y, comments = comment_column(p, r.w);
	bool complete = share_lines(p, r, lines);
	for (int i = 0; i < p->fields; y += lines[i++]) {
		const struct field *f = &p->field[i];
		int indent = f->label ? LABEL_W : 0;
		if (!lines[i])
			continue;
		if (f->label)
			grid_str(g, r.x, y, LABEL_W, LOOK_DIM, f->label);
		draw_text(g, (struct rect){ r.x + indent, y, r.w - indent, lines[i] }, f->look, slice_of(f->text));
		if (f->comment && (int)strlen(f->text) < comments)
			grid_printf(g, r.x + comments, y, r.w - comments, LOOK_DIM, "# %s", f->comment);
	}
	if (!complete && r.h > 0)
		grid_put(g, r.x + r.w, y - 1, LOOK_YELLOW, grid_glyph(g, GLYPH_ELLIPSIS));
	return y;
}

void home_draw_test_mark(struct grid *g, int x, int y, const struct home_test *t, bool here)
{
	if (t->passed || *t->verdict)
		grid_put(g, x, y, t->passed ? LOOK_GREEN : LOOK_RED, grid_glyph(g, t->passed ? GLYPH_PASS : GLYPH_GONE));
	else
		grid_put(g, x, y, here ? LOOK_BOLD : LOOK_DIM,
			here ? grid_glyph(g, GLYPH_CURSOR) : '-');
}

/* Each test has a line, with its title or the rule that it broke. */
static void list_tests(const struct home *h, struct grid *g, struct rect r, int columns)
{
	int rows = (h->tests + columns - 1) / columns, w = (r.w + 1) / columns, id_w = 0;
	for (int i = 0; i < h->tests; i++)
		if ((int)strlen(h->test[i].test->id) > id_w)
			id_w = (int)strlen(h->test[i].test->id);
	id_w = int_min(id_w, TEST_ID_W);
	for (int i = 0; i < h->tests; i++) {
		const struct home_test *t = &h->test[i];
		int x = r.x + i / rows * w, y = r.y + i % rows;
		home_draw_test_mark(g, x, y, t, false);
		overflow_text(g, x + 2, y, id_w, LOOK_PLAIN, t->test->id);
		overflow_text(g, x + id_w + 3, y, w - id_w - 4, LOOK_DIM, !t->passed && *t->rule ? t->rule : t->test->title);
	}
}

/* Only the names, like words in lines. */
static void flow_tests(const struct home *h, struct grid *g, struct rect r)
{
	enum { COUNT_W = 16 };
	int x = 0, y = 0;
	for (int i = 0; i < h->tests; i++) {
		int w = 2 + (int)strlen(h->test[i].test->id);
		if (x + w > r.w && y + 1 < r.h) {
			x = 0;
			y++;
		}
		if (y + 1 == r.h && x + w > r.w - (i + 1 < h->tests ? COUNT_W + 2 : 0)) {
			overflow_count(g, r.x + x, r.y + y, r.w - x, h->tests - i, "tests");
			return;
		}
		home_draw_test_mark(g, r.x + x, r.y + y, &h->test[i], false);
		overflow_text(g, r.x + x + 2, r.y + y, r.w - x - 2, LOOK_PLAIN, h->test[i].test->id);
		x += w + 2;
	}
}

static void draw_tests(const struct home *h, struct grid *g, struct rect r)
{
	if (h->tests == 0)
		return;
	if (r.h <= 0) {
		grid_put(g, r.x + r.w, r.y - 1, LOOK_YELLOW, grid_glyph(g, GLYPH_ELLIPSIS));
		return;
	}
	int columns = (h->tests + r.h - 1) / r.h;
	if (r.w / columns >= TEST_LEAST_W)
		list_tests(h, g, r, columns);
	else
		flow_tests(h, g, r);
	if (r.h >= h->tests + 2)
		grid_str(g, r.x, r.y + h->tests + 1, r.w, LOOK_DIM,
			"Enter opens the lesson, t runs the tests, x plays a demo.");
}

int home_panel_height(const struct home *h, enum home_panel which, int w)
{
	struct panel p;
	int lines = 1;
	describe(&p, h, which);
	for (int i = 0; i < p.fields; i++)
		lines += field_height(&p.field[i], w);
	arena_done(&p.arena);
	return lines;
}

void home_draw_panel(const struct home *h, enum home_panel which, struct grid *g, struct rect r)
{
	struct panel p;
	if (r.h <= 0)
		return;
	describe(&p, h, which);
	draw_heading(&p, g, r);
	int y = draw_fields(&p, g, rect_below(r, 1));
	if (which == HOME_SELECTED)
		draw_tests(h, g, (struct rect){ r.x, y, r.w, r.y + r.h - y });
	arena_done(&p.arena);
}

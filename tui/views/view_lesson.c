/* view_lesson.c - the lesson screen: one page at a time, and in a wide terminal the lab's outline on its left. */
#include <stdlib.h>

#include "base/compare.h"
#include "course/course_text.h"
#include "input/guide_keys.h"
#include "learner/study/study.h"
#include "model/lesson.h"
#include "screen/key.h"
#include "screen/overflow.h"
#include "trace/lab_picture.h"

enum { OUTLINE_W = 32, PAGE_LEAST_W = 80, PAGE_MOST_W = 100, TEXT_MARGINS = 4 };
enum { PICTURE_LEAST_H = 8, PICTURE_MOST_H = 16 };

static int page_x(const struct grid *g)
{
	return g->w >= OUTLINE_W + PAGE_LEAST_W ? OUTLINE_W : 0;
}

static int draw_sign(struct grid *g, int x, int y, enum study_result result)
{
	static const struct { enum glyph glyph; int look; } signs[] = {
		[RESULT_NONE] = { GLYPH_RING, LOOK_DIM }, [RESULT_PASSED] = { GLYPH_PASS, LOOK_GREEN },
		[RESULT_FAILED] = { GLYPH_GONE, LOOK_RED },
	};
	grid_put(g, x, y, signs[result].look, grid_glyph(g, signs[result].glyph));
	return x + 1;
}

/* --- the header --- */

static int draw_tab(const struct lesson *l, struct grid *g, int x, enum lesson_page tab, const char *name)
{
	int end = grid_printf(g, x, 1, -1, l->tab == tab ? LOOK_BOLD | LOOK_REVERSE : LOOK_PLAIN, " %s ", name);
	int ahead = ((int)tab - (int)l->tab + LESSON_TABS) % LESSON_TABS;
	if (ahead)
		grid_spot(g, (struct spot){ .r = { x, 1, end - x, 1 }, .kind = SPOT_KEY,
			.value = ahead == 1 ? KEYS_TAB : KEYS_BACK_TAB });
	return end + 1;
}

static int draw_tabs(const struct lesson *l, struct grid *g)
{
	char *step = xasprintf("Step %d of %d", l->step + 1, l->steps.n);
	int x = draw_tab(l, g, page_x(g) + 1, PAGE_PART, "Lesson");
	if (l->steps.n)
		x = draw_tab(l, g, x, PAGE_STEP, step);
	free(step);
	return draw_tab(l, g, x, PAGE_RESULT, "Result");
}

/* A sign for each of the part's tests, so that every page shows the results as they arrive. */
static void draw_test_signs(const struct dash *d, struct grid *g, int left)
{
	const struct study *s = &d->lesson->study;
	struct style style = lesson_style(d, g->w);
	struct buf signs = BUF_EMPTY;
	int tests = 0, passed = 0;
	for (const struct study_test *t = s->tests; t < s->tests + s->tests_n; t++) {
		const char *colour, *sign = study_sign_of(s, t, &style, &colour);
		if (!study_is_current(s, t))
			continue;
		buf_printf(&signs, "%s%s%s", colour, sign, style.off);
		tests++;
		passed += t->result == RESULT_PASSED;
	}
	char *count = xasprintf("%d of %d %s", passed, tests, tests == 1 ? "test" : "tests");
	int x = g->w - 1 - (int)strlen(count);
	grid_str(g, x, 1, -1, LOOK_DIM, count);
	if (x - 1 - tests >= left)
		grid_styled(g, x - 1 - tests, 1, tests + 1, LOOK_PLAIN, buf_as_slice(&signs));
	free(count);
	buf_done(&signs);
}

void view_lesson_header(const struct dash *d, struct grid *g)
{
	const struct study *s = &d->lesson->study;
	int lab = home_find(&d->home, s->lab->id);
	char *title = study_title(s), *points = lab < 0 ? xstrdup("") :
		xasprintf("%s of %s points", points_text(d->home.lab[lab].earned).s, points_text(d->home.lab[lab].worth).s);
	int right = g->w - 1 - (int)strlen(points);
	grid_fill(g, (struct rect){ 0, 0, g->w, 1 }, LOOK_REVERSE, ' ');
	grid_str(g, 1, 0, right - 2, LOOK_BOLD | LOOK_REVERSE, title);
	grid_str(g, right, 0, -1, LOOK_REVERSE, points);
	draw_test_signs(d, g, draw_tabs(d->lesson, g));
	free(points);
	free(title);
}

/* --- the outline --- */

static enum study_result result_of_part(const struct study *s, int part)
{
	for (size_t i = 0; i < s->tests_n; i++)
		if (s->tests[i].part == part && s->tests[i].result != RESULT_PASSED)
			return RESULT_NONE;
	return RESULT_PASSED;
}

/* A later test can still find a mistake in a step, so it gets its tick only when the part passes. */
static int draw_step_sign(const struct lesson *l, struct grid *g, int x, int y, int step)
{
	enum study_result part = result_of_part(&l->study, l->study.part);
	if (part == RESULT_PASSED || !lesson_step_is_done(l, step))
		return draw_sign(g, x, y, part);
	grid_put(g, x, y, LOOK_PLAIN, grid_glyph(g, GLYPH_DOT));
	return x + 1;
}

/* Consecutive closed steps share a row. Returns the next row. */
static int draw_steps(const struct lesson *l, struct grid *g, struct rect r, int y)
{
	for (int i = 0; i < l->steps.n; i++, y++) {
		struct slice title = l->steps.step[i].title.n ? l->steps.step[i].title : slice_of("Build it");
		title = lesson_step_is_open(l, i) ? title : slice_of("(closed)");
		struct buf name = BUF_EMPTY;
		int first = i;
		while (!lesson_step_is_open(l, first) && i + 1 < l->steps.n && !lesson_step_is_open(l, i + 1))
			i++;
		if (first < i)
			buf_printf(&name, "%d-", first + 1);
		buf_printf(&name, "%d. ", i + 1);
		for (size_t k = 0; k < title.n; k++)
			buf_add(&name, title.s + k, title.s[k] != '`');
		int x = draw_step_sign(l, g, r.x + 2, y, i) + 1;
		bool is_current = first <= l->step && l->step <= i && l->due >= 0;
		if (is_current)
			grid_put(g, r.x, y, LOOK_BOLD, grid_glyph(g, GLYPH_CURSOR));
		overflow_text(g, x, y, r.x + r.w - x, is_current ? LOOK_BOLD : LOOK_PLAIN, buf_cstr(&name));
		buf_done(&name);
	}
	return y;
}

static void draw_outline(const struct lesson *l, struct grid *g, struct rect r)
{
	const struct study *s = &l->study;
	int gap = r.h >= 2 * s->parts_n + l->steps.n, y = r.y;
	for (int i = 0; i < s->parts_n; i++) {
		int x = draw_sign(g, r.x, y, result_of_part(s, i)) + 1, look = i == s->part ? LOOK_BOLD : LOOK_DIM;
		int number = s->parts[i] ? study_part_number(s->lab, s->parts[i]) : 0;
		if (number)
			grid_printf(g, x, y++, r.x + r.w - x, look, "Part %d: %s", number, s->parts[i]->id);
		else if (s->parts[i])
			grid_str(g, x, y++, r.x + r.w - x, look, "Final test");
		else
			grid_str(g, x, y++, r.x + r.w - x, look, s->parts_n > 1 ? "Remaining tests" : "Tests");
		y = (i == s->part ? draw_steps(l, g, r, y) : y) + gap;
	}
	overflow_scroll(g, (struct rect){ r.x, r.y, r.w + 1, r.h }, false, y - gap > r.y + r.h);
}

/* --- the page --- */

/* A picture that shows how the nodes work, rather than the test's data; CLUSTER_FIRST if the run has none. */
static enum cluster_picture explaining_picture(struct dash *d)
{
	const struct experiment *x = &d->lesson->experiment;
	const struct lab_picture *lab = chart_index_picture(&d->survey.charts, d->source);
	bool is_explained = !x->text && (lab->before_board || lab->shows & TIMELINE_FIRST);
	bool nodes_draw = d->survey.boards.end.shown || d->survey.boards.end.drawing.used;
	return nodes_draw || is_explained ? cluster_pictures(d).picture[0] : x->passed;
}

/* Whether the marks for an empty cell far outnumber the entries. It reads the screen, because each kind of picture
 * chooses which part of its data to show. Headings are bold or dim, and below the last mark, only boxes are entries. */
static bool is_nearly_empty(const struct grid *g, struct rect r)
{
	enum { BLANKS_PER_ENTRY = 5 };
	int blanks = 0, boxes = 0, words = 0, words_among_blanks = 0;
	for (int y = r.y; y < r.y + r.h; y++) {
		int blanks_above = blanks;
		for (int x = r.x + 1; x < r.x + r.w; x++) {
			const struct cell *c = &g->cells[y * g->w + x];
			if (c->c == ' ' || c[-1].c != ' ')
				continue;
			blanks += c->look == LOOK_DIM && (c->c == grid_glyph(g, GLYPH_LIGHT) || c->c == '?');
			if (c->c == grid_glyph(g, GLYPH_UP) || c->look & LOOK_REVERSE)
				boxes++;
			else
				words += c->look != LOOK_DIM && c->look != LOOK_BOLD;
		}
		words_among_blanks = blanks > blanks_above ? words : words_among_blanks;
	}
	return boxes + words == 0 || blanks > BLANKS_PER_ENTRY * (boxes + words_among_blanks);
}

static void draw_passed_picture(struct dash *d, struct grid *g, struct rect r)
{
	size_t spots = g->spots_n;
	grid_printf(g, r.x + 1, r.y, r.w - 2, LOOK_DIM, "Your nodes at the end of the test \"%s\" (o opens the run):",
		source_meta(d->source, STORE_TEST));
	d->on_page = true;
	view_cluster(d, g, rect_below(r, 1));
	d->on_page = false;
	g->spots_n = spots;
	if (is_nearly_empty(g, r))
		grid_fill(g, r, LOOK_PLAIN, ' ');
}

/* The end of a run that has passed, in the rows that the text leaves. */
static void draw_own_run(struct dash *d, struct grid *g, struct rect r, int text_rows)
{
	r = (struct rect){ r.x + 1, r.y + text_rows + 1, r.w - 1, int_min(r.h - text_rows - 1, PICTURE_MOST_H) };
	if (r.h < PICTURE_LEAST_H || !d->source || d->survey.seen < source_count(d->source))
		return;
	int chosen = d->picture;
	d->picture = (int)explaining_picture(d);
	if (d->picture == (int)cluster_picture_shown(d))
		draw_passed_picture(d, g, r);
	d->picture = chosen;
}

/* At a new width, the reader stays at about the same place. */
static void wrap_text(struct dash *d, int width)
{
	int before = d->lesson->lines[d->lesson->page];
	lesson_wrap(d, width);
	d->scroll = before ? (int)((int64_t)d->scroll * lesson_count_lines(&d->guide) / before) : d->scroll;
}

void view_lesson(struct dash *d, struct grid *g, struct rect r)
{
	struct lesson *l = d->lesson;
	if (d->help)
		return;
	if (l->covered)
		d->scroll = l->scroll[l->page];
	l->covered = false;
	r.y++; /* a blank line below the header */
	r.h--;
	int x = page_x(g);
	if (x) {
		draw_outline(l, g, (struct rect){ r.x + 1, r.y, x - 3, r.h });
		grid_fill(g, (struct rect){ r.x + x - 1, r.y, 1, r.h }, LOOK_DIM, grid_glyph(g, GLYPH_UP));
	}
	struct rect page = { r.x + x, r.y, int_min(r.w - x, PAGE_MOST_W), r.h };
	l->height = page.h;
	if (d->guide_w != page.w - TEXT_MARGINS)
		wrap_text(d, page.w - TEXT_MARGINS);
	lesson_follow_tests(d);
	if (lesson_count_lines(&d->guide) == page.h + 1) { /* that line is all it takes to show the page whole */
		page.y--;
		l->height = ++page.h;
	}
	if (*l->go_to)
		guide_go_to(d, l->go_to);
	*l->go_to = '\0';
	view_guide(d, g, page);
	l->scroll[l->page] = d->scroll;
	l->lines[l->page] = lesson_count_lines(&d->guide);
	if (l->page == PAGE_RESULT && l->study.state == STUDY_PASSED)
		draw_own_run(d, g, (struct rect){ page.x, page.y, r.w - x, page.h }, l->lines[l->page]);
}

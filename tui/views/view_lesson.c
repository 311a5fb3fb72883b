/* view_lesson.c - the lesson screen: the part's text, the next step below it, and the results beside or below both. */
#include <stdlib.h>

#include "compare.h"
#include "course_text.h"
#include "guide_find.h"
#include "key.h"
#include "lesson.h"
#include "markdown.h"
#include "overflow.h"
#include "study_text.h"

#define STEP_KEY "Press w to go there"
#define RULE_KEY "Press r to read rule %d"

enum { TEXT_W = 80, TEXT_MOST_W = 100, PANEL_LEAST_W = 36, TEXT_MARGINS = 4, TEXT_LEAST_H = 2, STEPS_LEAST_H = 4 };

/* --- the header --- */

static enum study_result result_of_part(const struct study *s, int part)
{
	enum study_result result = RESULT_PASSED;
	for (size_t i = 0; i < s->tests_n && result != RESULT_FAILED; i++)
		if (s->tests[i].part == part && s->tests[i].result != RESULT_PASSED)
			result = s->tests[i].result;
	return result;
}

static const char *part_name(const struct study *s, int part)
{
	return s->parts[part] ? s->parts[part]->id : "tests";
}

static void draw_parts(const struct study *s, struct grid *g, int y)
{
	static const struct { enum glyph glyph; int look; } marks[] = {
		[RESULT_NONE] = { GLYPH_RING, LOOK_PLAIN }, [RESULT_PASSED] = { GLYPH_PASS, LOOK_GREEN },
		[RESULT_FAILED] = { GLYPH_GONE, LOOK_RED },
	};
	static const char keys[] = "[ or ] changes part";
	int x = 2;
	for (int i = 0; i < s->parts_n && x < g->w; i++) {
		enum study_result result = result_of_part(s, i);
		grid_put(g, x, y, marks[result].look, grid_glyph(g, marks[result].glyph));
		x = grid_str(g, x + 2, y, -1, i == s->part ? LOOK_BOLD | LOOK_REVERSE : LOOK_PLAIN, part_name(s, i)) + 2;
	}
	if (s->parts_n > 1 && x + (int)sizeof keys <= g->w)
		grid_str(g, g->w - (int)sizeof keys, y, -1, LOOK_DIM, keys);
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
	draw_parts(s, g, 1);
	free(points);
	free(title);
}

/* --- the results --- */

/* Before the first round: what the lab builds on, and where the learner left off. */
static void print_background(struct buf *b, const struct dash *d, const struct style *style)
{
	const struct study *s = &d->lesson->study;
	const struct latest_failure *f = &d->home.failure;
	int lab = home_find(&d->home, s->lab->id);
	if (lab >= 0 && *d->home.lab[lab].unmet)
		study_print_line(b, style, style->yellow, "Prerequisites not done yet: %s.", d->home.lab[lab].unmet);
	if (f->lab != s->lab)
		return;
	study_print_line(b, style, style->red, "Latest failure: %s/%s%s", f->lab->id, f->test->id,
		*f->run ? " (o opens its run)" : "");
	if (catalogue_part(f->test) != s->parts[s->part])
		return;
	study_print_field(b, style, "rule", f->rule);
	study_print_field(b, style, "expected", f->expected);
	study_print_field(b, style, "seen", f->seen);
}

static void print_outcome(struct buf *b, const struct dash *d, const struct style *style, const char *gap)
{
	const struct lesson *l = d->lesson;
	if (l->hint.n) {
		markdown_print(b, buf_as_slice(&l->hint), style, style->width);
		buf_char(b, '\n');
	}
	study_print_status(b, &l->study, style);
	buf_str(b, gap);
	study_print_details(b, &l->study, style, l->page == PAGE_RESULTS ? DETAIL_FULL : DETAIL_BRIEF);
	if (l->study.state == STUDY_IDLE)
		print_background(b, d, style);
}

static void print_key_hints(struct buf *b, const struct lesson *l, const struct style *style)
{
	if (l->study.state == STUDY_FAILED)
		study_print_mistake(b, &l->study, style);
	if (l->cited_rule)
		study_print_line(b, style, style->dim, RULE_KEY ".", l->cited_rule);
}

static int count_lines(const struct buf *text)
{
	int lines = 0;
	for (size_t i = 0; i < text->n; i++)
		lines += text->s[i] == '\n';
	return lines;
}

static void draw_lines(struct grid *g, struct rect r, struct buf *text)
{
	const char *at = buf_cstr(text);
	for (int y = 0; y < r.h; y++, at += strcspn(at, "\n") + 1)
		grid_styled(g, r.x, r.y + y, r.w, LOOK_PLAIN, (struct slice){ at, strcspn(at, "\n") });
}

static void draw_panel(struct grid *g, struct rect r, struct buf *text)
{
	int lines = count_lines(text), shown = lines > r.h ? r.h - 1 : lines;
	draw_lines(g, (struct rect){ r.x, r.y, r.w, shown }, text);
	if (shown == lines)
		return;
	overflow_count(g, r.x, r.y + shown, r.w, lines - shown, "lines: press Tab");
	grid_spot(g, (struct spot){ .r = { r.x, r.y + shown, r.w, 1 }, .kind = SPOT_KEY, .value = KEYS_TAB });
}

/* Each form is shorter than the one before. The list of tests and the key hints give way to the verdict. */
enum panel_form { FORM_SPACIOUS, FORM_COMPACT, FORM_NO_KEYS, FORM_OUTCOME, FORM_COUNT };

static void print_panel(struct buf *b, const struct dash *d, const struct style *style, enum panel_form form)
{
	const char *gap = form == FORM_SPACIOUS ? "\n" : "";
	if (form <= FORM_COMPACT) {
		study_print_progress(b, &d->lesson->study, style);
		buf_str(b, gap);
	}
	if (form <= FORM_NO_KEYS)
		study_print_tests(b, &d->lesson->study, style, form == FORM_SPACIOUS ? LIST_PART : LIST_NAMES);
	buf_str(b, form <= FORM_COMPACT ? "\n" : "");
	print_outcome(b, d, style, gap);
	buf_str(b, gap);
	if (form <= FORM_COMPACT)
		print_key_hints(b, d->lesson, style);
}

/* The first form from this one on that fits, or else the last. Owned by the caller. */
static struct buf fit_panel(const struct dash *d, enum panel_form form, int width, int rows)
{
	struct style style = grid_style(width, d->ascii);
	struct buf text = BUF_EMPTY;
	do {
		text.n = 0;
		print_panel(&text, d, &style, form++);
	} while (form < FORM_COUNT && count_lines(&text) > rows);
	return text;
}

static void draw_beside(const struct dash *d, struct grid *g, struct rect r)
{
	struct buf text = fit_panel(d, FORM_SPACIOUS, r.w - 2, r.h);
	grid_fill(g, (struct rect){ r.x, r.y, 1, r.h }, LOOK_DIM, grid_glyph(g, GLYPH_UP));
	draw_panel(g, (struct rect){ r.x + 2, r.y, r.w - 2, r.h }, &text);
	buf_done(&text);
}

/* Takes a pane and its border from the bottom of `r`, and returns its inside. */
static struct rect take_pane(struct grid *g, struct rect *r, int rows, const char *title, const char *key_hint)
{
	r->h -= rows + 1;
	int y = r->y + r->h, hint_x = r->x + r->w - (int)strlen(key_hint) - 3;
	grid_fill(g, (struct rect){ r->x, y, r->w, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	if (grid_printf(g, r->x + 1, y, r->w - 2, LOOK_BOLD, " %s ", title) < hint_x && *key_hint)
		grid_printf(g, hint_x, y, -1, LOOK_DIM, " %s ", key_hint);
	return (struct rect){ r->x + 1, y + 1, r->w - 2, rows };
}

/* Its border has the line to edit and the rule's key. */
static void draw_below(const struct dash *d, struct grid *g, struct rect *r, int rows)
{
	const struct lesson *l = d->lesson;
	struct buf text = fit_panel(d, FORM_NO_KEYS, r->w - 2, rows);
	int line = 0;
	char *file = study_find_mistake(&l->study, &line), *rule = xasprintf(RULE_KEY, l->cited_rule);
	char *title = file ? xasprintf("%s:%d", file, line) : xstrdup(l->study.file);
	draw_panel(g, take_pane(g, r, int_min(count_lines(&text), rows), title, l->cited_rule ? rule : ""), &text);
	free(title);
	free(rule);
	free(file);
	buf_done(&text);
}

/* --- the next step --- */

/* Prints at most `rows` lines, none of them blank. A cut is marked on a line of its own, since dots after code would
 * read as code. A step's first line is prose, so dots can mark the cut if there is only one row. */
static void print_step(struct buf *b, struct slice step, const struct style *style, int rows)
{
	struct buf text = BUF_EMPTY;
	markdown_print(&text, step, style, style->width);
	const char *at = buf_cstr(&text);
	for (int row = 1; *at && row <= rows; row++) {
		struct slice line = { at, strcspn(at, "\n") };
		at += line.n + strspn(at + line.n, "\n");
		bool is_cut = *at && row == rows;
		if (is_cut && rows > 1)
			buf_printf(b, "   %s[This step continues: press w]%s\n", style->yellow, style->off);
		else
			buf_printf(b, "%.*s%s\n", SLICE_ARG(line), is_cut ? " ..." : "");
	}
	buf_done(&text);
}

/* The learner may be at any of the steps, so the longest are cut first. */
static void print_steps(struct buf *b, struct lesson_steps steps, const struct style *style, int rows)
{
	for (int each = rows; each > 0 && (!b->n || count_lines(b) > rows); each--) {
		b->n = 0;
		struct slice rest = steps.text;
		for (int number = steps.first; number < steps.last && rest.n; number++)
			print_step(b, lesson_steps_take(&rest), style, each);
		print_step(b, rest, style, each);
	}
}

static char *title_of_steps(struct lesson_steps steps, const char *test)
{
	if (!steps.first)
		return xasprintf("Next, for \"%s\"", test);
	if (steps.first == steps.last)
		return xasprintf("Next: step %d, for \"%s\"", steps.first, test);
	const char *joint = steps.last == steps.first + 1 ? "and" : "to";
	return xasprintf("Next: steps %d %s %d, for \"%s\"", steps.first, joint, steps.last, test);
}

static void draw_steps(const struct dash *d, struct grid *g, struct rect *r, struct lesson_steps steps, int rows)
{
	struct style style = grid_style(r->w - 2 - (int)strlen(" ..."), d->ascii);
	struct buf text = BUF_EMPTY;
	char *title = title_of_steps(steps, study_open_test(&d->lesson->study)->id);
	print_steps(&text, steps, &style, rows);
	struct rect pane = take_pane(g, r, int_min(count_lines(&text), rows), title, STEP_KEY);
	draw_lines(g, pane, &text);
	grid_spot(g, (struct spot){ .r = pane, .kind = SPOT_KEY, .value = 'w' });
	free(title);
	buf_done(&text);
}

/* --- the screen --- */

/* Code that does not build or start must be fixed before any step. Where starting is one of the lesson's rules, the
 * steps still apply, unless the verdict points to an error in the code. */
static bool needs_repair(const struct lesson *l)
{
	if (l->study.state != STUDY_FAILED)
		return l->study.state == STUDY_BROKEN;
	const char *rule = json_get_string(l->study.verdict, "rule", "");
	bool has_place = json_array_size(json_get(l->study.verdict, "places")) > 0;
	bool start_failed = !strcmp(rule, "a node answers init") || !strcmp(rule, "a node accepts connections");
	return start_failed && (has_place || !l->cited_rule);
}

/* Leaves the rest of `r` for the text. */
static void draw_panes(const struct dash *d, struct grid *g, struct rect *r, bool with_results)
{
	const struct lesson *l = d->lesson;
	struct lesson_steps steps = lesson_next_steps(l);
	bool with_steps = steps.text.n && !needs_repair(l);
	enum lesson_focus focus = l->page == PAGE_PART || l->hint.n ? l->focus : FOCUS_TEXT;
	const struct { int text_least, steps_least, steps_most; } shares[] = {
		[FOCUS_RESULT] = { TEXT_LEAST_H, STEPS_LEAST_H, r->h * 2 / 5 },
		[FOCUS_NEW_PART] = { r->h / 3, r->h / 3, r->h * 2 / 5 },
		[FOCUS_TEXT] = { r->h / 2, 1, r->h / 8 },
	}, *share = &shares[focus];
	int for_steps = with_steps ? share->steps_least + 1 : 0;
	if (with_results)
		draw_below(d, g, r, int_max(r->h - share->text_least - for_steps - 1, r->h / 4));
	int rows = int_min(r->h - share->text_least - 1, share->steps_most);
	if (with_steps && rows > 0)
		draw_steps(d, g, r, steps, rows);
}

static void wrap_results(struct dash *d, int width)
{
	struct style style = grid_style(width, d->ascii);
	d->guide.n = 0;
	d->guide_w = width;
	study_print_line(&d->guide, &style, style.dim, "Tab returns to the lesson.");
	print_outcome(&d->guide, d, &style, "\n");
	print_key_hints(&d->guide, d->lesson, &style);
	buf_char(&d->guide, '\n');
	study_print_progress(&d->guide, &d->lesson->study, &style);
	study_print_tests(&d->guide, &d->lesson->study, &style, LIST_LAB);
}

/* At a new width, the reader stays at about the same place. */
static void wrap_text(struct dash *d, int width)
{
	int before = d->lesson->lines[d->lesson->page];
	lesson_wrap(d, width);
	d->scroll = before ? (int)((int64_t)d->scroll * count_lines(&d->guide) / before) : d->scroll;
}

void view_lesson(struct dash *d, struct grid *g, struct rect r)
{
	struct lesson *l = d->lesson;
	if (d->help)
		return;
	if (l->covered)
		d->scroll = l->scroll[l->page];
	l->covered = false;
	if (l->page != PAGE_RESULTS && (d->scroll != l->scroll[l->page] || *l->go_to))
		l->focus = FOCUS_TEXT;
	if (r.h > MIN_H) { /* a blank line below the header */
		r.y++;
		r.h--;
	}
	bool is_wide = r.w >= TEXT_W + PANEL_LEAST_W;
	if (l->page == PAGE_RESULTS) {
		wrap_results(d, r.w - TEXT_MARGINS);
	} else if (is_wide) {
		int left = int_min(int_max(r.w / 2, TEXT_W), TEXT_MOST_W);
		draw_beside(d, g, (struct rect){ r.x + left, r.y, r.w - left, r.h });
		r.w = left;
	}
	if (d->guide_w != r.w - TEXT_MARGINS)
		wrap_text(d, r.w - TEXT_MARGINS);
	if (l->page != PAGE_RESULTS)
		draw_panes(d, g, &r, !is_wide);
	if (*l->go_to)
		guide_go_to(d, l->go_to);
	*l->go_to = '\0';
	view_guide(d, g, r);
	l->scroll[l->page] = d->scroll;
	l->lines[l->page] = count_lines(&d->guide);
	l->height = r.h;
}

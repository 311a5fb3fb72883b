/* view_lesson.c - the lesson screen: the part's text, with its tests beside it or, in a narrow terminal, below it. */
#include <stdlib.h>

#include "course_text.h"
#include "guide_find.h"
#include "key.h"
#include "lesson.h"
#include "markdown.h"
#include "overflow.h"
#include "study_text.h"

#define RULE_KEY "Press r to read rule %d"

enum { TEXT_W = 80, TEXT_MOST_W = 100, PANEL_LEAST_W = 36, TEXT_MARGINS = 4 };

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
	if (!f->lab)
		return;
	study_print_line(b, style, style->red, "Latest failure: %s/%s%s", f->lab->id, f->test->id,
		*f->run ? " (o opens its run)" : "");
	if (f->lab != s->lab || catalogue_part(f->test) != s->parts[s->part])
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
	if (l->cited_rule && *gap) /* the narrow panel has it in its border */
		study_print_line(b, style, style->dim, RULE_KEY, l->cited_rule);
	buf_str(b, gap);
	study_print_details(b, &l->study, style, l->page == PAGE_RESULTS ? DETAIL_FULL : DETAIL_BRIEF);
	if (l->study.state == STUDY_IDLE)
		print_background(b, d, style);
}

static int count_lines(const struct buf *text)
{
	int lines = 0;
	for (size_t i = 0; i < text->n; i++)
		lines += text->s[i] == '\n';
	return lines;
}

static void draw_panel(struct grid *g, struct rect r, struct buf *text)
{
	int lines = count_lines(text), shown = lines > r.h ? r.h - 1 : lines;
	const char *at = buf_cstr(text);
	for (int y = 0; y < shown; y++, at += strcspn(at, "\n") + 1)
		grid_styled(g, r.x, r.y + y, r.w, LOOK_PLAIN, (struct slice){ at, strcspn(at, "\n") });
	if (shown == lines)
		return;
	overflow_count(g, r.x, r.y + shown, r.w, lines - shown, "lines: press Tab");
	grid_spot(g, (struct spot){ .r = { r.x, r.y + shown, r.w, 1 }, .kind = SPOT_KEY, .value = KEYS_TAB });
}

/* Both return what is left for the text. */
static struct rect draw_beside(const struct dash *d, struct grid *g, struct rect r)
{
	int left = r.w / 2 < TEXT_W ? TEXT_W : r.w / 2 > TEXT_MOST_W ? TEXT_MOST_W : r.w / 2;
	struct rect panel = { r.x + left + 2, r.y, r.w - left - 2, r.h };
	struct style style = grid_style(panel.w, d->ascii);
	struct buf text = BUF_EMPTY;
	study_print_progress(&text, &d->lesson->study, &style);
	buf_char(&text, '\n');
	study_print_tests(&text, &d->lesson->study, &style, LIST_PART);
	buf_char(&text, '\n');
	print_outcome(&text, d, &style, "\n");
	grid_fill(g, (struct rect){ r.x + left, r.y, 1, r.h }, LOOK_DIM, grid_glyph(g, GLYPH_UP));
	draw_panel(g, panel, &text);
	buf_done(&text);
	return (struct rect){ r.x, r.y, left, r.h };
}

static struct rect draw_below(const struct dash *d, struct grid *g, struct rect r)
{
	struct style style = grid_style(r.w - 2, d->ascii);
	struct buf text = BUF_EMPTY;
	if (!d->lesson->hint.n)
		study_print_tests(&text, &d->lesson->study, &style, LIST_NAMES);
	print_outcome(&text, d, &style, "");
	int most = r.h * 2 / 5, lines = count_lines(&text) < most ? count_lines(&text) : most;
	r.h -= lines + 1;
	grid_fill(g, (struct rect){ r.x, r.y + r.h, r.w, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	grid_printf(g, r.x + 1, r.y + r.h, r.w - 2, LOOK_BOLD, " %s ", d->lesson->study.file);
	if (d->lesson->cited_rule)
		grid_printf(g, r.x + r.w - (int)sizeof RULE_KEY - 3, r.y + r.h, -1, LOOK_PLAIN, " " RULE_KEY " ",
			d->lesson->cited_rule);
	draw_panel(g, (struct rect){ r.x + 1, r.y + r.h + 1, r.w - 2, lines }, &text);
	buf_done(&text);
	return r;
}

static void wrap_results(struct dash *d, int width)
{
	struct style style = grid_style(width, d->ascii);
	d->guide.n = 0;
	d->guide_w = width;
	study_print_line(&d->guide, &style, style.dim, "Tab returns to the lesson.");
	print_outcome(&d->guide, d, &style, "\n");
	buf_char(&d->guide, '\n');
	study_print_progress(&d->guide, &d->lesson->study, &style);
	study_print_tests(&d->guide, &d->lesson->study, &style, LIST_LAB);
}

/* --- the screen --- */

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
	if (r.h > MIN_H) { /* a blank line below the header */
		r.y++;
		r.h--;
	}
	if (l->page == PAGE_RESULTS)
		wrap_results(d, r.w - TEXT_MARGINS);
	else
		r = r.w >= TEXT_W + PANEL_LEAST_W ? draw_beside(d, g, r) : draw_below(d, g, r);
	if (d->guide_w != r.w - TEXT_MARGINS)
		wrap_text(d, r.w - TEXT_MARGINS);
	if (*l->go_to)
		guide_go_to(d, l->go_to);
	*l->go_to = '\0';
	view_guide(d, g, r);
	l->scroll[l->page] = d->scroll;
	l->lines[l->page] = count_lines(&d->guide);
	l->height = r.h;
}

/* view_score.c - this run's verdict and its evidence; the tests of its lab with what they are worth. */
#include <stdio.h>

#include "model/dash.h"
#include "screen/overflow.h"
#include "trace/phase_log.h"
#include "trace/rows.h"
#include "verdict/advice.h"
#include "view_findings.h"

enum { SELECTED_LINES = 3 }; /* at most, for the body of the selected evidence */

/* A field with its name before it, wrapped at spaces. Returns the next line, which may be below the window. */
static int field(struct grid *g, struct rect r, int y, const char *name, const char *text, int look)
{
	enum { NAME_W = 10 };
	if (!*text)
		return y;
	grid_str(g, r.x, y, NAME_W, LOOK_DIM, name);
	return y + grid_wrapped(g, (struct rect){ r.x + NAME_W, y, r.w - NAME_W, GRID_MAX }, look, slice_of(text));
}

/* The event's time, kind and lanes. Returns their width, even where they are clipped. */
static int draw_head(struct grid *g, struct rect r, const struct lanes *l, const struct event *e, bool chosen)
{
	struct buf head = BUF_EMPTY;
	buf_printf(&head, "%c %9.3f  %s ", chosen ? '>' : ' ', (double)e->t_ns / 1e9, event_kind_name(e->kind));
	if (e->src >= 0)
		buf_printf(&head, "%s ", lane_name(l, e->src));
	if (e->src >= 0 && e->dst >= 0 && e->dst != e->src)
		buf_printf(&head, "> %s ", lane_name(l, e->dst));
	grid_text(g, r.x, r.y, r.w, chosen ? LOOK_REVERSE : LOOK_PLAIN, buf_as_slice(&head));
	int w = (int)head.n;
	buf_done(&head);
	return w;
}

static int evidence_lines(struct dash *d, struct grid *g, struct rect r, int y)
{
	const uint64_t *evidence;
	size_t n = source_evidence(d->source, &evidence);
	const struct lanes *l = source_lanes(d->source);
	struct buf text = BUF_EMPTY;
	for (size_t i = 0; i < n; i++, y++) {
		const struct event *e = source_at(d->source, evidence[i]);
		bool chosen = d->pane == 0 && d->evidence == (int)i;
		int look = chosen ? LOOK_REVERSE : LOOK_PLAIN;
		if (!e)
			continue;
		text.n = 0;
		rows_print_body(&text, source_body(d->source, e));
		int x = r.x + draw_head(g, (struct rect){ r.x, y, r.w, 1 }, l, e, chosen);
		struct rect body = { x, y, r.x + r.w - x, d->evidence == (int)i ? SELECTED_LINES : 1 };
		if (body.h > 1 && text.n && body.w > 0)
			y += grid_wrapped(g, body, look, buf_as_slice(&text)) - 1;
		else
			grid_text(g, x, y, body.w, look, buf_as_slice(&text));
		if (body.y < r.y || body.y >= r.y + r.h)
			continue;
		grid_spot(g, (struct spot){ .r = { r.x, body.y, r.w, 1 }, .kind = SPOT_EVENT, .value = (int64_t)e->seq });
		if (chosen) {
			g->cursor_x = r.x;
			g->cursor_y = body.y;
		}
	}
	buf_done(&text);
	return y;
}

struct field_cursor {
	struct grid *grid;
	struct rect rect;
	int y;
};

static void draw_advice(void *cursor, const char *label, const char *text)
{
	struct field_cursor *c = cursor;
	c->y = field(c->grid, c->rect, c->y, label, text, LOOK_PLAIN);
}

static int advice_lines(struct source *s, struct grid *g, struct rect r, int y)
{
	const json_t *explanation = json_get(source_verdict(s), "explanation");
	struct field_cursor cursor = { g, r, y };
	advice_each(explanation, source_meta(s, STORE_HINT), advice_events(explanation), draw_advice, &cursor);
	return cursor.y;
}

static int skipped_lines(struct source *s, struct grid *g, struct rect r, int y)
{
	struct buf text = BUF_EMPTY;
	json_t *log = json_loads(source_meta(s, STORE_PHASES), 0, NULL);
	skipped_print(&text, json_get(log, "skipped"));
	y = field(g, r, y, "note", buf_cstr(&text), LOOK_YELLOW);
	json_decref(log);
	buf_done(&text);
	return y;
}

/* Draws from line y on, which is above the window when it is scrolled. Returns the line after the last. */
static int draw_verdict(struct dash *d, struct grid *g, struct rect r, int y)
{
	struct source *s = d->source;
	const char *verdict = source_meta(s, STORE_VERDICT), *rule = source_meta(s, STORE_RULE);
	int look = strcmp(verdict, "passed") == 0 ? LOOK_GREEN : LOOK_RED;
	const uint64_t *evidence;
	y = field(g, r, y, "test", source_meta(s, STORE_TITLE), LOOK_BOLD);
	bool is_test = strcmp(source_meta(s, STORE_LAB), "free") != 0 && !d->live && !source_finished(s);
	const char *none = source_cut_off(s) ? "none: dlab was killed" :
		is_test ? "pending: the test is still running" : "none: this run is not graded";
	y = field(g, r, y, "verdict", *verdict ? verdict : none, *verdict ? look : LOOK_PLAIN);
	y = field(g, r, y, "variant", source_meta(s, STORE_VARIANT), LOOK_PLAIN);
	y = field(g, r, y, "phase", source_meta(s, STORE_PHASE), LOOK_PLAIN);
	y = field(g, r, y, "rule", rule, LOOK_BOLD);
	y = field(g, r, y, "source", source_meta(s, STORE_SOURCE), LOOK_DIM);
	y = field(g, r, y, "expected", source_meta(s, STORE_EXPECTED), LOOK_PLAIN);
	y = field(g, r, y, "seen", source_meta(s, STORE_SEEN), LOOK_PLAIN);
	y = advice_lines(s, g, r, y);
	y = skipped_lines(s, g, r, y);
	if (source_evidence(s, &evidence) > 0) {
		grid_str(g, r.x, ++y, r.w, LOOK_DIM, "evidence (Enter shows the selected event in Flow)");
		y = evidence_lines(d, g, r, y + 1);
	}
	return y;
}

/* The selected evidence stays in the window once the reader has moved past the first. */
static int first_line(const struct dash *d, int lines, int h)
{
	const uint64_t *evidence;
	int n = (int)source_evidence(d->source, &evidence), first = lines - n + d->evidence + 1 - h;
	return d->evidence > 0 && first > 0 ? first : 0;
}

void view_score(struct dash *d, struct grid *g, struct rect r)
{
	const struct home *h = &d->home;
	if (view_rules(d, g, r) || view_failure(d, g, r) || view_story(d, g, (struct rect){ r.x + 1, r.y, r.w - 3, r.h }))
		return;
	bool known = !d->tested.n && h->n > 0 && home_find(h, source_meta(d->source, STORE_LAB)) == h->at;
	int tests = known && r.w >= 100 ? 34 : 0;
	struct rect text = { r.x + 1, r.y, r.w - 3 - tests, r.h }, clip = grid_clip(g, (struct rect){ 0 });
	int lines = draw_verdict(d, g, (struct rect){ text.x, 0, text.w, 0 }, 0), first = first_line(d, lines, r.h);
	g->clip = clip;
	draw_verdict(d, g, text, r.y - first);
	overflow_scroll(g, (struct rect){ text.x, r.y, text.w + 1, r.h }, first > 0, lines - first > r.h);
	if (tests)
		view_tests(h, g, (struct rect){ r.x + r.w - tests, r.y, tests, r.h }, source_meta(d->source, STORE_TEST), false);
	else if (known && lines < r.h)
		overflow_count(g, text.x, r.y + r.h - 1, text.w, h->tests - 1, "tests of this lab, in a wider window");
	else if (known)
		grid_put(g, r.x + r.w - 1, r.y, LOOK_YELLOW, grid_glyph(g, GLYPH_ELLIPSIS));
}

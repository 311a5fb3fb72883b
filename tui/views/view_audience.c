#include "view_audience.h"

#include "base/compare.h"
#include "screen/overflow.h"
#include "serve/serve_options.h"

enum { AUDIENCE_NAME_W = 11, AUDIENCE_COUNT_W = 12, AUDIENCE_BAR_W = 60 };

static const struct {
	const char *title;
	int look;
	enum glyph glyph;
} outcome_styles[VISITOR_OUTCOMES] = {
	[VISITOR_SUCCEEDED] = { "succeeded", LOOK_GREEN, GLYPH_BAR },
	[VISITOR_REFUSED] = { "refused", LOOK_RED, GLYPH_GONE },
	[VISITOR_TIMED_OUT] = { "timed out", LOOK_YELLOW, GLYPH_EMPTY },
};

static long long outcome_count(const json_t *row, const char *period, int outcome)
{
	return json_integer_value(json_array_get(json_get(row, period), (size_t)outcome));
}

static long long most_recent_requests(const json_t *rows)
{
	long long most = 0;
	for (size_t i = 0; i < json_array_size(rows); i++) {
		long long sum = 0;
		for (int outcome = 0; outcome < VISITOR_OUTCOMES; outcome++)
			sum += outcome_count(json_array_get(rows, i), "recent", outcome);
		most = sum > most ? sum : most;
	}
	return most;
}

/* A request has one cell, until the busiest node's bar would be too long. Rounding up keeps a rare outcome visible. */
static void draw_outcome_bar(struct grid *g, struct rect r, const json_t *row, long long most)
{
	int room = int_min(r.w, AUDIENCE_BAR_W) - VISITOR_OUTCOMES;
	for (int outcome = 0; outcome < VISITOR_OUTCOMES && room > 0; outcome++) {
		long long count = outcome_count(row, "recent", outcome);
		r.w = (int)(most <= room ? count : (count * room + most - 1) / most);
		grid_fill(g, r, outcome_styles[outcome].look, grid_glyph(g, outcome_styles[outcome].glyph));
		r.x += r.w;
	}
}

static void draw_audience_heading(struct grid *g, struct rect r)
{
	int x = grid_str(g, r.x, r.y, AUDIENCE_NAME_W, LOOK_BOLD, "node people");
	for (int outcome = 0; outcome < VISITOR_OUTCOMES; outcome++) {
		const char *title = outcome_styles[outcome].title;
		int look = outcome_styles[outcome].look;
		x = grid_printf(g, x + 1, r.y, -1, look, "%*s", AUDIENCE_COUNT_W, title);
		grid_put(g, x - (int)strlen(title) - 2, r.y, look, grid_glyph(g, outcome_styles[outcome].glyph));
	}
	grid_printf(g, x + 2, r.y, -1, LOOK_DIM, "last %d s", AUDIENCE_RECENT_S);
}

static void draw_audience_row(struct grid *g, struct rect r, const json_t *row, long long most)
{
	int x = grid_printf(g, r.x, r.y, AUDIENCE_NAME_W, LOOK_BOLD, "%-7.7s %3lld", json_text(row, "node"),
		(long long)json_get_int(row, "people", 0));
	for (int outcome = 0; outcome < VISITOR_OUTCOMES; outcome++) {
		long long count = outcome_count(row, "total", outcome);
		x = grid_printf(g, x + 1, r.y, -1, count ? outcome_styles[outcome].look : LOOK_DIM, "%*lld", AUDIENCE_COUNT_W,
			count);
	}
	draw_outcome_bar(g, (struct rect){ x + 2, r.y, r.x + r.w - x - 2, 1 }, row, most);
}

struct rect view_audience(const struct dash *d, struct grid *g, struct rect r)
{
	const json_t *rows = sharing_audience(d);
	int nodes = (int)json_array_size(rows), room = r.h / 2 - 1;
	if (!nodes)
		return r;
	int shown = nodes <= room ? nodes : room - 1;
	long long most = most_recent_requests(rows);
	r.h -= 1 + shown + (shown < nodes);
	struct rect line = { r.x + 1, r.y + r.h, r.w - 2, 1 };
	draw_audience_heading(g, line);
	for (int i = 0; i < shown; i++) {
		line.y++;
		draw_audience_row(g, line, json_array_get(rows, (size_t)i), most);
	}
	if (shown < nodes)
		overflow_count(g, line.x, line.y + 1, line.w, nodes - shown, "nodes");
	return r;
}

void view_audience_paused(const struct dash *d, struct grid *g, struct rect r)
{
	r = view_audience(d, g, r);
	grid_str(g, r.x + 2, r.y + r.h / 2 - 1, -1, LOOK_BOLD, "Visitors are paused, and their text is hidden.");
	grid_str(g, r.x + 2, r.y + r.h / 2, -1, LOOK_PLAIN, "Press X to let them continue.");
}

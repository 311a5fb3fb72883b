/* throughput_chart.c - the throughput over time, as a bar for each period. A period in which most requests failed or
 * timed out is red. */
#include <math.h>

#include "base/compare.h"
#include "view_performance.h"

enum { LABEL_W = 14, LEVELS = 8, LOWEST_BLOCK = 0x2581 };

static void draw_period(struct grid *g, struct rect r, const struct throughput_period *period, double peak)
{
	bool has_failed = period->failures > period->successes;
	int look = has_failed ? LOOK_RED : LOOK_GREEN;
	int height = period->successes ? (int)ceil(period->successes / peak * r.h * LEVELS) : 0;
	if (!height)
		grid_put(g, r.x, r.y + r.h - 1, has_failed ? look : LOOK_DIM,
			grid_glyph(g, has_failed ? GLYPH_GONE : GLYPH_LIGHT));
	for (int y = r.y + r.h - 1; y >= r.y && height > 0; y--, height -= LEVELS) {
		int level = int_min(height, LEVELS), in_ascii = level > LEVELS / 2 ? '#' : 'o';
		grid_put(g, r.x, y, look, g->ascii ? in_ascii : LOWEST_BLOCK + level - 1);
	}
}

void throughput_chart_draw(const struct cluster_state *s, const struct performance *p, struct rect r)
{
	struct throughput_history h;
	int peak = 0;
	performance_history(&h, s->d->survey.plot, p->to_ns, r.w - LABEL_W);
	if (r.h < 1 || !h.n)
		return;
	for (int i = 0; i < h.n; i++)
		peak = int_max(peak, h.period[i].successes);
	double period_s = (double)h.period_ns / (double)NS_PER_S;
	grid_printf(s->g, r.x + 1, r.y, LABEL_W - 2, LOOK_DIM, "peak %.0f/s", peak / period_s);
	if (r.h > 1)
		grid_printf(s->g, r.x + 1, r.y + r.h - 1, LABEL_W - 2, LOOK_DIM, "last %.1f s", h.n * period_s);
	for (int i = 0; i < h.n; i++)
		draw_period(s->g, (struct rect){ r.x + LABEL_W + i, r.y, 1, r.h }, &h.period[i], peak);
}

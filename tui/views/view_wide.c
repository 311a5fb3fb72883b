#include "view_wide.h"

#include "base/compare.h"
#include "model/cluster_pictures.h"
#include "view_chart.h"

enum {
	LOGS_COLUMN_W = 250,      /* below this, the logs share a column with the picture, and Flow's labels stay whole */
	INSPECTOR_COLUMN_W = 190,
	PICTURE_MIN_W = 60, FLOW_MIN_W = 64, LOGS_MIN_H = 4, PICTURE_H = 22
};

struct panes {
	struct rect picture, flow, logs, strip;
	bool three_columns;
};

/* Judged by the end of the run, so that the panes stay in place while the cursor moves. */
static int picture_width(struct dash *d, struct grid *g, int most)
{
	struct cluster_state s;
	if (cluster_picture_shown(d) != CLUSTER_BOARD || !d->survey.boards.end.shown)
		return most;
	cluster_state_init(&s, d, g);
	s.board = &d->survey.boards.end;
	s.moment = &d->survey.now;
	s.sides = reachability_sides(s.moment, s.lanes->nodes, s.side, s.order);
	return board_width(&s, (struct rect){ 0, 0, most, PICTURE_H });
}

/* The current view gets the larger share, if it can use it.
 * The logs get a column of their own only if there are any. */
static struct panes plan_panes(struct dash *d, struct grid *g, struct rect r)
{
	struct panes p = { .three_columns =
		d->inspector ? r.w >= INSPECTOR_COLUMN_W : r.w >= LOGS_COLUMN_W && d->survey.logs.n > 0 };
	int h = r.h - plot_strip_height(r.h), w = p.three_columns ? r.w * 3 / 4 : r.w;
	int left = d->view == VIEW_FLOW ? w / 3 : w < INSPECTOR_COLUMN_W ? w * 3 / 5 : w / 2;
	if (d->view == VIEW_CLUSTER)
		left = picture_width(d, g, left);
	left = left < PICTURE_MIN_W ? PICTURE_MIN_W : int_min(left, w - 1 - FLOW_MIN_W);
	int logs = p.three_columns ? 0 : d->survey.logs.n == 0 ? 2 : h - PICTURE_H > LOGS_MIN_H ? h - PICTURE_H :
		LOGS_MIN_H;
	logs = int_min(logs, h / 2);
	p.picture = (struct rect){ r.x, r.y, left, h - logs };
	p.flow = (struct rect){ r.x + left + 1, r.y, w - left - 1, h };
	p.logs = p.three_columns ? (struct rect){ r.x + w + 1, r.y, r.w - w - 1, h } :
		(struct rect){ r.x, r.y + h - logs, left, logs };
	p.strip = rect_below(r, h);
	return p;
}

static void draw_pane(struct dash *d, struct grid *g, struct rect r, view_fn *view)
{
	struct rect clip = grid_clip(g, r);
	view(d, g, r);
	g->clip = clip;
}

static void draw_divider(struct grid *g, struct rect right_pane)
{
	grid_fill(g, (struct rect){ right_pane.x - 1, right_pane.y, 1, right_pane.h }, LOOK_DIM, grid_glyph(g, GLYPH_UP));
}

static void titled_logs(struct dash *d, struct grid *g, struct rect r)
{
	grid_fill(g, (struct rect){ r.x, r.y, r.w, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	grid_str(g, r.x + 1, r.y, -1, LOOK_BOLD, " Logs ");
	view_logs(d, g, rect_below(r, 1));
}

void view_wide(struct dash *d, struct grid *g, struct rect r, view_fn *picture)
{
	struct panes p = plan_panes(d, g, r);
	bool inspects = d->inspector && source_at(d->source, d->at), covers_picture = inspects && !p.three_columns;
	if (p.strip.h > 0)
		draw_pane(d, g, p.strip, view_plot_strip);
	if (!inspects)
		draw_pane(d, g, p.logs, titled_logs);
	else
		draw_pane(d, g, covers_picture ? (struct rect){ r.x, r.y, p.picture.w, p.flow.h } : p.logs, view_inspector);
	/* The terminal's cursor stays where the last pane puts it, so the current view is drawn last. */
	if (d->view != VIEW_FLOW)
		draw_pane(d, g, p.flow, view_flow);
	if (!covers_picture)
		draw_pane(d, g, p.picture, picture);
	if (d->view == VIEW_FLOW)
		draw_pane(d, g, p.flow, view_flow);
	draw_divider(g, p.flow);
	if (p.three_columns)
		draw_divider(g, p.logs);
}

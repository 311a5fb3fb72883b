/* view_home.c - the home screen's layout: progress and the roadmap on top, and three panels below. */
#include "view_home.h"

#include "base/compare.h"
#include "course/course_view.h"
#include "model/dash.h"

enum {
	TWO_PANELS_W = 110, THREE_PANELS_W = 160, /* the widths from which panels are side by side */
	GAP = 3,
	PANELS_LEAST_H = 7,  /* the roadmap scrolls to leave this much */
	PANELS_ROOMY_H = 12, /* with this much left, blank lines separate the parts */
	SELECTED_LEAST_H = 2, NEXT_LEAST_H = 2, FAILURE_LEAST_H = 3
};

static struct rect take_left(struct rect *r, int columns)
{
	struct rect left = { r->x, r->y, columns, r->h };
	r->x += columns + GAP;
	r->w -= columns + GAP;
	return left;
}

/* Shares `lines` between the next step and the failure, in turns. Without a failure, its panel gets none. */
static void share_lines(const struct home *h, int w, int lines, int *next, int *failure)
{
	int next_most = home_panel_height(h, HOME_NEXT, w);
	int failure_most = h->failure.lab ? home_panel_height(h, HOME_FAILURE, w) : 0;
	*next = NEXT_LEAST_H;
	*failure = int_min(FAILURE_LEAST_H, failure_most);
	while (*next + *failure < lines && (*next < next_most || *failure < failure_most))
		if (*failure < failure_most && (*failure <= *next || *next >= next_most))
			++*failure;
		else
			++*next;
}

static void draw_panels(const struct home *h, struct grid *g, struct rect r)
{
	if (r.w + 2 >= THREE_PANELS_W) {
		int w = r.w - 2 * GAP;
		home_draw_panel(h, HOME_NEXT, g, take_left(&r, w * 3 / 10));
		home_draw_panel(h, HOME_FAILURE, g, take_left(&r, w * (h->failure.lab ? 38 : 25) / 100));
	} else if (r.w + 2 >= TWO_PANELS_W && h->failure.lab) {
		int w = (r.w - GAP) * 9 / 20, next = home_panel_height(h, HOME_NEXT, w);
		int failure = home_panel_height(h, HOME_FAILURE, r.w - GAP - w);
		struct rect both = rect_take_top(&r, int_min(next > failure ? next : failure, r.h - r.h / 3));
		home_draw_panel(h, HOME_NEXT, g, take_left(&both, w));
		home_draw_panel(h, HOME_FAILURE, g, both);
		rect_take_top(&r, r.h > SELECTED_LEAST_H + 1);
	} else {
		int next, failure, selected = r.h / 4 > SELECTED_LEAST_H ? r.h / 4 : SELECTED_LEAST_H;
		share_lines(h, r.w, r.h - selected, &next, &failure);
		home_draw_panel(h, HOME_NEXT, g, rect_take_top(&r, next));
		home_draw_panel(h, HOME_FAILURE, g, rect_take_top(&r, failure));
		rect_take_top(&r, r.h > selected + 1);
	}
	home_draw_panel(h, HOME_SELECTED, g, r);
}

void view_home(struct dash *d, struct grid *g, struct rect r)
{
	const struct home *h = &d->home;
	if (h->n == 0)
		return;
	r = (struct rect){ r.x + 1, r.y, r.w - 2, r.h };
	bool columns = r.w + 2 >= THREE_PANELS_W && r.h - 1 - home_columns_height(h) >= PANELS_ROOMY_H;
	d->stages_are_lines = !columns && !course_followed();
	int roadmap = columns ? home_columns_height(h) : home_table_height(h, r.w);
	int blank = r.h - 1 - roadmap >= PANELS_ROOMY_H + 2;
	home_draw_progress(h, g, rect_take_top(&r, 1));
	rect_take_top(&r, blank);
	(columns ? home_draw_columns : home_draw_table)(h, g, rect_take_top(&r, int_min(roadmap, r.h - PANELS_LEAST_H)));
	rect_take_top(&r, blank);
	draw_panels(h, g, r);
}

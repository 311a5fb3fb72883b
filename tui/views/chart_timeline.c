/* chart_timeline.c - draws the timeline of a lab's picture as an `axis` picture.
 *
 * Messages take a millisecond and timeouts take seconds, so the axis keeps the order of events but not their distances.
 * It shows the evidence, and as many of the latest items as fit with their labels. */
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "model/cluster_pictures.h"
#include "pictures/view_picture.h"
#include "view_chart.h"

enum { STEP_W = 2, MARKS_W = 4, AXIS_H = 2, MARGIN_W = 3, LATEST_MAJOR = 3, LATEST_FAULTS = 2, ALL_ROWS_MAX = 5 };
enum { WRAPPED_W = 22, TALL_BARS_FROM_H = 13 };

/* The start or the end of an item. */
struct endpoint {
	uint32_t seq, ms;
	int item, x;
	bool ends;
};

struct timeline_plan {
	const struct cluster_state *s;
	const struct chart *chart;
	const struct chart_item *item[CHART_ITEMS];
	int items, from[CHART_ITEMS], to[CHART_ITEMS];
	struct endpoint point[2 * CHART_ITEMS];
	int points;
	int node_rows;            /* nodes that have a row even without items */
	uint8_t depth[LANES_MAX]; /* lines of each row; 0: no row */
	int w, lines, rows, name_w;
	int bar_lines;
};

static bool is_bar(const struct chart_item *item)
{
	return item->first != item->last;
}

/* A tall bar has its label on two lines. */
static int item_width(const struct timeline_plan *p, const struct chart_item *item)
{
	int w = columns_in(item->text.s) + (item->evidence ? MARKS_W : 0);
	if (is_bar(item) && p->bar_lines > 1 && w > WRAPPED_W)
		w = w * 2 / 3;
	return w + (is_bar(item) ? 4 : 5);
}

static int by_event(const void *a, const void *b)
{
	const struct endpoint *x = a, *y = b;
	return x->seq != y->seq ? (x->seq < y->seq ? -1 : 1) : x->ends != y->ends ? y->ends - x->ends : x->item - y->item;
}

static void list_endpoints(struct timeline_plan *p)
{
	p->points = 0;
	for (int i = 0; i < p->items; i++) {
		const struct chart_item *item = p->item[i];
		p->point[p->points++] = (struct endpoint){ item->first, item->first_ms, i, 0, false };
		if (is_bar(item))
			p->point[p->points++] = (struct endpoint){ item->last ? item->last : UINT32_MAX,
				item->last_ms, i, 0, true };
	}
	qsort(p->point, (size_t)p->points, sizeof p->point[0], by_event);
}

static void deepen(struct timeline_plan *p, int lane, int depth)
{
	if (lane < 0 || depth <= p->depth[lane])
		return;
	p->rows += !p->depth[lane];
	p->lines += depth - p->depth[lane];
	p->depth[lane] = (uint8_t)depth;
	p->name_w = int_max(p->name_w, (int)strlen(lane_name(p->s->lanes, lane)));
}

/* Puts each endpoint as far left as the order of events and the labels in its row allow. */
static void place(struct timeline_plan *p)
{
	int free_x[LANES_MAX] = { 0 }, open[LANES_MAX] = { 0 }, x = -STEP_W;
	memset(p->depth, 0, sizeof p->depth);
	p->w = p->lines = p->rows = p->name_w = 0;
	for (int node = 0; node < p->node_rows; node++)
		deepen(p, node, 1);
	list_endpoints(p);
	for (struct endpoint *e = p->point; e < p->point + p->points; e++) {
		const struct chart_item *item = p->item[e->item];
		if (e->ends) {
			x = p->to[e->item] = int_max(x + 1, p->from[e->item] + item_width(p, item));
			open[item->lane]--;
		} else {
			x = p->from[e->item] = int_max(x + STEP_W, free_x[item->lane]);
			free_x[item->lane] = x + (is_bar(item) ? 0 : item_width(p, item));
			deepen(p, item->lane, open[item->lane] + 1);
			deepen(p, item->sender, 1);
			open[item->lane] += is_bar(item);
		}
		e->x = x;
		p->w = int_max(p->w, int_max(x, free_x[item->lane]));
	}
}

static int plot_width(const struct timeline_plan *p, struct rect r)
{
	return r.w - p->name_w - MARGIN_W - 2;
}

static bool is_chosen(const struct timeline_plan *p, const struct chart_item *item)
{
	for (int i = 0; i < p->items; i++)
		if (p->item[i] == item)
			return true;
	return false;
}

/* A crash without its restart would say that the node is still down. NULL if there is none, or the item is no crash. */
static const struct chart_item *restart_after(const struct chart *c, const struct chart_item *crash)
{
	const struct chart_item *found = NULL;
	if (!crash->lost || !chart_item_is_major(crash) || is_bar(crash))
		return NULL;
	for (const struct chart_item *item = c->item; item < c->item + c->items; item++)
		if (item->lane == crash->lane && item->first > crash->first && item->is_restart &&
		    (!found || item->first < found->first))
			found = item;
	return found;
}

/* Evidence may be too wide: the axis then shortens its labels. */
static bool try_item(struct timeline_plan *p, const struct chart_item *item, struct rect r)
{
	if (is_chosen(p, item))
		return true;
	int before = p->items;
	const struct chart_item *restart = restart_after(p->chart, item);
	p->item[p->items++] = item;
	if (restart && !is_chosen(p, restart))
		p->item[p->items++] = restart;
	place(p);
	int room = plot_width(p, r) * (item->evidence ? 3 : 2) / 2;
	bool fits = before == 0 || (p->w <= room && p->lines * p->bar_lines + AXIS_H <= r.h);
	p->items = fits ? p->items : before;
	return fits;
}

static int newest_first(const void *a, const void *b)
{
	const struct chart_item *x = *(const struct chart_item *const *)a, *y = *(const struct chart_item *const *)b;
	return x->changed != y->changed ? (x->changed < y->changed ? 1 : -1) : (x->id < y->id) - (x->id > y->id);
}

static void choose_items(struct timeline_plan *p, const struct chart *c, struct rect r)
{
	const struct chart_item *sorted[CHART_ITEMS];
	int majors = 0;
	for (int i = 0; i < c->items; i++)
		sorted[i] = &c->item[i];
	qsort((void *)sorted, (size_t)c->items, sizeof(const struct chart_item *), newest_first);
	for (int i = 0; i < c->items; i++)
		if (sorted[i]->evidence)
			majors += try_item(p, sorted[i], r) && is_bar(sorted[i]);
	for (int i = 0, faults = 0; i < c->items && faults < LATEST_FAULTS; i++)
		if (chart_item_is_major(sorted[i]) && !is_bar(sorted[i]))
			faults += try_item(p, sorted[i], r);
	for (int i = 0; i < c->items && majors == 0; i++)
		if (!sorted[i]->last)
			majors += try_item(p, sorted[i], r);
	for (int i = 0; i < c->items && majors < LATEST_MAJOR; i++)
		if (is_bar(sorted[i]) && !sorted[i]->evidence) /* these leave half of the width to messages */
			try_item(p, sorted[i], (struct rect){ r.x, r.y, majors++ ? r.w / 2 : r.w, r.h });
	bool full[2] = { false, false };
	for (int i = 0; i < c->items; i++) {
		bool major = chart_item_is_major(sorted[i]);
		full[major] = full[major] || !try_item(p, sorted[i], r);
	}
	place(p);
}

/* --- as items of an axis --- */

/* Completes and shows the object that `keys` begins. */
static void show_item(struct drawing *d, const struct timeline_plan *p, int lane, struct buf *keys)
{
	struct buf cell = BUF_EMPTY;
	buf_printf(&cell, "{\"at\":%d,\"text\":{%s,\"row\":\"%s\",\"rank\":%d,\"durable\":true,\"min\":0,\"max\":%d}}",
		d->picture[0].items, buf_cstr(keys), lane_name(p->s->lanes, lane),
		lane_is_client(p->s->lanes, lane) ? lane - LANES_MAX : lane, p->w);
	drawing_show(d, SLICE("axis:timeline"), buf_as_slice(&cell), (struct drawing_source){ 0 });
	buf_done(&cell);
	keys->n = 0;
}

static void print_item(struct buf *b, const struct timeline_plan *p, int i)
{
	static const char *const colours[] = { "tan", "blue", "orange", "purple", "teal", "green", "tan", "tan" };
	const struct chart_item *item = p->item[i];
	buf_str(b, "\"label\":");
	buf_json_string(b, slice_of(item->text.s));
	buf_printf(b, ",\"from\":%d,\"colour\":\"%s\"", p->from[i],
		item->evidence ? "red" : colours[item->look & CHART_COLOUR]);
	if (item->evidence || item->lost)
		buf_printf(b, ",\"mark\":\"%s\"", item->evidence ? "focus" : "faint");
	if (item->lost)
		buf_str(b, ",\"lost\":true");
	if (!item->last)
		buf_str(b, ",\"open\":true");
	else if (is_bar(item))
		buf_printf(b, ",\"to\":%d", p->to[i]);
	if (item->sender >= 0)
		buf_printf(b, ",\"sender\":\"%s\"", lane_name(p->s->lanes, item->sender));
}

static void draw_items(const struct timeline_plan *p, struct rect r)
{
	struct drawing drawing = { 0 };
	struct buf keys = BUF_EMPTY;
	for (int lane = 0; lane < LANES_MAX; lane++)
		if (p->depth[lane]) {
			buf_str(&keys, "\"empty\":true");
			show_item(&drawing, p, lane, &keys);
		}
	for (int i = 0; i < p->items; i++) {
		print_item(&keys, p, i);
		show_item(&drawing, p, p->item[i]->lane, &keys);
	}
	struct axis_label times[2 * CHART_ITEMS];
	struct picture_view v = { .dash = p->s->d, .grid = p->s->g, .picture = &drawing.picture[0], .moment = p->s->moment,
		.lanes = p->s->lanes, .board = p->s->board, .times = times, .bar_lines = p->bar_lines };
	for (const struct endpoint *e = p->point; e < p->point + p->points && e->seq < UINT32_MAX; e++)
		times[v.times_n++] = (struct axis_label){ e->x, e->ms };
	struct rect clip = grid_clip(v.grid, r);
	picture_axis(&v, r);
	v.grid->clip = clip;
	buf_done(&keys);
	drawing_done(&drawing);
}

/* The marks that occur. */
static void draw_legend(const struct timeline_plan *p, struct rect r)
{
	struct grid *g = p->s->g;
	bool evidence = false, open = false, arrow = false, lost = false;
	for (int i = 0; i < p->items; i++) {
		const struct chart_item *item = p->item[i];
		bool sent = item->sender >= 0 && item->sender != item->lane;
		evidence |= item->evidence;
		open |= !item->last;
		arrow |= sent && !item->lost;
		lost |= sent && item->lost;
	}
	int x = r.x + p->name_w + MARGIN_W;
	if (evidence)
		x = grid_str(g, x, r.y, -1, LOOK_RED, utf8_or(g, "\u25b6 \u25c0 evidence", "> < evidence")) + 3;
	grid_printf(g, x, r.y, r.x + r.w - x, LOOK_DIM, "%s%s%s",
		arrow ? utf8_or(g, "\u25b2 \u25bc message from \u25cf   ", "^ v message from *   ") : "",
		lost ? utf8_or(g, "\u2717 lost   ", "x lost   ") : "",
		open ? utf8_or(g, "\u00bb not ended", "> not ended") : "");
}

void chart_timeline_draw(const struct cluster_state *s, const struct observer *v, struct rect r)
{
	struct timeline_plan p = { .s = s, .chart = &v->chart };
	const char *title = cluster_picture_title(s->d, CLUSTER_EVENTS);
	const char *partial = utf8_or(s->g, "not to scale \u2026 more in Flow", "not to scale ~ more in Flow");
	int nodes = s->lanes->nodes;
	int wraps = columns_in(title) + columns_in(partial) >= r.w && r.h > int_min(nodes, ALL_ROWS_MAX) + AXIS_H + 2;
	struct rect inside = { r.x, r.y + 1 + wraps, r.w, r.h - 2 - wraps };
	p.bar_lines = v->picture->shows & TIMELINE_CLIENTS && inside.h >= TALL_BARS_FROM_H ? 2 : 1;
	if (!(v->picture->shows & TIMELINE_CLIENTS) && nodes <= ALL_ROWS_MAX && nodes + AXIS_H < inside.h)
		p.node_rows = nodes;
	choose_items(&p, &v->chart, inside);
	bool is_whole = p.items == v->chart.items && p.items < CHART_ITEMS;
	const char *note = is_whole ? "not to scale" : partial;
	if (!wraps && columns_in(title) + columns_in(note) >= r.w)
		note = is_whole ? "" : utf8_or(s->g, "\u2026 more", "~ more");
	chart_long_title(s->g, r, title, note, wraps);
	int enough = p.lines * p.bar_lines + 2 * p.rows + AXIS_H + 1;
	inside.h = int_min(inside.h, enough);
	if (p.items)
		draw_items(&p, inside);
	draw_legend(&p, (struct rect){ r.x, inside.y + inside.h, r.w, 1 });
}

/* view_logs.c - the nodes' log lines, each node in its colour, with the faults as rules between them. */
#include <stdio.h>

#include "base/compare.h"
#include "base/shorten.h"
#include "screen/overflow.h"
#include "view_list.h"

enum { MARGIN = 3, WRAPPED_LINES = 4, COLUMN_LEAST_W = 14, NAME_MOST_W = 16, RULE_LEAST_W = 3, DOUBLE_LINE = 0x2550 };

struct layout {
	struct dash *d;
	struct rect r; /* of the rows, without the column for scroll marks */
	int time_w, name_x, text_x;
	int column_w; /* 0: all nodes share one column */
};

static int node_look(const struct layout *l, int lane)
{
	return lane_is_node(source_lanes(l->d->source), lane) ? look_tone(lane + 1) : LOOK_PLAIN;
}

static struct rect text_area(const struct layout *l, const struct event *e, int y)
{
	int right = l->r.x + l->r.w, lines = int_min(l->r.h, WRAPPED_LINES);
	if (e->kind != EVENT_LOG)
		return (struct rect){ l->name_x, y, right - l->name_x - RULE_LEAST_W, lines };
	if (l->column_w && lane_is_node(source_lanes(l->d->source), e->src))
		return (struct rect){ l->name_x + e->src * l->column_w, y, l->column_w - 3, lines };
	return (struct rect){ l->text_x, y, right - l->text_x, lines };
}

static int row_height(const void *layout, uint64_t row)
{
	const struct layout *l = layout;
	const struct event *e = source_at(l->d->source, row);
	if (!e)
		return 1;
	struct buf text = BUF_EMPTY;
	struct rect area = text_area(l, e, 0);
	int lines = 0;
	list_print_log(&text, l->d, e);
	for (struct slice rest = buf_as_slice(&text); rest.n && lines < area.h; lines++)
		grid_next_line(&rest, area.w);
	buf_done(&text);
	return lines ? lines : 1;
}

static int fault_look(const struct lanes *lanes, const struct event *e, struct slice text)
{
	if (event_finishes_job(lanes, e))
		return LOOK_DIM;
	if (e->kind == EVENT_VERDICT)
		return e->arg == 0 ? LOOK_GREEN : LOOK_RED;
	if (e->kind == EVENT_START || e->kind == EVENT_RESUME || slice_is(text, "heal") ||
		slice_is(text, FAULT_ROW_NO_CUTS))
		return LOOK_GREEN;
	return e->kind == EVENT_EXIT ? LOOK_RED : LOOK_YELLOW;
}

static void draw_time(const struct layout *l, struct grid *g, int y, int look, const struct event *e)
{
	grid_printf(g, l->r.x + MARGIN, y, -1, look, "%*.3f", l->time_w, (double)e->t_ns / (double)NS_PER_S);
}

static void draw_fault(const struct layout *l, struct grid *g, struct rect r, const struct event *e, struct slice text)
{
	int look = fault_look(source_lanes(l->d->source), e, text), x = r.x + r.w;
	int32_t line = g->ascii ? '=' : DOUBLE_LINE;
	draw_time(l, g, r.y, look, e);
	grid_wrapped(g, text_area(l, e, r.y), look | LOOK_STRONG, text);
	grid_look(g, rect_below(r, 1), look);
	while (x > l->name_x && x <= g->w && g->cells[r.y * g->w + x - 1].c == ' ')
		x--;
	grid_fill(g, (struct rect){ x + 1, r.y, r.x + r.w - x - 1, 1 }, look, line);
	grid_fill(g, (struct rect){ r.x, r.y, MARGIN - 1, 1 }, look, line);
}

static void draw_dividers(const struct layout *l, struct grid *g, struct rect r)
{
	for (int node = 1; l->column_w && node < source_lanes(l->d->source)->nodes; node++)
		grid_fill(g, (struct rect){ l->name_x + node * l->column_w - 2, r.y, 1, r.h }, LOOK_DIM,
			grid_glyph(g, GLYPH_UP));
}

/* What comes after the playhead is dim. */
static void draw_line(const struct layout *l, struct grid *g, struct rect r, const struct event *e, struct slice text)
{
	const struct lanes *lanes = source_lanes(l->d->source);
	int look = node_look(l, e->src);
	char room[SHORT_NAME_MAX + 1];
	draw_time(l, g, r.y, LOOK_DIM, e);
	if (l->column_w && lane_is_node(lanes, e->src))
		draw_dividers(l, g, r);
	else if (e->src >= 0)
		overflow_text(g, l->name_x, r.y, l->text_x - l->name_x - 1, look | LOOK_STRONG,
			shorten_name(room, lane_name(lanes, e->src), NAME_MOST_W));
	grid_wrapped(g, text_area(l, e, r.y), e->seq > l->d->at ? LOOK_DIM : look, text);
}

static void draw_heads(struct layout *l, struct grid *g)
{
	const struct lanes *lanes = source_lanes(l->d->source);
	int w = (l->r.x + l->r.w + 3 - l->name_x) / lanes->nodes;
	l->column_w = w >= COLUMN_LEAST_W ? w : 0;
	if (!l->column_w)
		grid_printf(g, l->r.x + MARGIN, l->r.y, -1, LOOK_DIM, "A column for each node needs a width of %d.",
			l->name_x + lanes->nodes * COLUMN_LEAST_W);
	for (int node = 0; l->column_w && node < lanes->nodes; node++)
		grid_str(g, l->name_x + node * w, l->r.y, w, node_look(l, node) | LOOK_STRONG, lane_name(lanes, node));
	draw_dividers(l, g, (struct rect){ l->r.x, l->r.y, l->r.w, 1 });
	l->r.y++;
	l->r.h--;
}

static void draw_advice(struct layout *l, struct grid *g)
{
	static const char advice[] = " What a node writes to stderr appears here.";
	int x = grid_str(g, l->r.x + MARGIN, l->r.y, -1, LOOK_DIM, "No node has logged anything yet.");
	if (x + (int)strlen(advice) <= l->r.x + l->r.w)
		grid_str(g, x, l->r.y, -1, LOOK_DIM, advice);
	l->r.y += 2;
	l->r.h -= 2;
}

static struct layout plan_layout(struct dash *d, struct rect r)
{
	const struct lanes *lanes = source_lanes(d->source);
	struct layout l = { .d = d, .r = { r.x, r.y, r.w - 1, r.h } };
	l.time_w = snprintf(NULL, 0, "%.3f", (double)dash_end_ns(d) / (double)NS_PER_S);
	l.name_x = r.x + MARGIN + l.time_w + 2;
	l.text_x = l.name_x + int_min(lanes_name_width(lanes), NAME_MOST_W) + 2;
	return l;
}

void view_logs(struct dash *d, struct grid *g, struct rect r)
{
	struct layout l = plan_layout(d, r);
	struct list_window w;
	struct buf text = BUF_EMPTY;
	if (!d->survey.logs.n)
		draw_advice(&l, g);
	else if (d->view == VIEW_LOGS && d->pane)
		draw_heads(&l, g);
	if (l.r.h < 1)
		return;
	list_window(&w, d, VIEW_LOGS, (struct list_room){ l.r.h, row_height, &l });
	if (w.n == 0)
		view_list_empty(d, g, l.r, d->survey.logs.n + d->survey.fault_rows.n, "");
	for (int i = 0, y = l.r.y; i < w.n; i++, text.n = 0) {
		struct rect row = { l.r.x, y, l.r.w, row_height(&l, w.row[i]) };
		const struct event *e = source_at(d->source, w.row[i]);
		y += row.h;
		if (!e)
			continue;
		list_print_log(&text, d, e);
		(e->kind == EVENT_LOG ? draw_line : draw_fault)(&l, g, row, e, buf_as_slice(&text));
		view_list_row(d, g, row, &w, i);
	}
	overflow_scroll(g, (struct rect){ r.x, l.r.y, r.w, l.r.h }, w.above, w.below);
	buf_done(&text);
}

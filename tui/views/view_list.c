/* view_list.c - Logs and Commands: places of a run as lines, the chosen one at the playhead. */
#include "command_log.h"
#include "dash.h"
#include "overflow.h"

static void draw_line(struct dash *d, struct grid *g, struct rect r, const struct event *e, bool chosen)
{
	const char *who = e->src >= 0 ? lane_name(source_lanes(d->source), e->src) : "";
	int look = chosen ? LOOK_REVERSE : LOOK_PLAIN;
	grid_fill(g, r, look, ' ');
	int x = grid_printf(g, r.x + 1, r.y, -1, look | LOOK_DIM, "%*.3f ", r.w < MIN_W ? 6 : 10, (double)e->t_ns / 1e9);
	x = grid_printf(g, x + 1, r.y, -1, look | LOOK_BOLD, "%-*s ", r.w < MIN_W ? 3 : 6, who);
	struct buf summary = BUF_EMPTY;
	if (e->kind == EVENT_NOTE)
		command_log_summary(&summary, e->text);
	grid_text(g, x, r.y, r.x + r.w - x - 1, e->seq > d->at ? LOOK_DIM : look,
		summary.n ? buf_as_slice(&summary) : e->text);
	buf_done(&summary);
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_EVENT, .value = (int64_t)e->seq });
	if (chosen) {
		g->cursor_x = r.x;
		g->cursor_y = r.y;
	}
}

/* A column per node, when asked for (Tab) and there is room. */
static void draw_columns(struct dash *d, struct grid *g, struct rect r, const struct places *p,
	int64_t first, int64_t here)
{
	int nodes = source_lanes(d->source)->nodes, w = (r.w - 12) / nodes;
	for (int n = 0; n < nodes; n++)
		grid_str(g, r.x + 12 + n * w, r.y, w, LOOK_DIM, lane_name(source_lanes(d->source), n));
	for (int i = 0; i + 1 < r.h && first + i < (int64_t)p->n; i++) {
		const struct event *e = source_at(d->source, p->seq[first + i]);
		if (!e)
			continue;
		int y = r.y + 1 + i, look = first + i == here ? LOOK_REVERSE : LOOK_PLAIN;
		grid_printf(g, r.x, y, 11, LOOK_DIM, "%10.3f", (double)e->t_ns / 1e9);
		if (lane_is_node(source_lanes(d->source), e->src))
			grid_text(g, r.x + 12 + e->src * w, y, w - 1, look, e->text);
	}
}

static void draw_places(struct dash *d, struct grid *g, struct rect r, const struct places *p, const char *none,
	bool columns)
{
	columns = columns && (r.w - 12) / source_lanes(d->source)->nodes >= 12;
	int rows = r.h - columns;
	int64_t here = places_find(p, d->at), first = here - rows / 2;
	if (p->n == 0) {
		grid_str(g, r.x + 2, r.y + (r.h > 1), -1, LOOK_DIM, none);
		return;
	}
	if (first + rows > (int64_t)p->n)
		first = (int64_t)p->n - rows;
	first = first < 0 ? 0 : first;
	overflow_scroll(g, (struct rect){ r.x, r.y + columns, r.w, rows }, first > 0, first + rows < (int64_t)p->n);
	if (columns) {
		draw_columns(d, g, r, p, first, here);
		return;
	}
	for (int i = 0; i < r.h && first + i < (int64_t)p->n; i++) {
		const struct event *e = source_at(d->source, p->seq[first + i]);
		if (e)
			draw_line(d, g, (struct rect){ r.x, r.y + i, r.w - 1, 1 }, e, first + i == here);
	}
}

void view_logs(struct dash *d, struct grid *g, struct rect r)
{
	draw_places(d, g, r, &d->survey.logs, "No node has logged anything yet.", d->view == VIEW_LOGS && d->pane == 1);
}

/* Wrapped, and one line of its script after another. Returns how many lines it needs. */
static int draw_script(struct grid *g, struct rect r, struct slice command)
{
	int lines = 0;
	while (command.n)
		for (struct slice rest = command_log_next_line(&command); rest.n; lines++) {
			struct slice line = grid_next_line(&rest, r.w);
			if (lines < r.h)
				grid_text(g, r.x, r.y + lines, r.w, lines ? LOOK_PLAIN : LOOK_BOLD, line);
		}
	return lines;
}

/* The selected command, below the list. Returns its height. */
static int draw_selected_command(struct dash *d, struct grid *g, struct rect r)
{
	int64_t here = places_find(&d->survey.commands, d->at);
	const struct event *e = here >= 0 ? source_at(d->source, d->survey.commands.seq[here]) : NULL;
	if (!e)
		return 0;
	int lines = draw_script(g, (struct rect){ .w = r.w - 4 }, e->text), most = r.h * 2 / 3 - 2;
	if (lines <= 1 && (int)e->text.n < r.w - 24)
		return 0;
	int shown = lines < most ? lines : most;
	struct rect box = { r.x, r.y + r.h - shown - 2, r.w, shown + 2 };
	grid_frame(g, box, LOOK_DIM, shown < lines ? "the selected command (Enter shows the rest)" : "the selected command");
	draw_script(g, (struct rect){ box.x + 2, box.y + 1, box.w - 4, shown }, e->text);
	return box.h;
}

void view_commands(struct dash *d, struct grid *g, struct rect r)
{
	r.h -= draw_selected_command(d, g, r);
	draw_places(d, g, r, &d->survey.commands,
		"No tc, nft or docker commands were run. Only --fabric docker uses them.", false);
}

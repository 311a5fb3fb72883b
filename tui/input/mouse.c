/* mouse.c - what a click does. Views say what is where with grid_spot. */
#include "model/injection.h"
#include "model/list.h"
#include "action.h"
#include "menu.h"

/* The row of the current view that shows an event; 0 if there is none. */
static uint64_t row_of_event(struct dash *d, uint64_t seq)
{
	uint64_t row = d->view == VIEW_SCORE ? list_next(d, VIEW_SCORE, 0, 1) : seq;
	while (row && list_event(d, list_view(d), row) != seq)
		row = list_next(d, VIEW_SCORE, row, 1);
	return row;
}

/* A click selects a row, which stays under the mouse. Another one opens it. */
static void click_event(struct dash *d, uint64_t seq, int rows_above)
{
	uint64_t row = row_of_event(d, seq);
	if (row && row == list_selected(d, list_view(d))) {
		action_run(d, "enter", "");
	} else if (row) {
		list_select(d, row);
		d->row = d->list_row = rows_above;
	}
}

static void click_time(struct dash *d, const struct spot *s, int x)
{
	int64_t t = s->value + (int64_t)((double)(s->more - s->value) * (x - s->r.x) / s->r.w);
	d->playing = d->follow = false;
	dash_goto(d, source_seek(d->source, t));
	d->t_ns = t;
}

static void click_lab(struct dash *d, int lab)
{
	if (lab == d->home.at)
		action_run(d, "enter", "");
	else
		home_choose(&d->home, lab);
}

static void click_node(struct dash *d, int node)
{
	d->node = node;
	if (inject_is_possible(d))
		menu_open_node(d);
}

/* `b` may be a service. */
static void click_link(struct dash *d, int a, int b)
{
	int peer = d->node == b ? a : b;
	d->node = peer == b ? a : b;
	menu_open_link(d, peer);
}

static bool names_missing_node(const struct dash *d, const struct spot *s)
{
	return (s->kind == SPOT_NODE || s->kind == SPOT_LINK) && !lane_is_node(source_lanes(d->source), (int)s->value);
}

/* Only a node's own name can have a dash. Beside "n2", it is a part of an arrow or a range. */
static bool is_in_name(const struct dash *d, const struct cell *cell)
{
	return (cell->c >= 'a' && cell->c <= 'z') || (cell->c >= '0' && cell->c <= '9') ||
		(cell->c == '-' && source_lanes(d->source)->has_own_names);
}

/* A node's name can be clicked wherever it is written, as in a picture or a caption. */
static bool name_at(const struct dash *d, const struct grid *g, int x, int y, struct spot *out)
{
	char word[LANE_NAME_MAX + 1] = "";
	size_t n = 0;
	if (!d->source || d->view == VIEW_HOME || d->view == VIEW_GUIDE)
		return false;
	if (x < 0 || x >= g->w || y < 0 || y >= g->h)
		return false;
	const struct cell *row = &g->cells[y * g->w];
	while (x > 0 && is_in_name(d, &row[x - 1]))
		x--;
	for (; x < g->w && n < sizeof word && is_in_name(d, &row[x]); x++)
		word[n++] = (char)row[x].c;
	*out = (struct spot){ .kind = SPOT_NODE, .value = lane_find(source_lanes(d->source), (struct slice){ word, n }) };
	return !names_missing_node(d, out);
}

bool action_click(struct dash *d, const struct grid *g, int x, int y)
{
	const struct spot *s = grid_spot_at(g, x, y);
	struct spot name;
	if (!s && name_at(d, g, x, y, &name))
		s = &name;
	bool in_footer = y == g->h - 1;
	if (d->menu.items && !in_footer && (!s || (s->kind != SPOT_ITEM && s->kind != SPOT_NODE && s->kind != SPOT_LINK))) {
		d->menu.items = 0;
		return true;
	}
	if (d->blank || (d->help && !in_footer) || d->prompt != PROMPT_NONE || !s || names_missing_node(d, s))
		return false;
	switch (s->kind) {
	case SPOT_EVENT: click_event(d, (uint64_t)s->value, (int)s->more); break;
	case SPOT_NODE: click_node(d, (int)s->value); break;
	case SPOT_LINK: click_link(d, (int)s->value, (int)s->more); break;
	case SPOT_ITEM: menu_choose(d, (int)s->value); break;
	case SPOT_TIME: click_time(d, s, x); break;
	case SPOT_LAB: click_lab(d, (int)s->value); break;
	case SPOT_KEY: return action_key(d, (int)s->value);
	}
	return true;
}

/* list.c - what all lists do alike: scrolling, moving and searching. */
#include "list.h"

#include <stdlib.h>

#include "base/compare.h"

enum { PEEK = 32 };

/* Where a move starts: at the selected row, or else just beside the playhead. */
static uint64_t origin(struct dash *d, uint64_t selected, int by)
{
	return selected ? selected : d->at + (by < 0);
}

/* Flow can be on the screen together with another list. */
static int *rows_above_selection(struct dash *d, enum view view)
{
	return view == VIEW_FLOW ? &d->row : &d->list_row;
}

/* --- the window --- */

struct filling {
	struct list_window *w;
	struct dash *d;
	enum view view;
	struct list_room room; /* `lines` are those still free */
	uint64_t first, last;  /* the positions from which it grows */
};

static bool take_room(struct filling *f, uint64_t row)
{
	int height = f->room.height ? f->room.height(f->room.ctx, row) : 1;
	if (height > f->room.lines || f->w->n == GRID_MAX)
		return false;
	f->room.lines -= height;
	return true;
}

static void grow_upwards(struct filling *f, int most)
{
	struct list_window *w = f->w;
	for (; most > 0 && f->room.lines > 0 && w->above; most--) {
		uint64_t row = list_next(f->d, f->view, f->first, -1);
		w->above = row != 0;
		if (!row || !take_room(f, row))
			return;
		memmove(w->row + 1, w->row, (size_t)w->n++ * sizeof *w->row);
		w->row[0] = f->first = row;
		w->selected += w->selected >= 0;
	}
}

static void grow_downwards(struct filling *f)
{
	while (f->room.lines > 0) {
		uint64_t row = list_next(f->d, f->view, f->last, 1);
		f->w->below = row != 0;
		if (!row || !take_room(f, row))
			return;
		f->w->row[f->w->n++] = f->last = row;
	}
}

/* Flow reads only the nearest events, and beyond them assumes that rows follow. */
static bool continues(struct dash *d, enum view view, uint64_t from, int by)
{
	if (view != VIEW_FLOW)
		return list_next(d, view, from, by) != 0;
	for (int i = 0; i < PEEK; i++) {
		const struct event *e = source_at(d->source, from = flow_next_unfolded(d, from, by));
		if (!e || dash_shows(d, e))
			return e != NULL;
	}
	return true;
}

void list_window(struct list_window *w, struct dash *d, enum view view, struct list_room room)
{
	uint64_t selected = list_selected(d, view);
	struct filling f = { w, d, view, room, origin(d, selected, -1), origin(d, selected, 1) };
	int *above = rows_above_selection(d, view);
	bool is_placed = *above != LIST_ROW_UNSET && (view == VIEW_FLOW || (!d->playing && !d->follow));
	w->n = 0;
	w->selected = -1;
	w->above = w->below = true;
	if (selected && take_room(&f, selected)) {
		w->row[w->n++] = selected;
		w->selected = 0;
	}
	grow_upwards(&f, is_placed ? *above : room.lines * 2 / 3);
	grow_downwards(&f);
	if (!w->below)
		grow_upwards(&f, GRID_MAX);
	w->above = w->above && continues(d, view, f.first, -1);
	w->below = w->below && continues(d, view, f.last, 1);
	if (w->selected >= 0 && (is_placed || view == d->view))
		*above = w->selected;
}

/* --- keys --- */

void list_select(struct dash *d, uint64_t row)
{
	enum view view = list_view(d);
	uint64_t event = list_event(d, view, row);
	d->playing = d->follow = false;
	if (view == VIEW_SCORE)
		d->evidence = (int)row - 1;
	if (event)
		dash_goto(d, event);
}

bool list_move(struct dash *d, int by)
{
	enum view view = list_view(d);
	int one = by < 0 ? -1 : 1, *above = rows_above_selection(d, view), moved = 0;
	d->playing = d->follow = false;
	uint64_t at = origin(d, list_selected(d, view), one);
	for (uint64_t row; moved != by && (row = list_next(d, view, at, one)); moved += one)
		at = row;
	if (!moved)
		return false;
	list_select(d, at);
	if (*above != LIST_ROW_UNSET)
		*above = int_max(0, *above + moved);
	return true;
}

static uint64_t end_row(struct dash *d, enum view view, int by)
{
	uint64_t beyond = view == VIEW_FLOW ? source_count(d->source) + 1 : UINT64_MAX;
	return list_next(d, view, by < 0 ? 0 : beyond, -by);
}

static void say_empty(struct dash *d)
{
	dash_say(d, true, d->filter.n && d->view != VIEW_SCORE ? "no row matches the filter" : "this view has no rows");
}

/* Without a filter, Flow's ends are those of the run. */
void list_go_to_end(struct dash *d, int by)
{
	enum view view = list_view(d);
	bool whole_run = view == VIEW_FLOW && (!d->filter.n || d->view == VIEW_TIMELINE);
	uint64_t row = !whole_run ? end_row(d, view, by) : by < 0 ? 1 : source_count(d->source);
	if (!row) {
		say_empty(d);
		return;
	}
	list_select(d, row);
	*rows_above_selection(d, view) = by < 0 ? 0 : GRID_MAX;
}

/* From `row` on, up to and including position `last`. */
static uint64_t first_match(struct dash *d, uint64_t row, uint64_t last, int by)
{
	enum view view = list_view(d);
	for (; row && (by > 0 ? row <= last : row >= last); row = list_next(d, view, row, by))
		if (list_row_contains(d, view, row, slice_of(d->find)))
			return row;
	return 0;
}

/* A view that is a picture does not show the row. */
static void say_match(struct dash *d, uint64_t row)
{
	struct buf text = BUF_EMPTY;
	list_print(&text, d, list_view(d), row);
	dash_say(d, false, "found: %s", buf_cstr(&text));
	buf_done(&text);
}

void list_find(struct dash *d, int by)
{
	enum view view = list_view(d);
	d->playing = d->follow = false;
	uint64_t selected = list_selected(d, view), from = origin(d, selected, by);
	uint64_t ahead = first_match(d, list_next(d, view, from, by), by > 0 ? UINT64_MAX : 0, by);
	uint64_t row = ahead ? ahead : first_match(d, end_row(d, view, -by), from, by);
	if (!row) {
		dash_say(d, true, "no match for \"%s\" in %s", d->find, view_name(view));
		return;
	}
	list_select(d, row);
	if (row == selected)
		dash_say(d, false, "this is the only match for \"%s\"", d->find);
	else if (!ahead)
		dash_say(d, false, "the search continued from the %s", by > 0 ? "top" : "bottom");
	else if (view != d->view)
		say_match(d, row);
}

uint64_t list_need_row(struct dash *d)
{
	d->playing = d->follow = false;
	uint64_t row = list_selected(d, list_view(d));
	if (!row && !end_row(d, list_view(d), -1))
		say_empty(d);
	else if (!row)
		dash_say(d, true, "no row is selected; Down selects the next one");
	return row;
}

bool list_need_event(struct dash *d)
{
	uint64_t row = list_need_row(d), event = list_event(d, list_view(d), row);
	if (event)
		dash_goto(d, event);
	else if (row)
		dash_say(d, true, "the selected row is not an event");
	return event != 0;
}

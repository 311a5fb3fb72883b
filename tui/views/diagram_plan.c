/* diagram_plan.c - gives each entry of an excerpt its row, and chooses the rows that are shown. */
#include <stdlib.h>

#include "base/compare.h"
#include "diagram.h"

enum { NEARBY = 256, PITCH_MAX = 3, SPACED_ROWS_MIN = 10, SMALL_SCREEN_ROWS = 14 };

/* Entries of one instant share rows where their columns allow it. */
struct packer {
	struct diagram *d;
	uint64_t *used;                /* owned; by row, a bit for each column */
	bool *begins_instant;          /* owned; by row */
	int next_row[DIAGRAM_COLUMNS]; /* below the column's latest entry */
	int instant_row, instant_entry;
};

static bool list_columns(struct diagram *d, const struct lanes *lanes, int max_columns)
{
	bool used[NODES_MAX + SERVICES] = { 0 };
	for (const struct excerpt_entry *e = d->x->entry; e < d->x->entry + d->x->entries; e++)
		if (e->kind == EXCERPT_MESSAGE || e->kind == EXCERPT_CLIENT)
			used[e->src] = used[e->dst] = true;
	for (int lane = 0; lane < lanes->nodes + SERVICES; lane++) {
		if (lane >= lanes->nodes && !used[lane])
			continue;
		if (d->columns >= max_columns || d->columns == DIAGRAM_COLUMNS)
			return false;
		d->column[lane] = d->columns;
		d->lane[d->columns++] = lane;
	}
	return true;
}

/* A horizontal arrow would show the message as arriving before something that in truth came first. */
static bool is_delayed(const struct excerpt *x, int i)
{
	const struct excerpt_entry *m = &x->entry[i];
	int64_t end_ns = m->fate == MESSAGE_FLYING ? INT64_MAX : m->end_ns;
	if (m->fate == MESSAGE_LOST || m->src == m->dst)
		return false;
	for (int k = i + 1; k < x->entries && k <= i + NEARBY && x->entry[k].t_ns < end_ns; k++) {
		const struct excerpt_entry *e = &x->entry[k];
		if (e->kind == EXCERPT_ARRIVAL ? e->dst == m->dst && x->entry[e->sent].t_ns > m->t_ns :
		    e->src == m->dst && e->t_ns > m->t_ns && *e->label)
			return true;
	}
	return false;
}

static uint64_t span(int a, int b)
{
	return (UINT64_C(2) << (a > b ? a : b)) - (UINT64_C(1) << (a < b ? a : b));
}

/* The first row of this instant, below the earlier entries of `column`, in which all of `columns` are free. */
static int take_row(struct packer *p, int column, uint64_t columns)
{
	int row = int_max(p->next_row[column], p->instant_row);
	while (p->used[row] & columns)
		row++;
	p->used[row] |= columns;
	p->d->occupants[row]++;
	p->next_row[column] = row + 1;
	p->d->rows = row >= p->d->rows ? row + 1 : p->d->rows;
	return row;
}

/* Places a message, with the copies that its sender sends to other nodes before it does anything else. */
static void place_arrow(struct packer *p, int i)
{
	struct diagram *d = p->d;
	const struct excerpt_entry *entry = d->x->entry, *m = &entry[i];
	int from = d->column[m->src], end = i;
	uint64_t receivers = 0, columns = 0;
	for (; end < d->x->entries && end <= i + NEARBY; end++) {
		const struct excerpt_entry *e = &entry[end];
		if (e->t_ns != m->t_ns || (e->src == m->src && e->kind == EXCERPT_CELL))
			break;
		if (e->kind != EXCERPT_MESSAGE || e->src != m->src || strcmp(e->label, m->label) != 0 ||
			e->altered != m->altered)
			continue;
		int to = d->column[e->dst];
		if (d->place[end].row >= 0 || (receivers >> to & 1) || (end > i && (to == from || m->src == m->dst)))
			continue;
		receivers |= UINT64_C(1) << to;
		columns |= span(from, to);
		d->place[end].copy_of = i;
		d->place[end].delayed = is_delayed(d->x, end);
	}
	int row = take_row(p, from, columns);
	for (int k = i; k < end; k++)
		if (d->place[k].copy_of == i)
			d->place[k].row = row;
	d->occupants[row] += __builtin_popcountll(receivers) - 1;
}

/* The label of an arrival is in the gap beside its receiver. */
static void place_arrival(struct packer *p, int sent)
{
	const struct excerpt_entry *m = &p->d->x->entry[sent];
	int from = p->d->column[m->src], to = p->d->column[m->dst];
	p->d->place[sent].end_row = take_row(p, to, span(to, from < to ? to - 1 : to + 1));
}

static void place_entry(struct packer *p, int i)
{
	struct diagram *d = p->d;
	const struct excerpt_entry *e = &d->x->entry[i];
	bool is_command = e->kind == EXCERPT_COMMAND || e->kind == EXCERPT_LINKS;
	if (is_command || e->t_ns != d->x->entry[p->instant_entry].t_ns) {
		p->instant_entry = i;
		p->instant_row = d->rows;
		p->begins_instant[d->rows] = true;
	}
	if (e->kind == EXCERPT_MESSAGE) {
		if (d->place[i].row < 0)
			place_arrow(p, i);
	} else if (e->kind == EXCERPT_ARRIVAL) {
		if (d->place[e->sent].delayed)
			place_arrival(p, e->sent);
	} else if (e->kind == EXCERPT_LINKS) {
		d->place[i].row = take_row(p, 0, UINT64_MAX);
	} else if (!*e->label) {
		d->place[i].row = d->rows;
	} else {
		d->place[i].row = take_row(p, d->column[e->src], UINT64_C(1) << d->column[e->src]);
	}
}

/* Commands in a row, such as a request to each node, begin one episode. */
static bool begins_episode(const struct diagram *d, int i, int64_t *latest_ns)
{
	const struct excerpt_entry *e = &d->x->entry[i];
	if ((e->kind != EXCERPT_COMMAND && e->kind != EXCERPT_LINKS) || e->t_ns == *latest_ns || d->place[i].row >= d->rows)
		return false;
	*latest_ns = e->t_ns;
	return true;
}

/* The first row of the earliest episode from which on all rows fit; -1 if even the latest does not. */
static int first_row_within(const struct diagram *d, int rows)
{
	int64_t latest_ns = -1;
	if (d->rows <= rows)
		return 0;
	for (int i = 0; i < d->x->entries; i++)
		if (begins_episode(d, i, &latest_ns) && d->rows - d->place[i].row <= rows)
			return d->place[i].row;
	return -1;
}

/* Blank lines between the rows help the reader, unless they leave fewer rows than a small screen has. */
static void choose_rows(struct diagram *d, int lines)
{
	int spaced = (lines + 1) / 2;
	int rows = int_max(spaced, SMALL_SCREEN_ROWS);
	d->first_row = spaced >= SPACED_ROWS_MIN ? first_row_within(d, rows) : -1;
	if (d->first_row < 0)
		d->first_row = first_row_within(d, lines);
	if (d->first_row < 0)
		d->first_row = d->rows - lines;
}

/* The rows are spread evenly. Lines that are left over separate the latest instants. */
static void spread_rows(struct diagram *d, const bool *begins_instant, int lines)
{
	int steps = d->rows - d->first_row - 1, pitch = PITCH_MAX;
	while (pitch > 1 && steps * pitch >= lines)
		pitch--;
	int spare = pitch < PITCH_MAX ? lines - 1 - steps * pitch : 0, instants = 0;
	for (int row = d->first_row + 1; row < d->rows; row++)
		instants += begins_instant[row];
	d->line = xcalloc((size_t)d->rows + 1, sizeof *d->line);
	for (int row = 0; row <= d->rows; row++) {
		if (row <= d->first_row)
			d->line[row] = row < d->first_row ? -1 : 0;
		else
			d->line[row] = d->line[row - 1] + pitch + (begins_instant[row] && instants-- <= spare);
	}
}

bool diagram_plan(struct diagram *d, const struct excerpt *x, const struct lanes *lanes, int max_columns, int lines)
{
	*d = (struct diagram){ .x = x };
	if (lines < 1 || !list_columns(d, lanes, max_columns))
		return false;
	size_t most = 2 * (size_t)x->entries + 1;
	struct packer p = { .d = d, .used = xcalloc(most, sizeof *p.used), .begins_instant = xcalloc(most, sizeof(bool)) };
	d->occupants = xcalloc(most, sizeof *d->occupants);
	d->place = xcalloc((size_t)x->entries + 1, sizeof *d->place);
	for (int i = 0; i < x->entries; i++)
		d->place[i] = (struct diagram_place){ .row = -1, .end_row = -1, .copy_of = -1 };
	for (int i = 0; i < x->entries; i++)
		place_entry(&p, i);
	p.instant_row = d->rows;
	for (int i = 0; i < x->entries; i++)
		if (d->place[i].delayed && d->place[i].end_row < 0)
			place_arrival(&p, i);
	choose_rows(d, lines);
	spread_rows(d, p.begins_instant, lines);
	free(p.used);
	free(p.begins_instant);
	return true;
}

void diagram_done(struct diagram *d)
{
	free(d->place);
	free(d->occupants);
	free(d->line);
	*d = (struct diagram){ 0 };
}

#include "view_board.h"

#include <stdio.h>

#include "base/compare.h"
#include "base/text.h"

enum {
	HEAD_LEAST = 12, HEAD_MOST = 28, CUT_OFF_W = 19, TRACK_W = 5, NOTE_FROM_W = 70, GROUP_NAMES_FROM_W = 90,
	LOST_W = 14, LOST_NAMED_W = 26, GROUP_GAP = 2, CELL_LEAST = 5, CELL_MOST = 16, CELL_LARGE = 14, CELL_FILLED = 34,
	ASKS_LEAST = 2, ASKS_LIVE = 5, ASKS_MOST = 6, ASKS_ALONE = 8, TALL_USUAL = 3
};

/* --- who reaches whom --- */

static void find_parts(struct board_plan *p)
{
	p->parts = reachability_sides(p->m, p->l->nodes, p->side, p->order);
	for (int place = 0; place < p->l->nodes; place++)
		p->part[place] = p->side[p->order[place]];
}

/* --- lines --- */

static int lines_of(const struct board_plan *p)
{
	int cuts = p->parts - 1;
	return 1 + p->l->nodes * p->pitch - (p->pitch > p->tall) + cuts * (1 + 2 * p->gap) + (p->odd >= 0) +
		(p->asks ? p->asks + 1 : 0);
}

static const struct row_size { int tall, pitch, gap; } row_sizes[] = {
	{ 7, 8, 0 }, { 5, 6, 0 }, { 3, 4, 0 }, { 3, 3, 0 }, { 1, 2, 1 }, { 1, 2, 0 }, { 1, 1, 0 },
};

static bool try_size(struct board_plan *p, const struct row_size *size, int h)
{
	p->tall = size->tall;
	p->pitch = size->pitch;
	p->gap = size->gap;
	return lines_of(p) <= h;
}

/* The largest size that has room for one partition and a few requests, whether or not there are any yet. */
static size_t usual_size(struct board_plan usual)
{
	size_t i = 0;
	usual.parts = 1 + (usual.l->nodes > 1);
	usual.asks = usual.style.live ? ASKS_LIVE : ASKS_LEAST;
	usual.odd = -1;
	if (usual.style.live && !try_size(&usual, &(struct row_size){ 1, 2, 0 }, usual.r.h))
		usual.asks = ASKS_LEAST;
	while (i + 1 < ARRAY_LEN(row_sizes) && ((row_sizes[i].tall > TALL_USUAL && !usual.style.fill) ||
	       !try_size(&usual, &row_sizes[i], usual.r.h - usual.style.spare)))
		i++;
	return i;
}

static int listed(const struct board_plan *p)
{
	return p->style.log_lines ? p->style.log_lines : p->b->asks;
}

/* Further sides take the line of the older request before they make the rows smaller. */
static void choose_lines(struct board_plan *p)
{
	int asks = listed(p) < ASKS_LEAST ? listed(p) : ASKS_LEAST;
	for (size_t i = usual_size(*p); i < ARRAY_LEN(row_sizes); i++) {
		int fewest = asks > 0 && i + 1 < ARRAY_LEN(row_sizes);
		for (p->asks = asks; p->asks >= fewest; p->asks--)
			if (try_size(p, &row_sizes[i], p->r.h))
				return;
	}
	p->turned = true;
	p->asks = asks;
}

static void fill_with_asks(struct board_plan *p)
{
	int most = p->b->columns ? ASKS_MOST : ASKS_ALONE;
	while (p->asks > 0 && p->asks < listed(p) && (p->asks < most || p->style.log_lines) &&
	       lines_of(p) < p->r.h)
		p->asks++;
}

/* --- columns --- */

static int group_width(const struct board_plan *p)
{
	char name[GROUP_NAME];
	int w = (int)strlen(lab_group_name(p->style.terms, 0, p->r.w < GROUP_NAMES_FROM_W, name));
	return w ? w + 2 : 0;
}

/* A blocked link within a side, which is named below a node. */
static bool has_gap(const struct board_plan *p)
{
	for (int a = 0; a < p->l->nodes; a++)
		for (int b = 0; b < p->l->nodes; b++)
			if (a != b && p->side[a] == p->side[b] && link_is_blocked(p->m, a, b))
				return true;
	return false;
}

static int head_width(const struct board_plan *p)
{
	int most = HEAD_LEAST;
	for (int i = 0; i < p->l->nodes; i++) {
		const struct board_row *r = &p->b->row[i];
		int n = (int)strlen(lane_name(p->l, i)) + 3;
		if (!r->started)
			n += (int)sizeof PLAN_NOT_STARTED;
		if (r->leads)
			n += 2;
		n += (int)text_columns(slice_of(lab_role(p->style.terms, r->role))) + (*r->role != '\0');
		if (r->term >= 0)
			n += snprintf(NULL, 0, "%s %d", p->style.terms->term, r->term) + 1;
		if (*r->note && p->r.w >= NOTE_FROM_W)
			n += (int)text_columns(slice_of(r->note)) + 1;
		most = n > most ? n : most;
	}
	if (most < CUT_OFF_W && has_gap(p))
		most = CUT_OFF_W;
	return most < HEAD_MOST ? most : HEAD_MOST;
}

static bool of_nodes(const struct board_plan *p, const struct board_column *c)
{
	return lane_is_node(p->l, lane_find(p->l, slice_of(c->name)));
}

static bool has_digit(const char *text)
{
	return strpbrk(text, "0123456789") != NULL;
}

/* The width that shows a column's name and cells whole, including the cells' edges and the gap after them. With
 * `numbers_only`, cells without digits do not count. */
static int column_width(const struct board_plan *p, int column, bool numbers_only)
{
	int w = int_max(CELL_LEAST, (int)text_columns(slice_of(p->b->column[column].name)) + 1);
	for (int n = 0; n < p->b->nodes; n++) {
		const char *text = board_cell(p->b, n, column)->text;
		if (!numbers_only || has_digit(text))
			w = int_max(w, (int)text_columns(slice_of(text)) + 3);
	}
	return w;
}

int plan_subscript(const struct board_plan *p, int node, int column, char digits[PLAN_SUBSCRIPT])
{
	const struct board_cell *c = board_cell(p->b, node, column);
	int number = p->b->tone[c->tone].number;
	*digits = '\0';
	if (!c->held || !c->tone || number < 0 || p->b->group[p->b->column[column].group].votes)
		return 0;
	return snprintf(digits, PLAN_SUBSCRIPT, "%d", number);
}

/* The width that also shows every subscript of a column; 0 if it has none. */
static int subscript_width(const struct board_plan *p, int column)
{
	char digits[PLAN_SUBSCRIPT];
	int w = 0;
	for (int node = 0; node < p->b->nodes; node++) {
		int n = plan_subscript(p, node, column, digits);
		int beside = p->tall > 1 ? 0 : (int)text_columns(slice_of(board_cell(p->b, node, column)->text)) + 1;
		w = n ? int_max(w, beside + n + 3) : w;
	}
	return w;
}

int plan_heading(const struct board_plan *p, int column, char heading[PLAN_HEADING])
{
	const struct board_column *c = &p->b->column[column];
	const struct board_group *g = &p->b->group[c->group];
	if (g->votes)
		snprintf(heading, PLAN_HEADING, "vote in %s %s", p->style.terms->term, c->name);
	else if (!*g->what || strcmp(g->what, c->name) == 0)
		snprintf(heading, PLAN_HEADING, "%s", c->name);
	else
		snprintf(heading, PLAN_HEADING, "%s %s", g->what, c->name);
	return (int)text_columns(slice_of(heading));
}

/* Including the gap after the column, and in a filled table some more between headings. */
static int heading_width(const struct board_plan *p, int column)
{
	char heading[PLAN_HEADING];
	return plan_heading(p, column, heading) + 1 + p->style.fill;
}

/* A cell is as wide as the longest text in its group: so nothing moves when one changes. */
static int cell_width(const struct board_plan *p, int group)
{
	int most = 0, with_subscript = 0;
	for (int i = 0; i < p->b->columns; i++) {
		if (p->b->column[i].group != group)
			continue;
		with_subscript = int_max(with_subscript, subscript_width(p, i));
		most = int_max(most, (int)text_columns(slice_of(p->b->column[i].name)));
		for (int n = 0; n < p->b->nodes; n++)
			most = int_max(most, (int)text_columns(slice_of(board_cell(p->b, n, i)->text)));
	}
	most = int_max(most + 3 + (most < 3), with_subscript);
	return p->style.large && most < CELL_LARGE ? CELL_LARGE : most;
}

static uint32_t changed_ms(const struct board *b, int column)
{
	uint32_t last = 0;
	for (int n = 0; n < b->nodes; n++)
		last = board_cell(b, n, column)->since_ms > last ? board_cell(b, n, column)->since_ms : last;
	return last;
}

/* How much a column is worth its room. Of a log it is the end that counts; of other things, what changed last. */
static uint64_t worth(const struct board_plan *p, int column)
{
	const struct board_column *c = &p->b->column[column];
	if (p->style.first >= 0)
		return (uint64_t)(column < p->style.first ? column : 2 * BOARD_COLUMNS - column);
	bool ordered = c->numbered && !of_nodes(p, c);
	bool held = false;
	for (int node = 0; node < p->b->nodes; node++)
		held |= board_cell(p->b, node, column)->held != HELD_NOT;
	if (!held)
		return c->born;
	uint64_t age = ordered ? (uint64_t)(c->number & 0xffffffff) : changed_ms(p->b, column);
	return (column == p->odd ? UINT64_C(1) << 60 : 0) | (p->b->group[c->group].votes ? 0 : UINT64_C(1) << 50) | age;
}

struct column_choice {
	bool in[BOARD_COLUMNS];
	int w[BOARD_COLUMNS];
	int heading_w[BOARD_COLUMNS]; /* the first column that is shown of a group is at least this wide */
};

/* Before a group's first column; `previous` is the group on its left, or -1. */
static int gap_after(int previous)
{
	return previous < 0 ? TRACK_W - 1 : GROUP_GAP;
}

static int width_of(const struct board_plan *p, const struct column_choice *c)
{
	int w = 0, group = -1;
	for (int i = 0; i < p->b->columns; i++) {
		if (!c->in[i])
			continue;
		w += p->b->column[i].group == group ? c->w[i] : gap_after(group) + int_max(c->w[i], c->heading_w[i]);
		group = p->b->column[i].group;
	}
	return w;
}

/* Narrows all columns evenly until they fit, but none below its `least` width. */
static void narrow(const struct board_plan *p, struct column_choice *c, const int *least, int room)
{
	for (bool changed = true; changed && width_of(p, c) > room;) {
		changed = false;
		for (int i = 0; i < p->b->columns; i++)
			if (c->w[i] > least[i]) {
				c->w[i]--;
				changed = true;
			}
	}
}

int plan_lost(const struct board_plan *p, int node, int beside, char text[PLAN_LOST])
{
	const struct board_row *r = &p->b->row[node];
	char heading[PLAN_HEADING] = "";
	*text = '\0';
	for (int i = 0; i < p->b->columns; i++) {
		if (p->b->column[i].born != r->lost_column || !strcmp(board_cell(p->b, node, i)->text, r->lost))
			continue;
		if (i != beside)
			plan_heading(p, i, heading);
		if (!board_cell(p->b, node, i)->held && !strcmp(p->b->column[i].name, r->lost)) /* an element of a set */
			snprintf(text, PLAN_LOST, "lost %s", r->lost);
		else
			snprintf(text, PLAN_LOST, "%s%swas %s", heading, *heading ? " " : "", r->lost);
	}
	return (int)text_columns(slice_of(text));
}

/* Room on the right for replaced values, once there are any. A filled table leaves no more than they need. */
static int lost_width(const struct board_plan *p)
{
	char text[PLAN_LOST];
	int w = 0;
	for (int n = 0; n < p->b->nodes; n++)
		if (*p->b->row[n].lost)
			w = int_max(w, plan_lost(p, n, p->b->columns - 1, text) + 1 + 2 * p->b->row[n].lost_settled);
	return w > LOST_NAMED_W ? LOST_NAMED_W : w && !p->style.fill ? int_max(w, LOST_W) : w;
}

static bool is_current_term(const struct board *b, int column)
{
	for (int node = 0; node < b->nodes; node++)
		if (b->row[node].term == b->column[column].number)
			return true;
	return false;
}

/* A filled table has the votes of the nodes' current terms, and earlier ones within a third of its width. */
static void drop_old_votes(const struct board_plan *p, struct column_choice *c, int room)
{
	for (int i = p->b->columns - 1, used = 0; i >= 0; i--)
		if (p->b->group[p->b->column[i].group].votes) {
			c->in[i] = used == 0 || used + c->heading_w[i] <= room / 3 || (p->style.live && is_current_term(p->b, i));
			c->w[i] = int_max(c->w[i], c->heading_w[i]);
			used += c->heading_w[i];
		}
}

/* Gives up padding first, then subscripts, then the ends of long words and of the states of cluster members. Numbers
 * stay whole. If columns must be left out even so, the others get their subscripts back. */
static void choose_widths(const struct board_plan *p, struct column_choice *c, int room)
{
	int padded[BOARD_GROUPS], least[BOARD_COLUMNS], votes_w = 0;
	for (int i = 0; i < p->b->columns; i++)
		votes_w += p->b->group[p->b->column[i].group].votes ? heading_width(p, i) : 0;
	for (int g = 0; g < p->b->groups; g++)
		padded[g] = cell_width(p, g);
	for (int i = 0; i < p->b->columns; i++) {
		c->in[i] = true;
		c->heading_w[i] = heading_width(p, i);
		c->w[i] = padded[p->b->column[i].group];
		if (!p->b->group[p->b->column[i].group].votes || votes_w <= room / 3)
			c->w[i] = int_max(c->w[i], c->heading_w[i]);
		least[i] = int_max(column_width(p, i, false), subscript_width(p, i));
	}
	if (p->style.fill && p->style.first < 0)
		drop_old_votes(p, c, room);
	narrow(p, c, least, room - lost_width(p));
	for (int i = 0; i < p->b->columns; i++)
		least[i] = column_width(p, i, false);
	narrow(p, c, least, room - lost_width(p));
	if (width_of(p, c) <= room)
		return;
	for (int i = 0; i < p->b->columns; i++)
		if (of_nodes(p, &p->b->column[i]))
			least[i] = column_width(p, i, true);
		else if (least[i] > CELL_MOST)
			least[i] = int_max(CELL_MOST, column_width(p, i, true));
	narrow(p, c, least, room);
	bool too_wide = width_of(p, c) > room;
	for (int i = 0; i < p->b->columns && too_wide; i++)
		if (!of_nodes(p, &p->b->column[i]) && c->w[i] >= column_width(p, i, false))
			c->w[i] = int_max(c->w[i], subscript_width(p, i));
}

void plan_rank(const struct board_plan *p, int rank[BOARD_COLUMNS])
{
	uint64_t value[BOARD_COLUMNS];
	for (int i = 0; i < p->b->columns; i++) {
		uint64_t mine = worth(p, i);
		int at = i;
		for (; at > 0 && value[at - 1] < mine; at--) {
			value[at] = value[at - 1];
			rank[at] = rank[at - 1];
		}
		value[at] = mine;
		rank[at] = i;
	}
}

/* Widens the narrowest columns while there is room. Votes are short and secondary, and keep their width. */
static void widen(const struct board_plan *p, struct column_choice *c, int room)
{
	for (int w = CELL_LEAST; w <= CELL_FILLED; w++) {
		struct column_choice wider = *c;
		for (int i = 0; i < p->b->columns; i++)
			if (!p->b->group[p->b->column[i].group].votes)
				wider.w[i] = int_max(wider.w[i], w);
		if (width_of(p, &wider) > room)
			return;
		*c = wider;
	}
}

/* The first column of a group always names the group. The others do if all of them have room for it. */
static void place_columns(struct board_plan *p, const struct column_choice *c)
{
	bool narrow_group[BOARD_GROUPS] = { false };
	int x = p->r.x + 1 + p->head_w, group = -1;
	for (int i = 0; i < p->b->columns; i++)
		narrow_group[p->b->column[i].group] |= c->in[i] && c->w[i] < c->heading_w[i] + !p->style.fill;
	for (int i = 0; i < p->b->columns; i++) {
		if (!c->in[i])
			continue;
		bool first = p->b->column[i].group != group;
		x += first ? gap_after(group) : 0;
		group = p->b->column[i].group;
		p->column[p->columns] = i;
		p->named[p->columns] = first || !narrow_group[group];
		p->x[p->columns] = x;
		p->w[p->columns] = first ? int_max(c->w[i], c->heading_w[i]) : c->w[i];
		x += p->w[p->columns++];
	}
}

static void choose_columns(struct board_plan *p, int room)
{
	struct column_choice c = { { false }, { 0 }, { 0 } };
	int rank[BOARD_COLUMNS] = { 0 };
	plan_rank(p, rank);
	choose_widths(p, &c, room);
	for (int n = p->b->columns - 1; n >= 0 && (n >= PLAN_COLUMNS || width_of(p, &c) > room); n--)
		c.in[rank[n]] = false;
	if (p->style.fill)
		widen(p, &c, room - lost_width(p));
	place_columns(p, &c);
}

int plan_width(const struct board_plan *p)
{
	int last = p->columns - 1;
	bool complete = !p->turned && last >= 0 && p->columns == p->b->columns;
	return complete ? p->x[last] + p->w[last] + 1 + lost_width(p) - p->r.x : p->r.w;
}

static void choose_colours(struct board_plan *p)
{
	for (int i = 0; i <= p->columns; i++)
		for (int node = 0; node < p->b->nodes; node++) {
			uint8_t tone = i < p->columns ? board_cell(p->b, node, p->column[i])->tone : p->b->row[node].tone;
			palette_add(&p->palette, tone, tone, i);
		}
}

/* Only the nodes of one replica group must agree. */
static void find_odd(struct board_plan *p)
{
	int nodes = p->b->nodes, size = p->style.terms->group_size ? p->style.terms->group_size : nodes;
	for (p->odd = 0; p->odd < p->b->columns; p->odd++)
		for (p->odd_from = 0; p->odd_from < nodes; p->odd_from += size) {
			p->odd_to = p->odd_from + size < nodes ? p->odd_from + size : nodes;
			if (board_disagrees(p->b, p->odd, p->odd_from, p->odd_to))
				return;
		}
	p->odd = -1;
}

void board_plan(struct board_plan *p, const struct board *b, const struct moment *m, const struct lanes *l,
	struct rect r, bool large)
{
	struct board_style style = { .terms = lab_terms_of(SLICE(""), SLICE("")), .large = large, .first = -1 };
	board_plan_styled(p, b, m, l, r, style);
}

void board_plan_styled(struct board_plan *p, const struct board *b, const struct moment *m, const struct lanes *l,
	struct rect r, struct board_style style)
{
	*p = (struct board_plan){ .b = b, .m = m, .l = l, .r = r, .style = style };
	find_odd(p);
	find_parts(p);
	choose_lines(p);
	if (p->turned)
		return;
	fill_with_asks(p);
	p->group_w = group_width(p);
	p->head_w = p->group_w + head_width(p);
	p->track_w = TRACK_W;
	choose_columns(p, r.w - 2 - p->head_w);
	choose_colours(p);
}

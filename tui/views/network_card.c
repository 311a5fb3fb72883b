/* network_card.c - one node in the graph: its name and role, its main timer and its latest data. */
#include <stdio.h>

#include "base/text.h"
#include "network.h"

enum { SPAN_W = 6 };

void network_draw_timer(const struct cluster_state *s, int node, const struct pending_timer *t, struct rect r)
{
	int64_t now_ns = s->d->t_ns < t->stopped_ns ? s->d->t_ns : t->stopped_ns;
	int64_t passed = drift_local_span(s->moment->clock[node].drift_ppm, now_ns - t->set_ns);
	int64_t left = passed < 0 ? t->length_ns : passed < t->length_ns ? t->length_ns - passed : 0;
	int bar = r.w > SPAN_W ? r.w - SPAN_W : 0;
	int full = left ? 1 + (int)((double)(left - 1) / (double)t->length_ns * bar) : 0;
	int look = left < t->length_ns / 4 ? LOOK_YELLOW : LOOK_BLUE;
	struct buf text = BUF_EMPTY;
	for (int i = 0; i < bar; i++)
		grid_put(s->g, r.x + i, r.y, i < full ? look : LOOK_DIM,
			i < full ? (s->g->ascii ? '=' : 0x2501) : grid_glyph(s->g, GLYPH_DASH));
	print_span(&text, left);
	grid_printf(s->g, r.x + bar, r.y, r.w - bar, LOOK_PLAIN, "%*s", SPAN_W, buf_cstr(&text));
	buf_done(&text);
}

/* The longest of the node's own timers: an election timeout rather than a retransmission. */
static const struct pending_timer *main_timer(const struct node_traffic *n)
{
	const struct pending_timer *best = NULL;
	for (const struct pending_timer *t = n->timer; t < n->timer + n->timers; t++)
		if (!t->internal && (!best || t->length_ns > best->length_ns))
			best = t;
	return best;
}

/* The column of the node's cell that changed last; -1 if it has none. Votes count only where there is nothing else. */
static int latest_column(const struct board *b, int node)
{
	int best = -1;
	uint64_t best_rank = 0;
	for (int i = 0; i < b->columns; i++) {
		const struct board_cell *c = board_cell(b, node, i);
		uint64_t rank = (uint64_t)!b->group[b->column[i].group].votes << 32 | c->since_ms;
		if (c->held != HELD_NOT && c->held != HELD_FOLDED && rank >= best_rank) {
			best = i;
			best_rank = rank;
		}
	}
	return best;
}

static void draw_data(const struct cluster_state *s, int node, struct rect r)
{
	int i = latest_column(s->board, node);
	if (i < 0)
		return;
	const struct board_column *column = &s->board->column[i];
	const struct board_group *group = &s->board->group[column->group];
	const struct board_cell *c = board_cell(s->board, node, i);
	struct buf b = BUF_EMPTY;
	if (group->votes) {
		grid_printf(s->g, r.x, r.y, r.w, LOOK_DIM, "voted for %s", c->text);
		return;
	}
	buf_printf(&b, "%s: %s%s", column->name, c->text,
		c->held == HELD_SETTLED ? utf8_or(s->g, " \xe2\x9c\x93", " +") : "");
	bool named = (int)(text_columns(slice_of(group->what)) + 1 + text_columns(buf_as_slice(&b))) <= r.w;
	int tone = c->tone ? c->tone : (int)(column->born % BOARD_TONES) + 1;
	int look = s->moment->node[node].life == LIFE_DOWN ? LOOK_DIM : look_tone(tone);
	grid_printf(s->g, r.x, r.y, r.w, look, "%s%s%s", named ? group->what : "", named ? " " : "", buf_cstr(&b));
	buf_done(&b);
}

/* The longest form that fits, from "group 1 term 3" to "g1 t3". In a lab with groups, the last one is "g1". */
static void print_term(const struct cluster_state *s, int node, int room, char *tag, size_t cap)
{
	int term = s->board->row[node].term;
	for (int form = 0; form < 4 && (form == 0 || (int)strlen(tag) >= room); form++) {
		char group[GROUP_NAME];
		const char *gap = *lab_group_name(s->terms, node, form > 0, group) ? " " : "";
		if (term < 0 || (form == 3 && *group))
			snprintf(tag, cap, "%s", group);
		else if (form < 2)
			snprintf(tag, cap, "%s%s%s %d", group, gap, s->terms->term, term);
		else
			snprintf(tag, cap, "%s%s%c%d", group, gap, s->terms->term[0], term);
	}
}

/* The node's ID, or its group and term, at the right end of its title, if there is room. */
static void draw_tag(const struct cluster_state *s, int node, struct rect r, int look, int used)
{
	char tag[2 * GROUP_NAME] = "";
	int id = s->traffic->lookup.contact[node].id;
	if (id >= 0)
		snprintf(tag, sizeof tag, "ID %d", id);
	else
		print_term(s, node, r.w - used, tag, sizeof tag);
	int w = (int)strlen(tag);
	if (w > 0 && w < r.w - used)
		grid_str(s->g, r.x + r.w - w - (w + 1 < r.w - used), r.y, w, look, tag);
}

static void draw_title(const struct cluster_state *s, const struct network_layout *l, int node, struct rect r)
{
	struct node_status status = node_status(s, node);
	int look = (*status.sign ? status.look | LOOK_STRONG : LOOK_DIM) | LOOK_REVERSE;
	const char *name = lane_name(s->lanes, node);
	if (strcmp(status.word, "candidate") == 0)
		look = LOOK_YELLOW | LOOK_REVERSE;
	if (!l->circle)
		look = status.look | dash_selection_look(s->d, node);
	grid_fill(s->g, r, look, ' ');
	if (l->circle && node == s->d->node && !s->d->narration.say)
		grid_put(s->g, r.x, r.y, look, s->g->ascii ? '>' : 0x25b8);
	int x = grid_str(s->g, r.x + l->circle, r.y, r.w - l->circle, look | LOOK_STRONG, name);
	if (!l->words) {
		grid_str(s->g, x, r.y, r.x + r.w - x, look, status.sign);
		return;
	}
	if (*status.word)
		x = grid_printf(s->g, x, r.y, r.x + r.w - x, look, " %s%s%s", status.sign,
			*status.sign && r.w > 14 ? " " : "", status.word);
	draw_tag(s, node, r, look, x - r.x);
}

void network_draw_card(const struct cluster_state *s, const struct network_layout *l, int lane)
{
	struct rect r = l->card[lane], line = { r.x, r.y, r.w, 1 };
	grid_fill(s->g, r, LOOK_PLAIN, ' ');
	if (!lane_is_node(s->lanes, lane)) {
		grid_fill(s->g, line, LOOK_BLUE | LOOK_REVERSE, ' ');
		grid_str(s->g, r.x + 1, r.y, r.w - 1, LOOK_BLUE | LOOK_REVERSE, lane_name(s->lanes, lane));
		return;
	}
	draw_title(s, l, lane, line);
	const struct pending_timer *timer = main_timer(&s->traffic->node[lane]);
	line.y++;
	if (l->timers && timer) {
		network_draw_timer(s, lane, timer, line);
		line.y++;
	}
	if (l->data)
		draw_data(s, lane, line);
	grid_node_spot(s->g, r, lane);
	if (lane == s->d->node) {
		s->g->cursor_x = r.x;
		s->g->cursor_y = r.y;
	}
}

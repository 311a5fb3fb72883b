/* network_labelled.c - the Network view of a demo's step that has chosen its messages: large cards with the chosen
 * cells and timers, and a label on each of those messages in flight. */
#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/shorten.h"
#include "base/text.h"
#include "screen/overflow.h"
#include "network.h"

enum { CARD_LINES = 6, CARD_MIN_W = 14, CARD_MAX_W = 30, LINK_MIN_H = 5 };
enum { LABELS_MAX = 64, PATH_STEPS = 32, SHIFT_MAX = 2 };

/* --- labels --- */

int network_message_look(const struct excerpt_entry *m)
{
	return (m->altered ? LOOK_RED : look_tone(m->tone)) | LOOK_STRONG;
}

int network_cell_look(int tone, bool settled)
{
	int colour = tone ? look_tone(tone) : settled ? LOOK_GREEN : LOOK_BOLD;
	return colour | LOOK_STRONG | (tone || settled ? LOOK_REVERSE : 0);
}

int network_label_width(const char *before, const char *text, const char *after)
{
	return columns_in(before) + columns_in(text) + columns_in(after) + 2;
}

void network_draw_label(struct grid *g, struct rect r, int look, const char *before, const char *text,
	const char *after)
{
	int w = network_label_width(before, text, after), padding = w <= r.w;
	if (padding)
		r = (struct rect){ r.x + (r.w - w + 1) / 2, r.y, w, 1 };
	grid_fill(g, r, look, ' ');
	int x = grid_str(g, r.x + padding, r.y, r.w, look, before);
	x = overflow_text(g, x, r.y, r.x + r.w - x - columns_in(after), look, text);
	grid_str(g, x, r.y, r.x + r.w - x, look, after);
}

/* --- cards --- */

struct card_line {
	char text[EXCERPT_LABEL];
	const struct pending_timer *timer; /* NULL for a cell */
	int look;
	bool settled;
};

struct card {
	struct card_line line[CARD_LINES];
	int lines, more;
};

struct cell_fields {
	const char *at, *text;
};

static void print_cell_field(struct buf *b, struct slice field, const void *ctx)
{
	const struct cell_fields *cell = ctx;
	buf_str(b, slice_is(field, "at") ? cell->at : slice_is(field, "text") ? cell->text : "nil");
}

static void add_line(struct card *card, struct card_line line, struct buf *text)
{
	shorten_copy(line.text, sizeof line.text, slice_of(buf_cstr(text)));
	text->n = 0;
	if (card->lines < CARD_LINES)
		card->line[card->lines++] = line;
	else
		card->more++;
}

static void read_card(struct card *card, const struct cluster_state *s, int node)
{
	const struct label_lists *lists = &s->d->narration.labels;
	const struct node_traffic *n = &s->traffic->node[node];
	struct buf text = BUF_EMPTY;
	*card = (struct card){ 0 };
	for (const struct pending_timer *t = n->timer; t < n->timer + n->timers; t++)
		if (label_list_find(lists->timers, slice_of(t->name), "").s)
			add_line(card, (struct card_line){ .timer = t }, &text);
	struct slice label = label_list_find(lists->cells, SLICE("state"), "{role}");
	const struct event *report = label.s ? source_at(s->d->source, s->moment->node[node].report) : NULL;
	if (report) {
		excerpt_print_label(&text, label, report->text);
		add_line(card, (struct card_line){ .look = LOOK_BOLD }, &text);
	}
	for (int i = 0; i < s->board->columns; i++) {
		const struct board_column *column = &s->board->column[i];
		const struct board_cell *c = board_cell(s->board, node, i);
		label = label_list_find(lists->cells, slice_of(s->board->group[column->group].what), "{at} {text}");
		if (!label.s || c->held == HELD_NOT || c->held == HELD_FOLDED)
			continue;
		bool settled = c->held == HELD_SETTLED;
		label_expand(&text, label, print_cell_field, &(struct cell_fields){ column->name, c->text });
		add_line(card, (struct card_line){ .look = network_cell_look(c->tone, settled), .settled = settled }, &text);
	}
	buf_done(&text);
}

static const char *sign_of(const struct cluster_state *s, const struct card_line *line)
{
	return line->settled ? utf8_or(s->g, " \xe2\x9c\x93", " +") : "";
}

static void draw_line(const struct cluster_state *s, const struct card_line *line, int node, struct rect r)
{
	if (line->timer)
		network_draw_timer(s, node, line->timer, r);
	else
		network_draw_label(s->g, r, s->moment->node[node].life == LIFE_DOWN ? LOOK_DIM : line->look, "", line->text,
			sign_of(s, line));
}

static int line_width(const struct cluster_state *s, const struct card_line *line)
{
	return line->timer ? CARD_MAX_W : network_label_width("", line->text, sign_of(s, line));
}

/* The width of all of a card's lines, side by side. Short cells share a line. */
static int joined_width(const struct cluster_state *s, const struct card *card)
{
	int w = card->more ? CARD_MAX_W : -1;
	for (int i = 0; i < card->lines; i++)
		w += line_width(s, &card->line[i]) + 1;
	return w;
}

static void draw_joined(const struct cluster_state *s, const struct card *card, int node, struct rect r)
{
	int x = r.x + (r.w - joined_width(s, card)) / 2;
	for (const struct card_line *line = card->line; line < card->line + card->lines; line++) {
		draw_line(s, line, node, (struct rect){ x, r.y, line_width(s, line), 1 });
		x += line_width(s, line) + 1;
	}
}

static void draw_card_lines(const struct cluster_state *s, const struct card *card, int node, struct rect r)
{
	if (r.h < 1)
		return;
	if (card->lines > r.h && joined_width(s, card) <= r.w) {
		draw_joined(s, card, node, r);
		return;
	}
	int shown = card->lines + card->more > r.h ? r.h - 1 : card->lines;
	for (int i = 0; i < shown; i++)
		draw_line(s, &card->line[i], node, (struct rect){ r.x, r.y + i, r.w, 1 });
	if (shown < card->lines + card->more)
		overflow_count(s->g, r.x, r.y + shown, r.w, card->lines + card->more - shown, "");
}

struct card_size {
	int w, lines;
	bool framed;
};

static void draw_card(const struct cluster_state *s, const struct network_layout *l, int lane, struct card_size size)
{
	struct rect r = l->card[lane];
	struct network_layout title = { .circle = true, .words = true };
	struct card card = { 0 };
	grid_fill(s->g, r, LOOK_PLAIN, ' ');
	if (size.framed)
		grid_frame(s->g, r, LOOK_DIM, NULL);
	title.card[lane] = (struct rect){ r.x, r.y, r.w, 1 };
	network_draw_card(s, &title, lane);
	if (lane_is_node(s->lanes, lane))
		read_card(&card, s, lane);
	draw_card_lines(s, &card, lane, (struct rect){ r.x + size.framed, r.y + 1, r.w - 2 * size.framed, size.lines });
}

/* The largest cards that leave room for the links. `lines` is what the fullest card needs. */
static bool place_cards(struct network_layout *l, const struct cluster_state *s, struct rect r, int lines,
	struct card_size *size)
{
	int widest = int_min(r.w * 3 / 10, CARD_MAX_W);
	widest = s->lanes->nodes > 4 ? widest * 3 / 4 : widest;
	for (*size = (struct card_size){ .lines = lines, .framed = lines > 0 }; size->lines >= 0;) {
		for (size->w = int_max(widest, CARD_MIN_W); size->w >= CARD_MIN_W; size->w--)
			if (2 * (1 + size->lines + size->framed) + LINK_MIN_H <= r.h &&
			    network_layout_cards(l, s, r, size->w, 1 + size->lines + size->framed))
				return true;
		size->lines -= !size->framed;
		size->framed = false;
	}
	return false;
}

/* --- messages --- */

/* How far a message has come, from 0 to 1; above 1 if it is overdue. */
static double progress(const struct cluster_state *s, const struct excerpt_entry *m)
{
	double usual = strtod(source_meta(s->d->source, STORE_LATENCY), NULL);
	usual = usual > 0 ? usual : s->traffic->latency_ns > 0 ? (double)s->traffic->latency_ns : (double)NS_PER_MS;
	return (double)(s->d->t_ns - m->t_ns) / usual;
}

static bool has_room(const struct cluster_state *s, const struct network_layout *l, struct rect label)
{
	for (int x = label.x - 1; x <= label.x + label.w; x++)
		if (!network_is_free(s, l, (struct rect){ x, label.y, 1, 1 }))
			return false;
	return true;
}

/* At its position or the nearest free one, but behind `*limit`: the position of the previous message on its link. */
static bool draw_message(const struct cluster_state *s, const struct network_layout *l, const struct excerpt_entry *m,
	double *limit)
{
	struct path p = network_path(l, m->src, m->dst);
	bool lost = m->fate == MESSAGE_LOST || link_is_blocked(s->moment, m->src, m->dst);
	int w = network_label_width(m->altered ? "! " : "", m->label, "") + 2;
	w = m->is_packet && w > CARD_MAX_W ? CARD_MAX_W : w;
	int look = (lost ? LOOK_RED | LOOK_STRONG : network_message_look(m)) | LOOK_REVERSE;
	double ideal = fmin(*limit, 0.15 + (lost ? 0.3 : 0.6) * fmin(progress(s, m), 1));
	for (int shift = 0; shift <= 2 * SHIFT_MAX; shift++)
		for (int i = 0; i <= 2 * PATH_STEPS; i++) {
			double part = ideal + (i % 2 ? -i - 1 : i) / (2.0 * PATH_STEPS);
			struct rect at = xy_cell(xy_between(p.from, p.to, part));
			at = (struct rect){ at.x - w / 2, at.y + (shift % 2 ? -shift - 1 : shift) / 2, w, 1 };
			if (part < 0 || part > *limit || !has_room(s, l, at))
				continue;
			if (lost)
				dots_line(s->g, p.from, xy_between(p.from, p.to, part), LOOK_RED);
			bool leftwards = p.to.x < p.from.x;
			grid_fill(s->g, at, look, ' ');
			network_draw_label(s->g, (struct rect){ at.x + 2 * leftwards, at.y, w - 2, 1 }, look,
				m->altered ? "! " : "", m->label, "");
			grid_put(s->g, leftwards ? at.x + 1 : at.x + w - 2, at.y, look,
				lost ? grid_glyph(s->g, GLYPH_GONE) : network_arrow(s->g, p));
			*limit = part;
			return true;
		}
	return false;
}

/* The chosen messages that were sent before the excerpt begins, and are still in flight. */
static int count_earlier(const struct cluster_state *s, const struct excerpt *x)
{
	const struct event *first = x->first > 1 ? source_at(s->d->source, x->first) : NULL;
	int64_t first_ns = first ? first->t_ns : 0;
	const char *chosen = s->d->narration.labels.messages;
	int n = 0;
	for (const struct flight *f = s->traffic->flight; f < s->traffic->flight + s->traffic->flights; f++)
		n += f->sent_ns < first_ns && flight_is_shown(s, f) && f->type < s->traffic->types &&
			label_list_find(chosen, source_type(s->d->source, s->traffic->type[f->type].id), "").s;
	return n;
}

/* A lost message is shown for as long as it would have travelled. */
static void draw_messages(const struct cluster_state *s, const struct network_layout *l, struct omitted *omitted)
{
	struct { const struct excerpt_entry *m; double part; } drawn[LABELS_MAX];
	struct excerpt x;
	int n = 0;
	excerpt_read(&x, s->d->source, &s->d->narration.labels, 0, s->d->at);
	omitted->messages += count_earlier(s, &x);
	for (const struct excerpt_entry *m = x.entry; m < x.entry + x.entries; m++) {
		if (m->kind != EXCERPT_MESSAGE || m->fate == MESSAGE_DELIVERED ||
			(m->fate == MESSAGE_LOST && progress(s, m) >= 1))
			continue;
		omitted->messages++;
		if (n == LABELS_MAX || m->src == m->dst || !l->card[m->src].w || !l->card[m->dst].w)
			continue;
		drawn[n].m = m;
		drawn[n].part = 1;
		for (int i = 0; i < n; i++)
			if (drawn[i].m->src == m->src && drawn[i].m->dst == m->dst)
				drawn[n].part = drawn[i].part;
		omitted->messages -= draw_message(s, l, m, &drawn[n++].part);
	}
	excerpt_done(&x);
}

bool network_draw_labelled(const struct cluster_state *s, struct rect r, struct omitted *omitted)
{
	struct network_layout l;
	struct card_size size;
	int lines = 0;
	for (int node = 0; node < s->lanes->nodes; node++) {
		struct card card;
		read_card(&card, s, node);
		int needed = card.lines > 1 && joined_width(s, &card) <= CARD_MIN_W - 2 ? 1 : card.lines;
		lines = int_max(needed, lines);
	}
	if (!place_cards(&l, s, r, lines, &size))
		return false;
	network_draw_links(s, &l, omitted);
	for (int i = 0; i < l.vertices; i++)
		draw_card(s, &l, l.lane[i], size);
	draw_messages(s, &l, omitted);
	omitted->details |= lines > 0 && size.lines == 0;
	return true;
}

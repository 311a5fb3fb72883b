/* picture_nodes.c - the line of nodes above the pictures: who is down, paused or leading, and on which side. */
#include <stdio.h>

#include "base/text.h"
#include "pictures/view_picture.h"
#include "screen/overflow.h"
#include "node_summary.h"

/* From the widest to the narrowest. */
enum node_form {
	FORM_ROLES,   /* every role */
	FORM_NOTABLE, /* words only for nodes that have a sign */
	FORM_SIGNS,
	FORM_COUNTS   /* the size of each side, and only the nodes that have a sign */
};
enum { NODE_TEXT = 96, TERM_TEXT = 24, COUNT_W = 11 };

/* Writes a line from left to right, or only measures it. */
struct pen {
	const struct cluster_state *s;
	lane_set said; /* the nodes whose state the picture has */
	int sides;     /* 1 if the picture has the partition */
	bool draws;
	int x, y, end; /* what does not fit before `end` is left out */
	int omitted;   /* nodes */
	bool full;
};

static bool put(struct pen *p, int look, const char *text)
{
	int w = columns_in(text);
	p->full |= p->x + w > p->end;
	if (p->full)
		return false;
	if (p->draws)
		grid_str(p->s->g, p->x, p->y, w, look, text);
	p->x += w + 2;
	return true;
}

static void put_node(struct pen *p, int node, enum node_form form)
{
	char text[NODE_TEXT];
	struct node_status status = node_status(p->s, node);
	bool notable = *status.sign, word = *status.word && (form == FORM_ROLES || (form == FORM_NOTABLE && notable));
	if ((form == FORM_COUNTS && !notable) || p->said & lane_bit(node))
		return;
	const char *pad = notable ? " " : "";
	char group[GROUP_NAME] = "";
	if (word && notable)
		lab_group_name(p->s->terms, node, true, group);
	const struct board_row *row = &p->s->board->row[node];
	char term[TERM_TEXT] = "";
	if (word && row->leads && row->term >= 0 && !*group && p->s->moment->node[node].life == LIFE_UP)
		snprintf(term, sizeof term, " %s %d", p->s->terms->term, row->term);
	if (status.look >= LOOK_TONE) /* the pictures give these colours another meaning */
		status.look = LOOK_PLAIN;
	snprintf(text, sizeof text, "%s%s%s%s%s%s%s%s%s%s", pad, lane_name(p->s->lanes, node), pad, status.sign,
		*group ? " " : "", group, word ? " " : "", word ? status.word : "", term, pad);
	int x = p->x, look = notable ? status.look | LOOK_REVERSE | LOOK_STRONG : status.look;
	if (!put(p, look, text)) {
		p->omitted++;
	} else if (p->draws) {
		grid_node_spot(p->s->g, (struct rect){ x, p->y, p->x - 2 - x, 1 }, node);
		if (node == p->s->d->node) {
			p->s->g->cursor_x = x;
			p->s->g->cursor_y = p->y;
		}
	}
}

static void put_side(struct pen *p, int side, enum node_form form)
{
	const struct cluster_state *s = p->s;
	char text[NODE_TEXT];
	int size = 0;
	for (int node = 0; node < s->lanes->nodes; node++)
		size += p->sides == 1 || s->side[node] == side;
	snprintf(text, sizeof text, " %s %s ", utf8_or(s->g, "\xe2\x9c\x97", "x"), reachability_wall_name(s->moment));
	if (side > 0)
		put(p, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, form < FORM_SIGNS || s->sides == 2 ? text : "|");
	snprintf(text, sizeof text, "%d node%s", size, size > 1 ? "s" : "");
	if (form == FORM_COUNTS)
		put(p, LOOK_PLAIN, text);
	for (int node = 0; node < s->lanes->nodes; node++)
		if (p->sides == 1 || s->side[node] == side)
			put_node(p, node, form);
}

static struct pen put_nodes(struct pen p, enum node_form form)
{
	for (int side = 0; side < p.sides; side++)
		put_side(&p, side, form);
	return p;
}

/* The widest form that fits. */
static enum node_form choose_form(const struct cluster_state *s, int width)
{
	enum node_form form = FORM_ROLES;
	while (form < FORM_COUNTS && put_nodes((struct pen){ .s = s, .sides = s->sides, .end = width }, form).full)
		form++;
	return form;
}

bool picture_nodes_fit(const struct cluster_state *s, int width)
{
	return choose_form(s, width) <= FORM_NOTABLE;
}

/* The nodes that the picture calls down or paused. They can be clicked there. */
static lane_set find_absent(const struct cluster_state *s, struct rect picture)
{
	lane_set found = 0;
	for (int node = 0; node < s->lanes->nodes; node++) {
		char text[NODE_TEXT];
		if (s->moment->node[node].life == LIFE_UP)
			continue;
		snprintf(text, sizeof text, "%s %s", lane_name(s->lanes, node), node_status(s, node).word);
		struct rect r = grid_find_word(s->g, picture, text);
		if (r.w)
			grid_node_spot(s->g, r, node);
		found |= r.w ? lane_bit(node) : 0;
	}
	return found;
}

void picture_nodes(const struct cluster_state *s, struct rect r, struct rect below, bool has_wall)
{
	enum node_form form = choose_form(s, r.w);
	struct pen p = { .s = s, .sides = has_wall ? 1 : s->sides, .x = r.x, .y = r.y, .end = r.x + r.w };
	p.said = p.sides == 1 ? find_absent(s, below) : 0;
	struct pen measured = put_nodes(p, form);
	p.draws = true;
	if (measured.full)
		p.end -= COUNT_W;
	else
		p.x += p.end - (measured.x - 2);
	p = put_nodes(p, form);
	if (p.omitted)
		overflow_count(s->g, p.x - 1, r.y, r.x + r.w - p.x + 1, p.omitted, "");
	else if (p.full)
		grid_put(s->g, p.x - 1, r.y, LOOK_YELLOW, grid_glyph(s->g, GLYPH_ELLIPSIS));
}

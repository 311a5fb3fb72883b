/* network_layout.c - places the nodes on an ellipse, with the largest cards that fit, or else in rows. */
#include "base/compare.h"
#include "network.h"

enum { CARD_MAX_W = 22, CARD_MIN_W = 12, CARD_USUAL_W = 17, CIRCLE_MAX = 32, ASPECT_MAX = 4 };

static bool sides_are_contiguous(const struct cluster_state *s)
{
	int nodes = s->lanes->nodes, borders = 0;
	for (int i = 0; i < nodes; i++)
		borders += s->side[i] != s->side[(i + 1) % nodes];
	return borders <= s->sides;
}

/* Nodes keep their places unless a partition could not be drawn between them. */
static void list_vertices(struct network_layout *l, const struct cluster_state *s)
{
	bool keep = sides_are_contiguous(s);
	lane_set used = 0;
	for (int i = 0; i < s->lanes->nodes; i++) {
		l->lane[l->vertices++] = keep ? i : s->order[i];
		used |= s->traffic->node[i].sent_to;
	}
	for (int i = 0; i < SERVICES; i++)
		if (used >> lane_service(s->lanes, i) & 1)
			l->lane[l->vertices++] = lane_service(s->lanes, i);
}

struct xy network_position(const struct network_layout *l, double index)
{
	const struct rect *card = &l->card[l->lane[0]];
	return xy_on_ring(l->r, card->w, card->h, l->vertices, index, ASPECT_MAX);
}

static bool too_close(struct rect a, struct rect b)
{
	return a.x < b.x + b.w + 2 && b.x < a.x + a.w + 2 && a.y < b.y + b.h + (a.h > 1) && b.y < a.y + a.h + (a.h > 1);
}

static bool place_on_circle(struct network_layout *l, int w, int h)
{
	bool crowded = h > 1 && 3 * l->vertices * w * h > l->r.w * l->r.h; /* the links would disappear behind the cards */
	if (crowded || l->vertices > CIRCLE_MAX || w > l->r.w || h > l->r.h)
		return false;
	l->card[l->lane[0]] = (struct rect){ .w = w, .h = h };
	for (int i = 0; i < l->vertices; i++) {
		struct xy middle = network_position(l, i);
		struct rect corner = xy_cell((struct xy){ middle.x - w / 2.0 + 0.5, middle.y - h / 2.0 + 0.5 });
		l->card[l->lane[i]] = (struct rect){ corner.x, corner.y, w, h };
		for (int k = 0; k < i; k++)
			if (too_close(l->card[l->lane[k]], l->card[l->lane[i]]))
				return false;
	}
	l->circle = true;
	l->words = w >= CARD_MIN_W;
	return true;
}

static bool try_circle(struct network_layout *l, int w, bool timers, bool data)
{
	if (!place_on_circle(l, w, 1 + timers + data))
		return false;
	l->timers = timers;
	l->data = data;
	return true;
}

static bool try_cards(struct network_layout *l, bool timers, bool data)
{
	int widest = l->r.w * 3 / 10;
	widest = int_min(CARD_MAX_W, int_max(widest, CARD_USUAL_W));
	for (int w = widest; w >= CARD_MIN_W; w--)
		if (try_circle(l, w, timers, data))
			return true;
	return false;
}

/* The page that has the selected node. */
static void place_in_rows(struct network_layout *l, int w, int selected)
{
	int columns = (l->r.w + 1) / (w + 1), first = 0;
	memset(l->card, 0, sizeof l->card);
	if (columns < 1 || l->r.h < 1)
		return;
	int page = columns * l->r.h, pitch = 2 * ((l->vertices + columns - 1) / columns) <= l->r.h ? 2 : 1;
	for (int i = 0; i < l->vertices; i++)
		if (l->lane[i] == selected)
			first = i / page * page;
	for (int i = 0; i < page && first + i < l->vertices; i++)
		l->card[l->lane[first + i]] =
			(struct rect){ l->r.x + i % columns * (w + 1), l->r.y + i / columns * pitch, w, 1 };
}

bool network_layout_cards(struct network_layout *l, const struct cluster_state *s, struct rect r, int w, int h)
{
	*l = (struct network_layout){ .r = r };
	list_vertices(l, s);
	return place_on_circle(l, w, h);
}

void network_layout(struct network_layout *l, const struct cluster_state *s, struct rect r)
{
	*l = (struct network_layout){ .r = r };
	list_vertices(l, s);
	bool timers = s->traffic->timers, data = s->board->columns > 0, elects = s->board->votes;
	int name_w = 0;
	for (int i = 0; i < l->vertices; i++)
		if (s->lanes->name_n[l->lane[i]] > name_w)
			name_w = s->lanes->name_n[l->lane[i]];
	if (try_cards(l, timers, data) || (timers && data && try_cards(l, elects, !elects)) || try_cards(l, false, false) ||
	    try_circle(l, name_w + 2, false, false))
		return;
	place_in_rows(l, name_w + 1, s->d->node);
}

/* picture_item.c - how an item looks, in every kind of picture. */
#include <stdio.h>

#include "overflow.h"
#include "text.h"
#include "view_picture.h"

bool item_owner_is_down(const struct picture_view *v, const struct drawing_item *item)
{
	return v->moment->node[item->node].life == LIFE_DOWN;
}

bool item_is_recent(const struct picture_view *v, const struct drawing_item *item)
{
	return item->since_ms > 0 && item->since_ms >= v->fresh_ms && item->since_ms <= v->now_ms;
}

int item_look(const struct picture_view *v, const struct drawing_item *item)
{
	if (item_owner_is_down(v, item) || item->mark == ITEM_FAINT)
		return LOOK_DIM;
	int colour = item->mark == ITEM_GONE ? LOOK_RED : item->tone ? look_tone(item->tone) :
		item->mark == ITEM_FOCUS ? LOOK_YELLOW : LOOK_BLUE;
	return colour | (item->mark == ITEM_FOCUS || item_is_recent(v, item) ? LOOK_STRONG : 0);
}

int item_label(const struct picture_view *v, const struct drawing_item *item, char out[ITEM_LABEL_MAX])
{
	static const char *const signs[2][4][2] = {
		{ { "", "" }, [ITEM_FOCUS] = { "\xe2\x96\xb6 ", " \xe2\x97\x80" }, [ITEM_FAINT] = { "(", ")" },
		  [ITEM_GONE] = { "\xe2\x9c\x97 ", "" } },
		{ { "", "" }, [ITEM_FOCUS] = { "> ", " <" }, [ITEM_FAINT] = { "(", ")" }, [ITEM_GONE] = { "x ", "" } },
	};
	const char *const *sign = signs[v->grid->ascii][item_owner_is_down(v, item) ? ITEM_GONE : item->mark];
	snprintf(out, ITEM_LABEL_MAX, "%s%s%s", sign[0], item->label, sign[1]);
	return (int)text_columns(slice_of(out));
}

static void draw_outline(struct grid *g, struct rect r, int look)
{
	int32_t across = g->ascii ? '.' : 0x254c, down = g->ascii ? ':' : 0x254e;
	if (r.h > 2) {
		grid_frame(g, r, look, NULL);
		grid_fill(g, (struct rect){ r.x + 1, r.y, r.w - 2, 1 }, look, across);
		grid_fill(g, (struct rect){ r.x + 1, r.y + r.h - 1, r.w - 2, 1 }, look, across);
		r = (struct rect){ r.x, r.y + 1, r.w, r.h - 2 };
	}
	grid_fill(g, (struct rect){ r.x, r.y, 1, r.h }, look, down);
	grid_fill(g, (struct rect){ r.x + r.w - 1, r.y, 1, r.h }, look, down);
}

void item_block(const struct picture_view *v, const struct drawing_item *item, struct rect r)
{
	struct grid *g = v->grid;
	char label[ITEM_LABEL_MAX], detail[DRAWING_NAME];
	bool hollow = item->mark == ITEM_FAINT || item_owner_is_down(v, item);
	int look = item_look(v, item) | (hollow ? 0 : LOOK_REVERSE), edge = r.w > 2;
	int lines = hollow && r.h > 2 ? r.h - 2 : r.h;
	bool two = drawing_text(item_keys(item), "detail", detail) && lines > 1;
	grid_fill(g, r, look, ' ');
	if (hollow) {
		draw_outline(g, r, look);
	} else if (g->ascii) {
		grid_fill(g, (struct rect){ r.x, r.y, 1, r.h }, look, '[');
		grid_fill(g, (struct rect){ r.x + r.w - 1, r.y, 1, r.h }, look, ']');
	}
	item_label(v, item, label);
	int y = r.y + (r.h - 1 - two) / 2;
	overflow_centred(g, r.x + edge, y, r.w - 2 * edge, look, label);
	if (two)
		overflow_centred(g, r.x + edge, y + 1, r.w - 2 * edge, look & ~LOOK_STRONG, detail);
}

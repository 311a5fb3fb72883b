/* picture_item.c - how an item looks, in every kind of picture. */
#include <stdio.h>

#include "overflow.h"
#include "text.h"
#include "view_picture.h"

bool item_owner_is_down(const struct picture_view *v, const struct drawing_item *item)
{
	bool outlasts_crash = drawing_flag(item_keys(item), "durable") || drawing_flag(item_keys(item), "history");
	return v->moment->node[item->node].life == LIFE_DOWN && !outlasts_crash;
}

/* A vertex or a row that is named after its owner stands for that node. */
static bool is_node(const struct picture_view *v, const struct drawing_item *item)
{
	return v->picture->kind != PICTURE_AXIS && !strcmp(item->at, lane_name(v->lanes, item->node));
}

static bool is_paused_node(const struct picture_view *v, const struct drawing_item *item)
{
	return v->moment->node[item->node].life == LIFE_PAUSED && is_node(v, item);
}

static bool is_hollow(const struct picture_view *v, const struct drawing_item *item)
{
	return item->mark == ITEM_FAINT || item_owner_is_down(v, item) || is_paused_node(v, item);
}

bool item_is_recent(const struct picture_view *v, const struct drawing_item *item)
{
	return item->since_ms > 0 && item->since_ms >= v->fresh_ms && item->since_ms <= v->now_ms;
}

/* The key "colour" names red, or one of the terminal's tones. */
static int colour_of(const struct drawing_item *item)
{
	static const char *const colours[] = { "blue", "orange", "purple", "teal", "green", "tan" };
	char name[DRAWING_NAME];
	drawing_text(item_keys(item), "colour", name);
	for (size_t i = 0; i < ARRAY_LEN(colours); i++)
		if (!strcmp(name, colours[i]))
			return look_tone((int)i + 1);
	if (!strcmp(name, "red"))
		return LOOK_RED;
	return item->tone ? look_tone(item->tone) : item->mark == ITEM_FOCUS ? LOOK_YELLOW : LOOK_BLUE;
}

int item_look(const struct picture_view *v, const struct drawing_item *item)
{
	if (is_hollow(v, item))
		return LOOK_DIM;
	int colour = item->mark == ITEM_GONE ? LOOK_RED : colour_of(item);
	return colour | (item->mark == ITEM_FOCUS || item_is_recent(v, item) ? LOOK_STRONG : 0);
}

/* A leader in any picture, or a row whose heading is its owner's name and plain words, as in "n2 backup". */
static bool names_role(const struct picture_view *v, const struct drawing_item *item)
{
	if (is_node(v, item) && (strstr(item->label, " leader") || strstr(item->label, " primary")))
		return true;
	if (!v->lanes || v->picture->kind != PICTURE_LEVELS || !drawing_flag(item_keys(item), "empty"))
		return false;
	const char *name = lane_name(v->lanes, item->node);
	if (strncmp(item->label, name, strlen(name)) != 0)
		return false;
	const char *rest = item->label + strlen(name);
	return *rest == ' ' && !rest[strspn(rest, "abcdefghijklmnopqrstuvwxyz _-")];
}

int item_label(const struct picture_view *v, const struct drawing_item *item, char out[ITEM_LABEL_MAX])
{
	static const char *const signs[2][4][2] = {
		{ { "", "" }, [ITEM_FOCUS] = { "\xe2\x96\xb6 ", " \xe2\x97\x80" }, [ITEM_FAINT] = { "(", ")" },
		  [ITEM_GONE] = { "\xe2\x9c\x97 ", "" } },
		{ { "", "" }, [ITEM_FOCUS] = { "> ", " <" }, [ITEM_FAINT] = { "(", ")" }, [ITEM_GONE] = { "x ", "" } },
	};
	static const char *const paused[2][2] = { { "\xe2\x80\x96 ", "" }, { "= ", "" } };
	const char *const *sign = signs[v->grid->ascii][item_owner_is_down(v, item) ? ITEM_GONE : item->mark];
	if (is_paused_node(v, item))
		sign = paused[v->grid->ascii];
	bool has_lied = v->byzantine & lane_bit(item->node) && v->picture->kind == PICTURE_LEVELS && is_node(v, item);
	if (item_owner_is_down(v, item) && names_role(v, item))
		snprintf(out, ITEM_LABEL_MAX, "%s%s down", sign[0], lane_name(v->lanes, item->node));
	else
		snprintf(out, ITEM_LABEL_MAX, "%s%s%s", sign[0], item->label, has_lied ? " (Byzantine)" : sign[1]);
	return (int)text_columns(slice_of(out));
}

static void draw_outline(struct grid *g, struct rect r, int look, bool closed)
{
	int32_t across = g->ascii ? '.' : 0x254c, down = g->ascii ? ':' : 0x254e;
	if (closed) {
		grid_frame(g, r, look, NULL);
		grid_fill(g, (struct rect){ r.x + 1, r.y, r.w - 2, 1 }, look, across);
		grid_fill(g, (struct rect){ r.x + 1, r.y + r.h - 1, r.w - 2, 1 }, look, across);
		r = (struct rect){ r.x, r.y + 1, r.w, r.h - 2 };
	}
	grid_fill(g, (struct rect){ r.x, r.y, 1, r.h }, look, down);
	grid_fill(g, (struct rect){ r.x + r.w - 1, r.y, 1, r.h }, look, down);
}

static void draw_heavy_border(struct grid *g, struct rect r, int look)
{
	static const int32_t corner[] = { 0x250f, 0x2513, 0x2517, 0x251b };
	for (int side = 0; side < 2; side++) {
		grid_fill(g, (struct rect){ r.x, r.y + side * (r.h - 1), r.w, 1 }, look, g->ascii ? '#' : 0x2501);
		grid_fill(g, (struct rect){ r.x + side * (r.w - 1), r.y, 1, r.h }, look, g->ascii ? '#' : 0x2503);
	}
	for (int i = 0; i < 4 && !g->ascii; i++)
		grid_put(g, r.x + i % 2 * (r.w - 1), r.y + i / 2 * (r.h - 1), look, corner[i]);
}

/* The lines for a text that is broken at spaces: at most `most`, and 1 if a word is too wide. */
static int count_lines(const char *text, int columns, int most)
{
	for (const char *word = text; *word; word += strspn(word, " ")) {
		size_t n = strcspn(word, " ");
		if ((int)text_columns((struct slice){ word, n }) > columns)
			return 1;
		word += n;
	}
	int lines = grid_count_lines(slice_of(text), columns);
	return lines < most ? lines : most;
}

/* Centres a text in the r.h lines of `r`. The last line takes all that is left. */
static void draw_lines(struct grid *g, struct rect r, int look, const char *text)
{
	struct slice rest = slice_of(text);
	for (int i = 0; i < r.h; i++) {
		char line[ITEM_LABEL_MAX];
		struct slice part = i < r.h - 1 ? grid_next_line(&rest, r.w) : rest;
		snprintf(line, sizeof line, "%.*s", SLICE_ARG(part));
		overflow_centred(g, r.x, r.y + i, r.w, look, line);
	}
}

/* The label and the detail, in the middle of `r`. */
static void draw_texts(struct grid *g, struct rect r, int look, const char *label, const char *detail)
{
	int label_h = count_lines(label, r.w, *detail && r.h > 1 ? r.h - 1 : r.h);
	int detail_h = label_h < r.h ? count_lines(detail, r.w, r.h - label_h) : 0;
	int y = r.y + (r.h - label_h - detail_h) / 2;
	draw_lines(g, (struct rect){ r.x, y, r.w, label_h }, look, label);
	draw_lines(g, (struct rect){ r.x, y + label_h, r.w, detail_h }, look & ~LOOK_STRONG, detail);
}

void item_block(const struct picture_view *v, const struct drawing_item *item, struct rect r)
{
	struct grid *g = v->grid;
	char label[ITEM_LABEL_MAX], detail[DRAWING_NAME], both[2 * ITEM_LABEL_MAX];
	if (r.w < 1 || r.h < 1)
		return;
	bool hollow = is_hollow(v, item);
	int look = item_look(v, item) | (hollow ? 0 : LOOK_REVERSE), edge = r.w > 2, label_w = item_label(v, item, label);
	bool detailed = drawing_text(item_keys(item), "detail", detail) && *detail;
	bool border = (hollow || item->mark == ITEM_FOCUS) && r.h > 2 + detailed && edge;
	grid_fill(g, r, look, ' ');
	if (hollow) {
		draw_outline(g, r, look, border);
	} else if (border) {
		draw_heavy_border(g, r, look);
	} else if (g->ascii) {
		grid_fill(g, (struct rect){ r.x, r.y, 1, r.h }, look, '[');
		grid_fill(g, (struct rect){ r.x + r.w - 1, r.y, 1, r.h }, look, ']');
	}
	struct rect inside = { r.x + edge, r.y + border, r.w - 2 * edge, r.h - 2 * border };
	snprintf(both, sizeof both, "%s  %s", label, detail);
	if (inside.h > 1 || !detailed) {
		draw_texts(g, inside, look, label, detail);
	} else if ((int)text_columns(slice_of(both)) <= inside.w) {
		overflow_centred(g, inside.x, inside.y, inside.w, look, both);
	} else {
		overflow_centred(g, inside.x, inside.y, inside.w, look, label);
		if (label_w <= inside.w) /* the detail is left out */
			grid_put(g, r.x + r.w - 1, inside.y, look, grid_glyph(g, GLYPH_ELLIPSIS));
	}
	if (item->settled && (r.h > 1 || !detailed) && edge)
		grid_put(g, r.x + r.w - 1, r.y, look, grid_glyph(g, GLYPH_PASS));
}

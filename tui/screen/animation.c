
#include <stdlib.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "picture.h"

struct piece {
	const char *svg;
	bool background;
	size_t order;        /* of its first appearance */
	int64_t *toggle_ms;  /* when it appears, disappears, appears, ... */
	size_t toggles, toggles_cap;
};

struct animation {
	struct arena arena;
	struct hash_table by_svg;
	struct piece **piece;
	size_t pieces, pieces_cap;
	int w, h;
	int64_t frame_ms, end_ms, poster_ms; /* the latest frame lasts from frame_ms to end_ms */
};

struct animation *animation_new(void)
{
	return xcalloc(1, sizeof(struct animation));
}

void animation_free(struct animation *a)
{
	arena_done(&a->arena);
	free(a);
}

static struct piece *find_or_add(struct animation *a, const char *svg, bool background)
{
	a->by_svg.arena = &a->arena;
	union hash_value *known = hash_table_value(&a->by_svg, slice_of(svg));
	if (!known->item) {
		struct piece *p = known->item = arena_alloc(&a->arena, sizeof *p);
		*p = (struct piece){ .svg = a->by_svg.key[a->pieces].s, .background = background, .order = a->pieces };
		ARENA_APPEND(&a->arena, a->piece, a->pieces, a->pieces_cap, p);
	}
	return known->item;
}

static void show_piece(void *ctx, const char *svg, bool background)
{
	struct animation *a = ctx;
	struct piece *p = find_or_add(a, svg, background);
	if (!p->toggles || p->toggle_ms[p->toggles - 1] != a->frame_ms) {
		ARENA_APPEND(&a->arena, p->toggle_ms, p->toggles, p->toggles_cap, a->frame_ms);
		ARENA_APPEND(&a->arena, p->toggle_ms, p->toggles, p->toggles_cap, a->end_ms);
	}
	p->toggle_ms[p->toggles - 1] = a->end_ms;
}

void animation_add(struct animation *a, const struct grid *g, int ms)
{
	a->w = g->w;
	a->h = g->h;
	a->frame_ms = a->end_ms;
	a->end_ms += ms;
	picture_pieces(g, true, show_piece, a);
}

void animation_set_poster(struct animation *a)
{
	a->poster_ms = a->frame_ms;
}

/* --- pieces with the same layer and schedule form a group --- */

static int compare_groups(const struct piece *a, const struct piece *b)
{
	if (a->background != b->background)
		return a->background ? -1 : 1;
	if (a->toggles != b->toggles)
		return a->toggles < b->toggles ? -1 : 1;
	for (size_t i = 0; i < a->toggles; i++)
		if (a->toggle_ms[i] != b->toggle_ms[i])
			return a->toggle_ms[i] < b->toggle_ms[i] ? -1 : 1;
	return 0;
}

static int by_group(const void *x, const void *y)
{
	const struct piece *a = *(struct piece *const *)x, *b = *(struct piece *const *)y;
	int order = compare_groups(a, b);
	return order ? order : (a->order > b->order) - (a->order < b->order);
}

static bool is_visible(const struct piece *p, int64_t ms)
{
	size_t passed = 0;
	while (passed < p->toggles && p->toggle_ms[passed] <= ms)
		passed++;
	return passed % 2;
}

/* With as few decimals as tell frames of 50 ms apart. */
static void print_percent(struct buf *b, const struct animation *a, int64_t ms)
{
	int decimals = 0;
	int64_t scale = 1;
	for (; a->end_ms > 50 * 100 * scale; scale *= 10)
		decimals++;
	int64_t n = ms * 100 * scale / a->end_ms;
	buf_int(b, n / scale);
	if (n % scale)
		buf_printf(b, ".%0*lld", decimals, (long long)(n % scale));
	buf_char(b, '%');
}

static void print_keyframes(struct buf *b, const struct animation *a, const struct piece *p, size_t group)
{
	buf_printf(b, "#k%zx{animation-name:k%zx}@keyframes k%zx{", group, group, group);
	for (size_t i = 0; i < p->toggles; i += 2) {
		buf_str(b, i ? "," : "");
		print_percent(b, a, p->toggle_ms[i]);
	}
	buf_str(b, p->toggle_ms[0] > 0 ? "{opacity:1}0%," : "{opacity:1}");
	for (size_t i = 1; i < p->toggles; i += 2) {
		buf_str(b, i > 1 ? "," : "");
		print_percent(b, a, p->toggle_ms[i]);
	}
	buf_str(b, "{opacity:0}}\n");
}

/* The array is owned, and the pieces are borrowed. */
static struct piece **sort_into_groups(const struct animation *a)
{
	struct piece **sorted = xcalloc(a->pieces + 1, sizeof *sorted);
	for (size_t i = 0; i < a->pieces; i++)
		sorted[i] = a->piece[i];
	qsort(sorted, a->pieces, sizeof *sorted, by_group);
	return sorted;
}

void animation_print(struct buf *b, const struct animation *a, const char *title)
{
	struct piece **sorted = sort_into_groups(a);
	struct buf style = BUF_EMPTY, body = BUF_EMPTY;
	buf_printf(&style, "g{opacity:0;animation:%lldms step-end infinite}g.on{opacity:1}"
		"@media (prefers-reduced-motion:reduce){g{animation:none!important}}\n", (long long)a->end_ms);
	for (size_t i = 0, group = 0; i < a->pieces; group++) {
		const struct piece *first = sorted[i];
		print_keyframes(&style, a, first, group);
		buf_printf(&body, "<g id=\"k%zx\"%s>", group, is_visible(first, a->poster_ms) ? " class=\"on\"" : "");
		for (; i < a->pieces && compare_groups(first, sorted[i]) == 0; i++)
			buf_str(&body, sorted[i]->svg);
		buf_str(&body, "</g>\n");
	}
	picture_begin(b, a->w, a->h, title, buf_cstr(&style));
	buf_str(b, buf_cstr(&body));
	buf_str(b, "</svg>\n");
	buf_done(&style);
	buf_done(&body);
	free(sorted);
}

void animation_print_frames(struct buf *b, const struct animation *a, struct rect cells)
{
	struct piece **sorted = sort_into_groups(a);
	picture_begin_inline(b, cells);
	for (size_t i = 0; i < a->pieces;) {
		const struct piece *first = sorted[i];
		buf_str(b, is_visible(first, a->poster_ms) ? "<g class=\"on\" data-frames=\"" : "<g data-frames=\"");
		for (size_t k = 0; k < first->toggles; k++)
			buf_printf(b, "%s%lld", k ? " " : "", (long long)first->toggle_ms[k]);
		buf_str(b, "\">");
		for (; i < a->pieces && compare_groups(first, sorted[i]) == 0; i++)
			buf_str(b, sorted[i]->svg);
		buf_str(b, "</g>\n");
	}
	buf_str(b, "</svg>\n");
	free(sorted);
}

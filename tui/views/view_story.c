#include "view_findings.h"

#include "model/failure_screen.h"
#include "screen/overflow.h"

enum { LABEL_W = 10 };

/* Returns the number of lines that it used. */
static int draw_field(struct grid *g, struct rect r, const char *label, int label_look, const char *text, int look)
{
	grid_str(g, r.x, r.y, LABEL_W, label_look, label);
	return grid_wrapped(g, (struct rect){ r.x + LABEL_W, r.y, r.w - LABEL_W, r.h }, look, slice_of(text));
}

static int draw_verdict(struct source *s, struct grid *g, struct rect r)
{
	struct rect rule = { r.x, r.y, r.w, 2 }, seen = { r.x, r.y, r.w, r.h / 5 + 1 };
	seen.y += draw_field(g, rule, "failed", LOOK_RED, json_text(source_verdict(s), STORE_RULE), LOOK_BOLD);
	const char *what = json_text(source_verdict(s), STORE_SEEN);
	int y = seen.y + draw_field(g, seen, "seen", LOOK_DIM, what, LOOK_PLAIN);
	overflow_text(g, r.x, y, r.w, LOOK_DIM, "relevant events (> evidence; Enter shows one in Flow), then the details");
	return y + 1;
}

static int height_of(const json_t *items, int i, struct rect r)
{
	const char *text = json_get_string(json_array_get(items, (size_t)i), "text", "");
	return grid_count_lines(slice_of(text), r.w - LABEL_W);
}

/* As many earlier items as fit above the selected one. */
static int first_item(const json_t *items, int selected, struct rect r)
{
	int first = selected, used = height_of(items, selected, r);
	while (first > 0 && used + height_of(items, first - 1, r) <= r.h)
		used += height_of(items, --first, r);
	return first;
}

static int draw_item(struct grid *g, struct rect r, const json_t *item, bool is_selected)
{
	bool is_evidence = json_is_true(json_get(item, "evidence"));
	int look = (is_evidence ? LOOK_BOLD : LOOK_PLAIN) | (is_selected ? LOOK_REVERSE : 0);
	r.h = draw_field(g, r, json_get_string(item, "label", ""), LOOK_DIM, json_get_string(item, "text", ""), look);
	if (is_evidence)
		grid_put(g, r.x + LABEL_W - 2, r.y, LOOK_RED, '>');
	if (json_get(item, "seq"))
		grid_spot(g, (struct spot){ .r = r, .kind = SPOT_EVENT, .value = json_get_int(item, "seq", 0) });
	if (is_selected) {
		g->cursor_x = r.x;
		g->cursor_y = r.y;
	}
	return r.h;
}

bool view_story(struct dash *d, struct grid *g, struct rect r)
{
	json_t *items = failure_story_items(d->source);
	if (!items)
		return false;
	int y = draw_verdict(d->source, g, r), end = r.y + r.h, n = (int)json_array_size(items);
	struct rect list = { r.x, y, r.w, end - y };
	int first = first_item(items, d->evidence, list), i = first;
	for (; i < n && y < end; i++)
		y += draw_item(g, (struct rect){ r.x, y, r.w, end - y }, json_array_get(items, (size_t)i), i == d->evidence);
	list.w++;
	overflow_scroll(g, list, first > 0, i < n);
	json_decref(items);
	return true;
}

#include "view_findings.h"

#include "base/compare.h"
#include "base/text.h"
#include "model/failure_screen.h"
#include "node_summary.h"

enum { TALL_H = 24, LOW_H = 18, LABEL_W = 10, MARK_W = 3, BANNER_LINES = 2, RULE_NUMBER_W = 9 };

int view_verdict_banner(struct dash *d, struct grid *g, struct rect r)
{
	const int look = LOOK_RED | LOOK_REVERSE | LOOK_STRONG;
	struct slice rule = slice_of(json_text(source_verdict(d->source), STORE_RULE));
	int number = failure_rule(d), room = r.w - MARK_W - 1 - (number ? RULE_NUMBER_W : 0);
	int w = int_min((int)text_columns(rule), room);
	int lines = r.h > 1 && w > 0 && grid_count_lines(rule, w) > 1 ? BANNER_LINES : 1;
	grid_fill(g, (struct rect){ r.x, r.y, MARK_W + w + 1, lines }, look, ' ');
	grid_put(g, r.x + 1, r.y, look, grid_glyph(g, GLYPH_GONE));
	grid_wrapped(g, (struct rect){ r.x + MARK_W, r.y, w, lines }, look, rule);
	if (number)
		grid_printf(g, r.x + MARK_W + w + 3, r.y, RULE_NUMBER_W - 1, LOOK_DIM, "rule %d", number);
	return lines;
}

/* Returns the lines that it took, at most r.h. */
static int draw_field(struct grid *g, struct rect r, const char *label, const char *text)
{
	if (!*text)
		return 0;
	grid_str(g, r.x, r.y, LABEL_W, LOOK_DIM, label);
	return grid_wrapped(g, (struct rect){ r.x + LABEL_W, r.y, r.w - LABEL_W, r.h }, LOOK_PLAIN, slice_of(text));
}

struct rect view_verdict(struct dash *d, struct grid *g, struct rect r)
{
	if (!failure_is_open(d))
		return r;
	const char *seen = source_meta(d->source, STORE_SEEN);
	int used = view_verdict_banner(d, g, (struct rect){ r.x + 1, r.y, r.w - 2, r.h >= LOW_H ? BANNER_LINES : 1 });
	if (r.h >= TALL_H) {
		used += draw_field(g, (struct rect){ r.x + 1, r.y + used, r.w - 2, 2 }, "expected",
			source_meta(d->source, STORE_EXPECTED));
		used += draw_field(g, (struct rect){ r.x + 1, r.y + used, r.w - 2, 3 }, "seen", seen) + 1;
	} else {
		used += grid_wrapped(g, (struct rect){ r.x + 1, r.y + 1, r.w - 2, r.h >= LOW_H ? 2 : 1 }, LOOK_PLAIN,
			slice_of(seen));
	}
	return rect_below(r, used);
}

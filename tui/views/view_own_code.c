/* view_own_code.c - tells the user of a live run that the code has changed, or why the new code does not run. */
#include "base/compare.h"
#include "model/own_code.h"

enum { HEADLINE_MOST_H = 2 };

static const char *const headlines[] = {
	[CODE_SAVED] = "Your code has changed. Press R to repeat your actions with the new code.",
	[CODE_BUILDING] = "Preparing your new code...",
	[CODE_BROKEN] = "The new code does not run, so this is still the old run. Press e to fix it.",
	[CODE_REPEATING] = "Repeating your actions...",
};

struct rect view_own_code(const struct dash *d, struct grid *g, struct rect r)
{
	if (!d->code || d->code->state == CODE_CURRENT || d->view == VIEW_HOME || d->view == VIEW_GUIDE)
		return r;
	bool is_broken = d->code->state == CODE_BROKEN;
	struct slice headline = slice_of(headlines[d->code->state]);
	int look = (is_broken ? LOOK_RED : LOOK_BLUE) | LOOK_REVERSE | LOOK_STRONG;
	int h = int_min(grid_count_lines(headline, r.w - 2), HEADLINE_MOST_H);
	grid_fill(g, (struct rect){ r.x, r.y, r.w, h }, look, ' ');
	grid_wrapped(g, (struct rect){ r.x + 1, r.y, r.w - 2, h }, look, headline);
	grid_spot(g, (struct spot){ .r = { r.x, r.y, r.w, h }, .kind = SPOT_KEY, .value = is_broken ? 'e' : 'R' });
	if (is_broken)
		h += grid_wrapped(g, (struct rect){ r.x + 1, r.y + h, r.w - 2, r.h / 3 }, LOOK_RED,
			buf_as_slice(&d->code->error));
	return rect_below(r, h);
}

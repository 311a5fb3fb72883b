/* view_guide.c - a lab's guide, with the matches of the last search highlighted. */
#include <stdlib.h>

#include "base/slice_split.h"
#include "base/text.h"
#include "input/guide_keys.h"
#include "model/dash.h"
#include "screen/overflow.h"

/* Scrolls to the heading "Part 2, log: one log", if the guide has one. */
static void go_to_part(struct dash *d)
{
	char *name = xasprintf(", %s: ", d->guide_part);
	struct slice rest = buf_as_slice(&d->guide);
	for (int line = 0; rest.n; line++) {
		struct slice text = slice_take_line(&rest);
		if (memmem(text.s, text.n, "Part ", 5) && memmem(text.s, text.n, name, strlen(name))) {
			d->scroll = line;
			break;
		}
	}
	free(name);
	*d->guide_part = '\0';
}

/* `text` starts at the window's first line. */
static void highlight(struct grid *g, struct rect r, struct slice text, const char *phrase)
{
	const char *match_end = text.s;
	for (int x = 0, y = 0; text.n && y < r.h;) {
		if (*text.s == GRID_STYLE_MARK && text.n > 1) {
			text = (struct slice){ text.s + 2, text.n - 2 };
			continue;
		}
		if (text.s >= match_end)
			match_end = text.s + guide_match_length(text, phrase);
		bool matches = text.s < match_end;
		int32_t c = text_next(&text);
		int columns = c == '\n' ? 0 : text_char_columns(c);
		if (matches && x < r.w)
			grid_look(g, (struct rect){ r.x + x, r.y + y, columns, 1 }, LOOK_YELLOW | LOOK_REVERSE);
		x = c == '\n' ? 0 : x + columns;
		y += c == '\n';
	}
}

void view_guide(struct dash *d, struct grid *g, struct rect r)
{
	struct err e;
	if (d->guide_w != r.w - 4 && dash_guide(d, d->guide_lab, r.w - 4, &e) != 0) {
		grid_printf(g, r.x + 2, r.y + 1, -1, LOOK_RED, "%s", e.text);
		return;
	}
	if (*d->guide_part)
		go_to_part(d);
	int lines = 0;
	for (size_t i = 0; i < d->guide.n; i++)
		lines += d->guide.s[i] == '\n';
	if (d->scroll > lines - r.h)
		d->scroll = lines - r.h;
	if (d->scroll < 0)
		d->scroll = 0;
	if (d->guide_match < d->scroll || d->guide_match >= d->scroll + r.h)
		d->guide_match = -1; /* the reader has scrolled away, so the next search starts here */
	struct slice rest = buf_as_slice(&d->guide);
	for (int line = 0; rest.n && line < d->scroll; line++)
		slice_take_line(&rest);
	struct slice visible = rest;
	for (int y = r.y; rest.n && y < r.y + r.h; y++) {
		struct slice line = slice_take_line(&rest);
		grid_styled(g, r.x + 2, y, r.w - 4, LOOK_PLAIN, line);
		if (guide_line_is_fold(line))
			grid_spot(g, (struct spot){ .r = { r.x + 2, y, r.w - 4, 1 }, .kind = SPOT_KEY, .value = 'f' });
	}
	if (*d->find)
		highlight(g, (struct rect){ r.x + 2, r.y, r.w - 4, r.h }, visible, d->find);
	overflow_scroll(g, r, d->scroll > 0, rest.n > 0);
}

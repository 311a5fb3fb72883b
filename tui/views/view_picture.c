/* view_picture.c - the frame around the pictures. */
#include "view_picture.h"

enum { FRESH_MS = 250 };

static const struct picture_form {
	void (*draw)(const struct picture_view *, struct rect);
	int (*lines)(const struct picture_view *, int width);
} forms[PICTURE_AXIS + 1] = {
	[PICTURE_GRAPH] = { NULL, NULL },

	[PICTURE_LEVELS] = { NULL, NULL },

	[PICTURE_AXIS] = { picture_axis, picture_axis_lines },
};

void view_pictures(struct dash *d, struct grid *g, struct rect r, const struct board *b)
{
	struct picture_view v = { .dash = d, .grid = g, .moment = dash_moment(d), .lanes = source_lanes(d->source),
		.now_ms = (uint32_t)(d->t_ns / NS_PER_MS) };
	uint32_t recent_ms = (uint32_t)(FRESH_MS * (d->speed < 1 ? d->speed : 1));
	v.fresh_ms = v.now_ms > recent_ms ? v.now_ms - recent_ms : 0;
	if (d->mark_ns >= 0 && !d->playing) /* in a demo, all that its step has changed */
		v.fresh_ms = (uint32_t)(d->mark_ns / NS_PER_MS);
	int h = (r.h - 1) / b->drawing.pictures;
	for (int i = 0; i < b->drawing.pictures && h > 1; i++) {
		v.picture = &b->drawing.picture[i];
		struct rect inside = { r.x + 1, r.y + i * h + 1, r.w - 2, h - 1 }, clip = g->clip;
		grid_str(g, inside.x, inside.y - 1, inside.w, LOOK_BOLD, v.picture->title);
		grid_clip(g, inside);
		if (forms[v.picture->kind].draw)
			forms[v.picture->kind].draw(&v, inside);
		g->clip = clip;
	}
}

#include "demo_page.h"

#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "screen/picture.h"
#include "views/draw.h"
#include "demo_frames.h"

enum { FRAME_MS = 100, PLAY_MS_MAX = 10000, STEP_FRAMES_MAX = 40, FILM_FRAMES = 400 };

static int play_ms(const struct demo_script *s, size_t step)
{
	double ms = (double)(script_step_end(s, step).t_ns - s->steps[step].begin.t_ns) / (double)NS_PER_MS / s->speed;
	return ms > 0 ? (int)fmin(ceil(ms), PLAY_MS_MAX) : 0;
}

struct film_step *film_plan(const struct demo_script *s)
{
	struct film_step *plan = xcalloc(s->steps_n, sizeof *plan);
	int share = (int)(FILM_FRAMES / s->steps_n), most = share < STEP_FRAMES_MAX ? share : STEP_FRAMES_MAX, first = 0;
	for (size_t i = 0; i < s->steps_n; i++) {
		int ms = play_ms(s, i), between = ms / FRAME_MS < most ? ms / FRAME_MS : most;
		plan[i] = (struct film_step){ .first = first, .frames = between + 2, .play_ms = ms };
		first += plan[i].frames;
	}
	return plan;
}

/* Frames are evenly spaced in the run's time. The last is at the step's end even if no time has passed. */
static struct script_place place_of(struct dash *d, const struct demo_script *s, size_t step, int frame, int frames)
{
	struct script_place from = s->steps[step].begin, to = script_step_end(s, step);
	return frame == frames - 1 ? to : demo_place_at(d, s, step,
		from.t_ns + (to.t_ns - from.t_ns) / (frames - 1) * frame);
}

/* The cells that some frame has drawn on. Empty while right is 0. */
struct bounds {
	int left, top, right, bottom;
};

static void widen(struct bounds *b, const struct grid *g)
{
	for (int y = 0; y < g->h; y++)
		for (int x = 0; x < g->w; x++) {
			const struct cell *cell = &g->cells[y * g->w + x];
			if (cell->c == ' ' && !(cell->look & LOOK_REVERSE))
				continue;
			b->left = int_min(x, b->left);
			b->top = int_min(y, b->top);
			b->right = x < b->right ? b->right : x + 1;
			b->bottom = y < b->bottom ? b->bottom : y + 1;
		}
}

void film_print(struct buf *out, struct dash *d, const struct demo_script *s, const struct film_step *plan, int columns,
	int rows)
{
	struct animation *film = animation_new();
	struct bounds used = { columns, rows, 0, 0 };
	struct grid g;
	grid_init(&g, columns, rows, false);
	for (size_t i = 0; i < s->steps_n; i++)
		for (int frame = 0; frame < plan[i].frames; frame++) {
			demo_show_place(d, s, i, place_of(d, s, i, frame, plan[i].frames));
			dash_draw_view(d, &g);
			widen(&used, &g);
			animation_add(film, &g, 1);
		}
	const struct rect drawn = { used.left, used.top, used.right - used.left, used.bottom - used.top };
	animation_print_frames(out, film, used.right ? drawn : (struct rect){ 0, 0, columns, rows });
	grid_done(&g);
	animation_free(film);
}

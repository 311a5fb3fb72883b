/* demo_film.h - the frames of a played demo: the view at each caption, and between one caption and the next. */
#ifndef DLAB_DEMO_FILM_H
#define DLAB_DEMO_FILM_H

#include "dash.h"
#include "demo_script.h"

/* The frames of one step. The first shows where its caption appears, and the last where the step ends. */
struct film_step {
	int first, frames;
	int play_ms; /* how long they take on the screen */
};

/* One entry for each step; owned. A long step plays faster, and the steps of a long demo get fewer frames. */
struct film_step *film_plan(const struct demo_script *);
/* Appends all frames as one SVG element (animation_print_frames), without the margins that stay blank. The dashboard
 * comes from demo_open_recording. */
void film_print(struct buf *, struct dash *, const struct demo_script *, const struct film_step *, int columns,
	int rows);

#endif

/* demo_page.h - a played demo as one web page, which steps through its captions and pictures.
 *
 * The page loads no other file. Its policy lets only its own script run, and all text of the run is escaped. */
#ifndef DLAB_DEMO_PAGE_H
#define DLAB_DEMO_PAGE_H

#include "model/dash.h"
#include "trace/demo_script.h"

enum { DEMO_PAGE_COLUMNS = 100, DEMO_PAGE_ROWS = 26 }; /* the default size of the picture */

/* Appends the page of a run file that has a demo's script. A narrow screen gets a second picture, with fewer columns.
 * 0, or -1 and an error. */
[[nodiscard]] int demo_page_print(struct buf *, const char *run_path, int columns, int rows, struct err *);
/* The same in the default size, for a site. `links` is HTML that leads to its other pages. */
[[nodiscard]] int demo_page_print_linked(struct buf *, const char *run_path, const struct scenario *, const char *links,
	struct err *);

/* --- demo_film.c: the frames of a played demo: the view at each caption, and between one caption and the next --- */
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

/* draw.h - the view without the dashboard's frame. dash.h declares the whole screen. */
#ifndef DLAB_DRAW_H
#define DLAB_DRAW_H

#include "model/dash.h"

/* Fills the grid with the current view of an open run, and with a last line for the faults of its network. */
void dash_draw_view(struct dash *, struct grid *);

#endif

/* view_wide.h - the layout for wide terminals: a picture of the cluster, the message flow and the logs side by side,
 * above a low form of the plot. All panes show the dashboard's one cursor. */
#ifndef DLAB_VIEW_WIDE_H
#define DLAB_VIEW_WIDE_H

#include "model/dash.h"

enum { WIDE_MIN_W = 132, WIDE_NETWORK_MIN_W = 190 }; /* the Network view has a side panel of its own */

typedef void view_fn(struct dash *, struct grid *, struct rect);

/* `picture` draws the left pane. */
void view_wide(struct dash *, struct grid *, struct rect, view_fn *picture);
/* The rows that the strip wants in a window of that height; 0 if it is too low for them. */
int plot_strip_height(int window_h);
/* Messages, replies, latency and faults over the whole run, on one time axis, below a title row. */
void view_plot_strip(struct dash *, struct grid *, struct rect);
/* The whole plot, with a row for each node, in Timeline's window of time. */
void view_plot(struct dash *, struct grid *, struct rect);

#endif

/* view_controls.h - what is drawn over and under every view: the selection, the menu, the prompt and the footer. */
#ifndef DLAB_VIEW_CONTROLS_H
#define DLAB_VIEW_CONTROLS_H

#include "model/dash.h"
#include "screen/dots.h"

/* Makes each node's name in `r` a SPOT_NODE, in a run that can be changed. */
void selection_add_names(struct dash *, struct grid *, struct rect r);
/* Makes the cells along a line a SPOT_LINK of two lanes. */
void selection_add_link(struct grid *, struct xy from, struct xy to, int a, int b);
/* Puts a pointer beside the selected node's name in each of its spots. */
void selection_mark(const struct dash *, struct grid *);
/* Marks the node's name as involved in a broken rule, wherever it can be clicked. */
void selection_accuse(const struct dash *, struct grid *, int node);

void view_menu(const struct dash *, struct grid *, struct rect);
/* The line that is being typed, or else the message. A long message grows upwards. */
void view_prompt(const struct dash *, struct grid *, int y);
void view_footer(struct dash *, struct grid *, int y);

#endif

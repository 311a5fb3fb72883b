/* view_twin.h - a run and its twin on one screen: each with its name, its verdict, and the current view. */
#ifndef DLAB_VIEW_TWIN_H
#define DLAB_VIEW_TWIN_H

#include "model/twin_side.h"
#include "view_wide.h"

void view_twin(struct dash *, struct grid *, struct rect, view_fn *view);

#endif

/* view_failure.h - draws the screen of a failure (failure_screen.h). */
#ifndef DLAB_VIEW_FAILURE_H
#define DLAB_VIEW_FAILURE_H

#include "dash.h"

/* False, and draws nothing, unless the summary or the rule is the current page. */
bool view_failure(struct dash *, struct grid *, struct rect);

#endif

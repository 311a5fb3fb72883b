/* view_code.h - a puzzle's function: its changed lines above the other views, or all of it in their place. */
#ifndef DLAB_VIEW_CODE_H
#define DLAB_VIEW_CODE_H

#include "model/dash.h"

/* Returns the room that it leaves, which has no height while the code is open. */
struct rect view_code(struct dash *, struct grid *, struct rect);

#endif

/* view_story.h - the Score view of a failure: the verdict stays on top, and its story scrolls below it. */
#ifndef DLAB_VIEW_STORY_H
#define DLAB_VIEW_STORY_H

#include "dash.h"

/* False, and draws nothing, if the run has no story. */
bool view_story(struct dash *, struct grid *, struct rect);

#endif

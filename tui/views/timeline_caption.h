/* timeline_caption.h - the words of the Timeline view: what is under its cursor. The status line
 * has the network's faults. */
#ifndef DLAB_TIMELINE_CAPTION_H
#define DLAB_TIMELINE_CAPTION_H

#include "model/dash.h"

enum { TIMELINE_CAPTION_H = 3 };

/* Whether a mark is a fault that has no band, such as one lost message or a clock's jump. */
bool mark_is_momentary(const struct mark *);
/* The cursor is in column `x`, which covers the times from `from_ns` to `to_ns`. */
void timeline_caption(struct dash *, struct grid *, struct rect, int x, int64_t from_ns, int64_t to_ns);

#endif

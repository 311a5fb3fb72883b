/* view_verdict.h - a failure's verdict, above a picture of it. */
#ifndef DLAB_VIEW_VERDICT_H
#define DLAB_VIEW_VERDICT_H

#include "dash.h"

/* Draws it at the top of a failed run's view, and returns the rest. A demo's captions explain its failures. */
struct rect view_verdict(struct dash *, struct grid *, struct rect);
/* Only the rule, and its number in the lesson. Returns the lines that it took. */
int view_verdict_banner(struct dash *, struct grid *, struct rect);

#endif

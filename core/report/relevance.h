/* relevance.h - which measures and warnings `dlab test` prints without -v. JSON output always has all of them. */
#ifndef DLAB_RELEVANCE_H
#define DLAB_RELEVANCE_H

#include "run.h"

/* The lab's lesson on one line. Owned by the caller; NULL if there is none. */
char *lesson_on_one_line(const struct lab *);
/* It has a limit, or the lesson names it. Without a lesson, every measure is relevant. */
bool measure_is_relevant(const struct measure *, const char *lesson);
/* Of a pass: it is about a mistake of the node. Of a failure: it may explain that failure. */
bool warning_is_relevant(const struct result *, const struct warning *);

#endif

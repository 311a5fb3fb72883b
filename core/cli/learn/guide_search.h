/* guide_search.h - `dlab guide --search`: finds sections of the manual, the commands' help, the stages and the lessons.
 *
 * Each search indexes what `dlab guide --full` would show in this folder. So it cannot match an answer, a hint, or
 * anything that challenge mode or a course leaves out. */
#ifndef DLAB_GUIDE_SEARCH_H
#define DLAB_GUIDE_SEARCH_H

#include "base/base.h"
#include "base/style.h"

/* Appends the best sections, each with the command that shows it, its headings and an excerpt. Some may lack a word.
 * Returns 1 if a section has all the words, 0 if none has, or -1 and an error. */
[[nodiscard]] int guide_search(const char *query, const struct style *, struct buf *, struct err *);

#endif

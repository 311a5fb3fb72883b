/* guide_search.h - `dlab guide --search`: finds a phrase in the lessons, the stage overviews and the manual. */
#ifndef DLAB_GUIDE_SEARCH_H
#define DLAB_GUIDE_SEARCH_H

#include "manual.h"
#include "style.h"

/* Appends an excerpt of each paragraph that contains the phrase, below the command that shows it. Case and line breaks
 * are ignored. Returns the number of paragraphs, or -1 and an error if no guide can be read. */
int guide_search(const struct manual *, const char *phrase, const struct style *, struct buf *, struct err *);

#endif

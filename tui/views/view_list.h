/* view_list.h - what the views of lists (list.h) draw alike. */
#ifndef DLAB_VIEW_LIST_H
#define DLAB_VIEW_LIST_H

#include "model/list.h"

/* Says why the window has no rows: because of the filter, or else `none`. */
void view_list_empty(const struct dash *, struct grid *, struct rect, bool has_rows, const char *none);
/* Makes the window's row `i`, drawn in `r`, clickable, and marks it if it is selected. */
void view_list_row(const struct dash *, struct grid *, struct rect r, const struct list_window *, int i);
/* Highlights the search's matches in what has been drawn. */
void view_list_matches(const struct dash *, struct grid *, struct rect);

#endif

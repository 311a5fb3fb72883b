/* view_home.h - the parts of the home screen, which view_home.c arranges. */
#ifndef DLAB_VIEW_HOME_H
#define DLAB_VIEW_HOME_H

#include "model/home.h"
#include "screen/grid.h"

/* --- home_roadmap.c --- */

/* One line: the finished labs and the points. */
void home_draw_progress(const struct home *, struct grid *, struct rect);
/* The roadmap as a table with one row for each stage. Its height does not depend on the selected lab. */
int home_table_height(const struct home *, int w);
void home_draw_table(const struct home *, struct grid *, struct rect);
/* The roadmap in three columns, with one line for each lab. */
int home_columns_height(const struct home *);
void home_draw_columns(const struct home *, struct grid *, struct rect);

/* --- home_panels.c --- */

enum home_panel { HOME_NEXT, HOME_FAILURE, HOME_SELECTED };

/* The number of lines with which the next step or the failure is complete, including the heading. */
int home_panel_height(const struct home *, enum home_panel, int w);
void home_draw_panel(const struct home *, enum home_panel, struct grid *, struct rect);
/* Passed, failed or not run; `here` points at a test that has not run. */
void home_draw_test_mark(struct grid *, int x, int y, const struct home_test *, bool here);

#endif

/* view_chart.h - the parts of the Cluster view. view_cluster.c draws one at a time: a part of the lab's picture
 * (chart.h), or what the nodes show themselves. */
#ifndef DLAB_VIEW_CHART_H
#define DLAB_VIEW_CHART_H

#include "trace/observer.h"
#include "node_summary.h"

/* The table of what the nodes show and report. */
void view_board(struct dash *, struct grid *, struct rect);
/* The width that it needs, or that of the rectangle if that is less. It draws nothing. */
int board_width(const struct cluster_state *, struct rect);

/* The lines that a table needs for all of its rows. */
int chart_table_lines(const struct cluster_state *, const struct chart_table *);
/* The width that it needs for all of its columns. */
int chart_table_width(const struct cluster_state *, const struct observer *, int table);
/* An excerpt is for a failure's screen: the subject's column and its neighbours, in which only claims have colour. */
void chart_table_draw(const struct cluster_state *, const struct observer *, int table, struct rect, bool is_excerpt);

/* What goes into the first and last column of a claim's cell, and the look with which the cell is filled. */
struct claim_marks {
	int32_t left, right;
	int look;
};

struct claim_marks claim_marks(const struct grid *, bool is_wrong);
void chart_timeline_draw(const struct cluster_state *, const struct observer *, struct rect);
/* A rule across the first line, with a title on its left and a note on its right. */
void chart_title(struct grid *, struct rect, const char *title, const char *note);
/* The same, but a title that does not fit takes up to `spare` more lines. Returns the rest, from its last line on. */
struct rect chart_long_title(struct grid *, struct rect, const char *title, const char *note, int spare);

#endif

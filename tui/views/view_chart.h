/* view_chart.h - the parts of the Cluster view. view_cluster.c draws one at a time: a part of the lab's picture
 * (chart.h), or what the nodes show themselves. */
#ifndef DLAB_VIEW_CHART_H
#define DLAB_VIEW_CHART_H

#include "trace/observer.h"
#include "node_summary.h"

/* The table of what the nodes show and report. */
void view_board(struct dash *, struct grid *, struct rect);

/* The lines that a table needs for all of its rows. */
int chart_table_lines(const struct cluster_state *, const struct chart_table *);
/* The width that it needs for all of its columns. */
int chart_table_width(const struct cluster_state *, const struct chart_table *, const struct table_form *);
void chart_table_draw(const struct cluster_state *, const struct chart_table *, const struct table_form *, struct rect);
/* For a failure's screen: only the subject's column and its neighbours, in which only the claims have colour. */
void chart_table_draw_subject(const struct cluster_state *, const struct chart_table *, const struct table_form *,
	struct rect);
/* Puts the marks of a claim into the first and last column of a cell. */
void chart_mark_claim(struct grid *, struct rect, int look, bool is_wrong);
void chart_timeline_draw(const struct cluster_state *, const struct observer *, struct rect);
/* A rule across the first line, with a title on its left and a note on its right. */
void chart_title(struct grid *, struct rect, const char *title, const char *note);
/* The same, but a title that does not fit takes up to `spare` more lines. Returns the rest, from its last line on. */
struct rect chart_long_title(struct grid *, struct rect, const char *title, const char *note, int spare);

#endif

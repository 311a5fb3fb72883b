/* plot_svg.h - the document and the styles that all SVG plots share, for light and dark pages. */
#ifndef DLAB_PLOT_SVG_H
#define DLAB_PLOT_SVG_H

#include "export.h"

enum { PLOT_SVG_WIDTH = 1100 };

/* Escapes the text. */
void plot_svg_text(struct buf *, const char *class, double x, double y, const char *text);
void plot_svg_document(struct buf *, struct slice title, const char *description, int height, const char *elements);

/* --- export_plot.c: the latency and throughput plot (plot.h) as SVG --- */
/* The whole plot, and each of its two halves. */
extern const struct export_format export_plot, export_latency_plot, export_rate_plot;

/* Adds the plot to a page, under a heading; nothing if the selected time has no requests. */
void export_plot_section(struct export *, struct err *);

#endif

/* export_plot.h - the latency and throughput plot (plot.h) as SVG. */
#ifndef DLAB_EXPORT_PLOT_H
#define DLAB_EXPORT_PLOT_H

#include "export.h"

/* The whole plot, and each of its two halves. */
extern const struct export_format export_plot, export_latency_plot, export_rate_plot;

/* Adds the plot to a page, under a heading; nothing if the selected time has no requests. */
void export_plot_section(struct export *, struct err *);

#endif

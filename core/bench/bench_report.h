/* bench_report.h - the results of a sweep: as text, as JSON and as an SVG plot. */
#ifndef DLAB_BENCH_REPORT_H
#define DLAB_BENCH_REPORT_H

#include "bench.h"
#include "style.h"

/* "your node" or "reference". */
const char *bench_node_name(const struct bench_node *);
/* Appends what all points have in common: "mode=sync, 50% reads, slow n2 5ms, seed 1". */
void bench_print_conditions(struct buf *, const struct bench_plan *);

void bench_report_heading(const struct style *, const struct bench_plan *);
/* The table, the plot, the bottleneck, the notes, and how to open a point. */
void bench_report_text(const struct style *, const struct bench *);
/* Warns that the workspace's node has not passed the tests of this lab. */
void bench_report_untested(const struct style *, const struct lab *);
/* bench_json.c. The caller owns it. */
json_t *bench_report_json(const struct bench *);
/* bench_plot.c */
void bench_report_svg(struct buf *, const struct bench *);

#endif

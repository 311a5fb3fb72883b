/* explore_report.h - the progress and the coverage of `dlab explore`, for people and as JSON. */
#ifndef DLAB_EXPLORE_REPORT_H
#define DLAB_EXPLORE_REPORT_H

#include <stdio.h>

#include "explorer.h"
#include "style.h"

/* "45s", "10m", "1h 30m" */
void explore_print_duration(FILE *, int64_t ms);
void explore_report_workloads(FILE *, const struct style *, const struct explorer *);
/* One line. On a terminal it stays open, and replaces the previous one. */
void explore_report_progress(FILE *, const struct style *, const struct explorer *, int64_t elapsed_ms);
void explore_clear_progress(FILE *, const struct style *);
/* A line for each depth, which says whether it is complete, and one for the storms. */
void explore_report_coverage(FILE *, const struct style *, const struct explorer *);
/* Owned by the caller. */
json_t *explore_report_json(const struct explorer *);

#endif

/* export_chart.h - the lab's picture (chart.h) as data for the exported page. player.js describes its form. */
#ifndef DLAB_EXPORT_CHART_H
#define DLAB_EXPORT_CHART_H

#include "export.h"

/* Appends a JSON value for a page with the events `first` to `last`. It is null if the page is limited to some nodes or
 * message types, because a picture would reveal the others. */
void export_chart(struct export *, struct buf *json, uint64_t first, uint64_t last, struct err *);

#endif

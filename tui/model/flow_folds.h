/* flow_folds.h - when the Flow view folds repeated rows (folds.h). */
#ifndef DLAB_FLOW_FOLDS_H
#define DLAB_FLOW_FOLDS_H

#include "dash.h"
#include "folds.h"

/* As folds_count. It reads no event, so a long stretch of heartbeats is skipped quickly. */
static inline uint32_t flow_fold_count(const struct dash *d, uint64_t seq)
{
	bool shows_each = d->all || filter_has(&d->filter, FILTER_TYPE) || filter_asks(&d->filter, EVENT_SEND);
	return shows_each ? 1 : folds_count(d->survey.folds, seq);
}

static inline uint64_t flow_next_unfolded(const struct dash *d, uint64_t seq, int by)
{
	do
		seq += (uint64_t)(int64_t)by;
	while (flow_fold_count(d, seq) == 0);
	return seq;
}

#endif

/* observed_failure.h - what a lab's picture marks of a failure: the claims of its finding (finding_data.h).
 *
 * A claim's event is marked in the timeline. In a table, it marks the cell that it writes in the subject's column.
 * A run without claims has only its evidence, which is marked in the timeline and in no table. */
#ifndef DLAB_OBSERVED_FAILURE_H
#define DLAB_OBSERVED_FAILURE_H

#include "trace/store/store.h"
#include "chart.h"

enum { OBSERVER_EVIDENCE = 16 };

/* All zero: the run has not failed. */
struct observed_failure {
	uint64_t evidence[OBSERVER_EVIDENCE]; /* unused ones are 0 */
	bool is_wrong[OBSERVER_EVIDENCE];     /* that event's claim breaks the rule */
	struct chart_text kind, subject;      /* "" unless the events are claims about a subject */
	int64_t limit;                        /* see finding_subject */
};

struct observed_failure observed_failure_of(struct store_run *);
/* The event at which to show the failure: the last one that is marked; 0 if none is. */
uint64_t observed_failure_last(const struct observed_failure *);
/* The subject's name, if it can be a column of a table whose headings are `columns`; otherwise NULL. The subject's
 * kind must end with that noun, as "log index" does with "index". */
const char *observed_failure_column(const struct observed_failure *, const char *columns);

#endif

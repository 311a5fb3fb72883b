/* live_notices.h - what `dlab run` does with the report of its live checks (live_report.h): it prints each finding
 * once, and keeps the report in the run file for the dashboard. */
#ifndef DLAB_LIVE_NOTICES_H
#define DLAB_LIVE_NOTICES_H

#include "base/style.h"
#include "judge/play/play.h"

/* All zero at first. */
struct live_notices {
	json_t *report; /* owned; a copy of the latest one */
	bool has_listed_checks;
};

/* Also adds "later_part" to a new violation. */
void live_notices_update(struct live_notices *, struct play *, json_t *report, const struct style *);
void live_notices_print_checks(struct live_notices *);
void live_notices_done(struct live_notices *);

#endif

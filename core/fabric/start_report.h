/* start_report.h - how the nodes of a run started, as reports and run files give it:
 *
 *   {"method": "cold", "reason": "...", "fallback": true, "unconfirmed": true}
 *
 * The keys are the fields of struct launch_summary. All but the first may be absent. */
#ifndef DLAB_START_REPORT_H
#define DLAB_START_REPORT_H

#include "json.h"

struct launcher;

/* Of the launcher's last run. Owned by the caller. */
json_t *start_report(const struct launcher *);
/* The reason, if the run fell back to cold starts; borrowed. Otherwise NULL. This and the next accept NULL. */
const char *start_report_fallback(const json_t *);
bool start_report_is_unconfirmed(const json_t *);

#endif

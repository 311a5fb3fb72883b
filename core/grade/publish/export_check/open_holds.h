/* open_holds.h - a score that is held back never looks final, whichever labs a run is about.
 *
 * The check before an export (export_check.h) sees only the run's own labs. It is repeated here for each other export
 * of the term, and every hold is noted in its student's `hold_codes`. All tables and pages read it from there. */
#ifndef DLAB_OPEN_HOLDS_H
#define DLAB_OPEN_HOLDS_H

#include "export_check.h"

/* Runs the check, and adds a finding for the holds of each other export. */
int open_holds_find(struct export_check *, struct class_results *, struct err *);

#endif

/* missing_work.h - names the students who handed in nothing, and prepares the file that gives them a zero.
 *
 * Each row of that file adjusts a score by 0 points. Unlike a score that is set to 0, this lets later work count. */
#ifndef DLAB_MISSING_WORK_H
#define DLAB_MISSING_WORK_H

#include "export_check.h"

/* Adds a finding to the check for each exported lab, and writes missing.csv. */
int missing_work_report(struct class_results *, struct export_check *, struct err *);

#endif

/* unreliable_results.h - recognizes stored results in which the machine may have cost a student points.
 *
 * An attempt with such a result has no score, and is tested again when its files are passed. */
#ifndef DLAB_UNRELIABLE_RESULTS_H
#define DLAB_UNRELIABLE_RESULTS_H

#include "gradebook.h"

/* The grades are of one submission, after rubric_apply; only those of `lab` are read. `build` made them
 * (gradebook_build), or is "". A test without weight does not matter, nor does one that `regrades` names. */
bool results_are_unreliable(const struct grade *, int n, const char *lab, const char *build, const json_t *regrades);

#endif

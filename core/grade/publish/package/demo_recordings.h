/* demo_recordings.h - records the demos, for an installation that lacks the solutions that they run. */
#ifndef DLAB_DEMO_RECORDINGS_H
#define DLAB_DEMO_RECORDINGS_H

#include "course.h"

/* Fills a new folder, given by its absolute path, with NAME.db for each demo that belongs to an assigned lab or that
 * its lesson mentions. An installation without solutions passes on its own recordings. */
int demo_recordings_make(struct course *, const char *folder, const char *scratch, struct err *);
/* Records one demo. `scratch` is an existing folder. */
int demo_record(const char *scenario, const char *to, const char *scratch, struct err *);

#endif

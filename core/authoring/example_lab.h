/* example_lab.h - the lab without C that `dlab new-lab` writes: the capstone's worked example, under a new name. */
#ifndef DLAB_EXAMPLE_LAB_H
#define DLAB_EXAMPLE_LAB_H

#include "lab.h"

/* Creates the folder, complete or not at all. The title may be NULL. Appends a line for each file to `listing`. */
int example_lab_write(const char *home, const char *folder, const char *id, const char *title, struct buf *listing,
	struct err *);
/* Whether an own lab's Python reference is still the one that example_lab_write wrote, under any file name. */
bool example_lab_has_same_reference(const char *home, const struct lab *);

#endif

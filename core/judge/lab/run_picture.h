/* run_picture.h - which picture a stored run has. */
#ifndef DLAB_RUN_PICTURE_H
#define DLAB_RUN_PICTURE_H

#include "trace/lab_picture.h"

/* Static, and never NULL. `lab` and `options` are the run's STORE_LAB and STORE_OPTIONS. */
const struct lab_picture *run_picture(struct slice lab, struct slice options);

#endif

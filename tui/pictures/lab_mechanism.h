/* lab_mechanism.h - one sentence on how a lab's protocol works, as the title of the table that its nodes fill. */
#ifndef DLAB_LAB_MECHANISM_H
#define DLAB_LAB_MECHANISM_H

#include "base/base.h"

/* Static; NULL for a lab whose own picture comes first, or that has no such sentence. */
const char *lab_mechanism(struct slice lab);

#endif

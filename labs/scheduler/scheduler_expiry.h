/* scheduler_expiry.h - the optional part of the lab scheduler: machines that fail. */
#ifndef DLAB_SCHEDULER_EXPIRY_H
#define DLAB_SCHEDULER_EXPIRY_H

#include "lab.h"

extern const struct test scheduler_expiry_tests[];

#endif

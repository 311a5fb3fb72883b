/* workload_labs.h - the lab that teaches each of Maelstrom's workloads, for people who type a workload's name. */
#ifndef DLAB_WORKLOAD_LABS_H
#define DLAB_WORKLOAD_LABS_H

#include "base.h"

/* True if `name` is a workload, and no lab has that name. The error then says which lab teaches it. */
bool workload_instead_of_lab(const char *name, struct err *);

#endif

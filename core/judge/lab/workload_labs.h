/* workload_labs.h - the lab that teaches each of Maelstrom's workloads, for people who type a workload's name. */
#ifndef DLAB_WORKLOAD_LABS_H
#define DLAB_WORKLOAD_LABS_H

#include "base/base.h"

struct workload_lab {
	const char *workload, *lab;
	const char *test; /* one with the workload's requests */
};

/* NULL if `name` is not a workload, or if a lab has that name. */
const struct workload_lab *workload_lab_find(const char *name);
/* True if `name` is a workload, and no lab has that name. The error then says which lab teaches it. */
bool workload_instead_of_lab(const char *name, struct err *);

#endif

/* link_faults.h - long faults on the link between one node and a server, for randomized fault tests of leases.
 *
 * Most faults of a storm are much shorter than a lease. These last about as long as one, and affect one direction. */
#ifndef DLAB_LINK_FAULTS_H
#define DLAB_LINK_FAULTS_H

#include "judge/lab/lab.h"

/* Injects such faults between the server's lane and the other nodes for the duration of the test's workload. */
void link_faults_start(struct play *, int server, int64_t lease_ms);

#endif

/* fault_support.h - whether a fabric can inject one particular fault. */
#ifndef DLAB_FAULT_SUPPORT_H
#define DLAB_FAULT_SUPPORT_H

#include "fabric.h"

/* As fabric_check_fault, which knows only the kind. */
[[nodiscard]]
int fault_check_supported(const struct fabric_ops *, const struct cluster *, const struct fault *, struct err *);

/* Which kinds of faults (FAULT_BITs) a kernel lacks is known only once the fabric is open. The fabric then writes them
 * into a note, so that every reader of the run knows. Any other event gives 0. */
void unavailable_faults_print(struct buf *, unsigned kinds);
unsigned unavailable_faults_of(const struct event *);
[[nodiscard]] int fault_check_available(unsigned unavailable, const struct fault *, struct err *);

#endif

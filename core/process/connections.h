/* connections.h - resets the real TCP connections between two local programs. Linux only. */
#ifndef DLAB_CONNECTIONS_H
#define DLAB_CONNECTIONS_H

#include <sys/types.h>

#include "base/base.h"

/* Each process counts with its descendants. Both use the loopback, so a port identifies its owner. Fails if this
 * process may not copy their descriptors. */
[[nodiscard]] int connections_reset(pid_t from, pid_t to, struct err *);
/* Fails if the kernel or a seccomp profile, such as Docker's default, does not allow that. */
[[nodiscard]] int connections_check(struct err *);

#endif

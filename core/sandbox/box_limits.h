/* box_limits.h - lets the kernel limit a sandbox's processes and threads, each of which takes a process id.
 *
 * Two mechanisms are needed. RLIMIT_NPROC counts each user namespace by itself since Linux 5.14, but does not apply to
 * root. A PID namespace has its own pid_max since Linux 6.14, which does. Without either, only dlab's own periodic
 * check applies (hoard.h). Both allow at least NODE_THREADS. */
#ifndef DLAB_BOX_LIMITS_H
#define DLAB_BOX_LIMITS_H

/* Call it in the sandbox's new user namespace, before any program starts there. */
void box_limit_user(void);
/* Call it in the first process of the nodes' PID namespace, while the machine's /proc is visible. */
void box_limit_pid_namespace(void);

#endif

/* machine_resources.h - how much of this machine is left for the calling process. A limit that cannot be read counts as
 * none. */
#ifndef DLAB_MACHINE_RESOURCES_H
#define DLAB_MACHINE_RESOURCES_H

#include <stdint.h>

/* Processes and threads that can still be started: the least that the kernel, the cgroups and `ulimit -u` allow. */
int64_t machine_process_ids_left(void);
/* The available memory, or a cgroup's limit if that is lower. */
int64_t machine_memory_left_mb(void);
int64_t machine_disk_left_mb(const char *path);
/* How many processes the kernel has killed for lack of memory since it booted. */
int64_t machine_oom_kills(void);

#endif

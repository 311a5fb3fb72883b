#include "box_keeper.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "process/hoard.h"

enum {
	OWN_PROCESSES = 16, /* the keeper, its two helpers and the fork servers */
	RESERVED_PIDS = 300 /* once the numbers have wrapped around, the kernel no longer gives out those below */
};

static bool kernel_is_at_least(long major, long minor)
{
	struct utsname system;
	char *rest = NULL;
	long first = uname(&system) == 0 ? strtol(system.release, &rest, 10) : 0;
	return first > major || (first == major && rest && *rest == '.' && strtol(rest + 1, NULL, 10) >= minor);
}

void box_limit_user(void)
{
	const rlim_t most = NODE_THREADS + OWN_PROCESSES;
	struct rlimit limit;
	if (!kernel_is_at_least(5, 14) || getrlimit(RLIMIT_NPROC, &limit) != 0)
		return;
	limit.rlim_cur = limit.rlim_cur < most ? limit.rlim_cur : most;
	limit.rlim_max = limit.rlim_max < most ? limit.rlim_max : most;
	setrlimit(RLIMIT_NPROC, &limit);
}

/* On an older kernel, this file is the limit of the whole machine, and root could write to it. */
void box_limit_pid_namespace(void)
{
	char text[16];
	int length = snprintf(text, sizeof text, "%d", NODE_THREADS + RESERVED_PIDS);
	int fd = getpid() == 1 && kernel_is_at_least(6, 14) ?
		open("/proc/system/sys/kernel/pid_max", O_WRONLY | O_CLOEXEC) : -1;
	if (fd < 0)
		return;
	ssize_t written = write(fd, text, (size_t)length);
	(void)written; /* the periodic check remains */
	close(fd);
}

#include "machine_resources.h"

#include <ctype.h>
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/base.h"
#include "base/compare.h"

constexpr int64_t UNLIMITED = INT64_MAX;
enum { LINE_BYTES = 512, KB_PER_MB = 1024, BYTES_PER_MB = 1 << 20 };

/* The number after the first `label` in a file, or `otherwise`. */
static int64_t read_number(const char *path, const char *label, int64_t otherwise)
{
	char line[LINE_BYTES], *at = NULL, *end = NULL;
	FILE *f = fopen(path, "re");
	while (f && !at && fgets(line, sizeof line, f))
		at = strstr(line, label);
	if (f)
		fclose(f);
	int64_t number = at ? strtoll(at + strlen(label), &end, 10) : 0;
	return at && end > at + strlen(label) ? number : otherwise;
}

/* --- cgroups(7) --- */

/* `used` is NULL if only the limit matters. */
static int64_t left_in_hierarchy(const char *mount, char *group, const char *limit, const char *used)
{
	int64_t left = UNLIMITED;
	for (char *end = group + strlen(group); end; end = strrchr(group, '/')) {
		char path[PATH_MAX];
		*end = '\0';
		snprintf(path, sizeof path, "/sys/fs/cgroup/%s%s/%s", mount, group, limit);
		int64_t most = read_number(path, "", UNLIMITED);
		snprintf(path, sizeof path, "/sys/fs/cgroup/%s%s/%s", mount, group, used ? used : limit);
		left = int64_min(left, used && most != UNLIMITED ? most - read_number(path, "", 0) : most);
	}
	return left;
}

/* A line of /proc/self/cgroup is ID:CONTROLLER:GROUP, with an empty controller in version 2. */
static int64_t left_in_cgroups(const char *controller, const char *limit_v1, const char *limit_v2, const char *used)
{
	char line[LINE_BYTES];
	int64_t left = UNLIMITED;
	FILE *f = fopen("/proc/self/cgroup", "re");
	while (f && fgets(line, sizeof line, f)) {
		char *rest = line;
		strsep(&rest, ":");
		const char *name = strsep(&rest, ":");
		char *group = strsep(&rest, "\n");
		if (group && (!*name || strcmp(name, controller) == 0))
			left = int64_min(left, left_in_hierarchy(name, group, *name ? limit_v1 : limit_v2, used));
	}
	if (f)
		fclose(f);
	return left;
}

/* --- process ids --- */

static int64_t threads_of_user(uid_t user)
{
	int64_t threads = 0;
	DIR *all = opendir("/proc");
	for (const struct dirent *x; all && (x = readdir(all));) {
		char path[PATH_MAX];
		snprintf(path, sizeof path, "/proc/%s/status", x->d_name);
		if (isdigit((unsigned char)*x->d_name) && read_number(path, "Uid:", -1) == user)
			threads += read_number(path, "Threads:", 1);
	}
	if (all)
		closedir(all);
	return threads;
}

int64_t machine_process_ids_left(void)
{
	struct rlimit own;
	int64_t left = int64_min(read_number("/proc/sys/kernel/pid_max", "", UNLIMITED),
		read_number("/proc/sys/kernel/threads-max", "", UNLIMITED)) - read_number("/proc/loadavg", "/", 0);
	left = int64_min(left, left_in_cgroups("pids", "pids.max", "pids.max", "pids.current"));
	if (getuid() != 0 && getrlimit(RLIMIT_NPROC, &own) == 0 && own.rlim_cur < INT_MAX)
		left = int64_min(left, (int64_t)own.rlim_cur - threads_of_user(getuid()));
	return left > 0 ? left : 0;
}

/* --- memory and disk --- */

int64_t machine_memory_left_mb(void)
{
	return int64_min(read_number("/proc/meminfo", "MemAvailable:", UNLIMITED) / KB_PER_MB,
		left_in_cgroups("memory", "memory.limit_in_bytes", "memory.max", NULL) / BYTES_PER_MB);
}

int64_t machine_disk_left_mb(const char *path)
{
	struct statvfs fs;
	return statvfs(path, &fs) == 0 && fs.f_blocks ? (int64_t)(fs.f_bavail * fs.f_frsize / BYTES_PER_MB) : UNLIMITED;
}

int64_t machine_oom_kills(void)
{
	return read_number("/proc/vmstat", "oom_kill ", 0);
}

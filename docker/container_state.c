#include "container_state.h"

#include <ftw.h>
#include <mntent.h>
#include <sched.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include "base/files.h"
#include "pod.h"

enum { TABLE_MAX = 1 << 20, OPEN_FOLDERS = 16 };

static const char *const scratch_folders[] = { "/tmp", "/dev/shm", "/dev/mqueue" };

static bool is_one_of(const char *word, const char *const *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(word, list[i]) == 0)
			return true;
	return false;
}

static bool describe_mount(struct buf *b, const struct mntent *m)
{
	static const char *const without_files[] = { "proc", "devpts" }, *const in_memory[] = { "tmpfs", "mqueue" };
	struct stat st;
	struct statvfs fs;
	if (hasmntopt(m, "ro") || strcmp(m->mnt_dir, POD_FOLDER) == 0 ||
	    is_one_of(m->mnt_type, without_files, ARRAY_LEN(without_files)))
		return true;
	if (stat(m->mnt_dir, &st) != 0 || statvfs(m->mnt_dir, &fs) != 0)
		return false;
	if (S_ISCHR(st.st_mode))
		return true;
	buf_printf(b, "%s %o %lld %llu %llu %zd\n", m->mnt_dir, (unsigned)st.st_mode, (long long)st.st_size,
		(unsigned long long)fs.f_ffree, (unsigned long long)fs.f_bfree, listxattr(m->mnt_dir, NULL, 0));
	if (!is_one_of(m->mnt_dir, scratch_folders, ARRAY_LEN(scratch_folders)))
		buf_add(b, (const char *)&st.st_ctim, sizeof st.st_ctim);
	return is_one_of(m->mnt_type, in_memory, ARRAY_LEN(in_memory));
}

static bool describe_mounts(struct buf *b)
{
	FILE *mounts = setmntent("/proc/self/mounts", "re");
	if (!mounts)
		return false;
	bool known = true;
	for (const struct mntent *m; known && (m = getmntent(mounts));)
		known = describe_mount(b, m);
	endmntent(mounts);
	return known;
}

/* A process of the same user can change these for PID 1, and the next node would inherit them. */
static void describe_scheduling(struct buf *b)
{
	cpu_set_t cores;
	CPU_ZERO(&cores);
	sched_getaffinity(0, sizeof cores, &cores);
	buf_add(b, (const char *)&cores, sizeof cores);
	buf_printf(b, "%d %d\n", getpriority(PRIO_PROCESS, 0), sched_getscheduler(0));
}

bool container_state_describe(struct buf *b)
{
	/* The packet counters reveal any loopback connection, whose TIME_WAIT state outlives its process. */
	static const char *const tables[] = {
		"/proc/net/dev", "/proc/self/limits", "/proc/sysvipc/msg", "/proc/sysvipc/sem", "/proc/sysvipc/shm",
	};
	struct err ignored;
	for (size_t i = 0; i < ARRAY_LEN(tables); i++)
		if (file_exists(tables[i]) && file_read(tables[i], TABLE_MAX, b, &ignored) != 0)
			return false;
	describe_scheduling(b);
	return describe_mounts(b);
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *at)
{
	if (at->level > 0)
		remove(path);
	return 0;
}

/* Stays on one file system, because the workspace may be mounted below /tmp. */
static void empty_folder(const char *path)
{
	struct statvfs fs;
	if (statvfs(path, &fs) == 0 && !(fs.f_flag & ST_RDONLY))
		nftw(path, remove_entry, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

bool container_state_restore(struct slice initial)
{
	struct buf now = BUF_EMPTY;
	empty_folder(POD_DATA);
	for (size_t i = 0; i < ARRAY_LEN(scratch_folders); i++)
		empty_folder(scratch_folders[i]);
	bool same = container_state_describe(&now) && slice_eq(buf_as_slice(&now), initial);
	buf_done(&now);
	return same;
}

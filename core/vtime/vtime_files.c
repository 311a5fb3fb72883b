/* vtime_files.c - the times of files (file_times.c): calls that change one are noted, and stat is told of it. A file
 * has one time here, for read, written, changed and made. What is written through mmap is not noticed. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/sysmacros.h>

#include "temp_folder.h"

enum { NONE = -1 };

/* Which arguments name the file. With a descriptor and a path, the first is where the second begins. */
static const struct change {
	int nr, fd, path;
	bool of_file, of_folder; /* whose time it changes: its own; that of the folder in which it stands */
} changes[] = {
	{ SYS_pwrite64, 0, NONE, true, false }, { SYS_pwritev, 0, NONE, true, false }, { SYS_ftruncate, 0, NONE, true, false },
	{ SYS_truncate, NONE, 0, true, false }, { SYS_utimensat, 0, 1, true, false },
	{ SYS_open, NONE, 0, true, true }, { SYS_openat, 0, 1, true, true }, { SYS_creat, NONE, 0, true, true },
	{ SYS_mkdir, NONE, 0, true, true }, { SYS_mkdirat, 0, 1, true, true },
	{ SYS_unlink, NONE, 0, false, true }, { SYS_unlinkat, 0, 1, false, true }, { SYS_rmdir, NONE, 0, false, true },
	{ SYS_rename, NONE, 1, false, true }, { SYS_renameat, 2, 3, false, true }, { SYS_renameat2, 2, 3, false, true },
};

struct file_time *file_changed(struct vtime *v, const struct stat *st)
{
	struct file_time *time = file_time_of(v->files, st->st_dev, st->st_ino, true);
	time->changed_ns = clock_read(v, true);
	time->is_given = false;
	return time;
}

/* Up to the end of its page first: the next one may not be there. */
static void text_get(const struct thread *t, uint64_t at, char text[PATH_MAX])
{
	size_t n = PATH_MAX - at % PATH_MAX;
	if (memory_get(t, at, text, n) != 0 || (!memchr(text, 0, n) && memory_get(t, at, text, PATH_MAX) != 0))
		text[0] = '\0';
	text[PATH_MAX - 1] = '\0';
}

void call_path(const struct thread *t, int fd_arg, int path_arg, char path[CALL_PATH_MAX])
{
	const size_t size = CALL_PATH_MAX;
	char name[PATH_MAX] = "";
	int fd = fd_arg == NONE ? AT_FDCWD : (int)t->arg[fd_arg];
	if (path_arg != NONE)
		text_get(t, t->arg[path_arg], name);
	if (name[0] == '/' || fd == AT_FDCWD)
		snprintf(path, size, "/proc/%d/%s/%s", (int)t->tid, name[0] == '/' ? "root" : "cwd", name);
	else
		snprintf(path, size, "/proc/%d/fd/%d%s%s", (int)t->tid, fd, name[0] ? "/" : "", name);
}

static bool names_a_time(const struct thread *t)
{
	struct timespec given[2];
	return t->nr == SYS_utimensat && memory_get(t, t->arg[2], given, sizeof given) == 0 && given[1].tv_nsec != UTIME_NOW;
}

/* True if the call creates a file as mkstemp does, or a folder as mkdtemp does. */
static bool creates_temporary(const struct thread *t, const struct change *c)
{
	if (t->nr == SYS_open || t->nr == SYS_openat)
		return (t->arg[c->path + 1] & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
	return (t->nr == SYS_mkdir || t->nr == SYS_mkdirat) && (t->arg[c->path + 1] & ACCESSPERMS) == S_IRWXU;
}

enum fate begin_file_change(struct vtime *v, struct thread *t)
{
	char path[CALL_PATH_MAX], name[PATH_MAX];
	struct stat st;
	const struct change *c = changes;
	while (c->nr != t->nr)
		c++;
	call_path(t, c->fd, c->path, path);
	bool is_temporary = v->temp && creates_temporary(t, c);
	if (is_temporary) {
		text_get(t, t->arg[c->path], name);
		temp_folder_before_create(v->temp, name);
	}
	bool opens = t->nr == SYS_open || t->nr == SYS_openat || t->nr == SYS_creat;
	if (opens && stat(path, &st) == 0) { /* it is there, and may be a pipe that waits */
		bool truncates = S_ISREG(st.st_mode) && (t->nr == SYS_creat || (t->arg[c->path + 1] & O_TRUNC));
		if (truncates)
			file_changed(v, &st);
		return truncates && v->disk ? call_over(v, t, disk_gate_call(v, t)) : call_goes(v, t);
	}
	long result = disk_gate_call(v, t);
	if (result >= 0 && is_temporary && temp_folder_after_create(v->temp, name) != 0 && errno != EEXIST)
		vtime_doubts(v, "created %.120s, which a rerun may find", name);
	if (result >= 0 && c->of_file && stat(path, &st) == 0)
		file_changed(v, &st)->is_given = names_a_time(t);
	*strrchr(path, '/') = '\0';
	if (result >= 0 && c->of_folder && stat(path, &st) == 0)
		file_changed(v, &st);
	return call_over(v, t, result);
}

static void mend_stat(struct vtime *v, const struct thread *t, uint64_t at)
{
	struct stat st;
	const struct file_time *time;
	if (memory_get(t, at, &st, sizeof st) != 0 || !(time = file_time_of(v->files, st.st_dev, st.st_ino, false)))
		return;
	st.st_atim = st.st_ctim = (struct timespec){ time->changed_ns / NS_PER_S, time->changed_ns % NS_PER_S };
	st.st_mtim = time->is_given ? st.st_mtim : st.st_ctim;
	memory_put(t, at, &st, sizeof st);
}

static void mend_statx(struct vtime *v, const struct thread *t, uint64_t at)
{
	struct statx st;
	const struct file_time *time;
	if (memory_get(t, at, &st, sizeof st) != 0 ||
		!(time = file_time_of(v->files, makedev(st.stx_dev_major, st.stx_dev_minor), st.stx_ino, false)))
		return;
	st.stx_atime = st.stx_btime = st.stx_ctime = (struct statx_timestamp){ .tv_sec = time->changed_ns / NS_PER_S,
		.tv_nsec = (uint32_t)(time->changed_ns % NS_PER_S) };
	st.stx_mtime = time->is_given ? st.stx_mtime : st.stx_ctime;
	memory_put(t, at, &st, sizeof st);
}

enum fate begin_stat(struct vtime *v, struct thread *t)
{
	if (!v->files->tree)
		return call_goes(v, t);
	long result = gate_call(v, t, t->nr, t->arg);
	if (result == 0)
		(t->nr == SYS_statx ? mend_statx : mend_stat)(v, t, t->arg[call_find(t->nr)->detail]);
	return call_over(v, t, result);
}

#endif

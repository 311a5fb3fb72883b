/* vtime_view.c - a program's view of the machine: the calls that may name something in /proc or in shared memory.
 *
 * Nearly all such calls name something else, and go to the kernel. Those that are not in system_calls are therefore
 * handled within the running thread's turn: they take no virtual time, and no other thread can run at them. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/statfs.h>

enum { NONE = -1 };

static bool answer_open(struct vtime *, struct thread *, const struct view_call *, long *);
static bool answer_path(struct vtime *, struct thread *, const struct view_call *, long *);
static bool answer_statfs(struct vtime *, struct thread *, const struct view_call *, long *);

const struct view_call view_calls[] = {
	{ SYS_open, answer_open, 0, NONE }, { SYS_openat, answer_open, 1, NONE },
	{ SYS_stat, answer_path, 0, NONE }, { SYS_lstat, answer_path, 0, NONE },
	{ SYS_newfstatat, answer_path, 1, NONE }, { SYS_statx, answer_path, 1, NONE },
	{ SYS_access, answer_path, 0, NONE }, { SYS_faccessat, answer_path, 1, NONE },
	{ SYS_faccessat2, answer_path, 1, NONE },
	{ SYS_readlink, answer_path, 0, NONE }, { SYS_readlinkat, answer_path, 1, NONE },
	{ SYS_chmod, answer_path, 0, NONE }, { SYS_fchmodat, answer_path, 1, NONE },
	{ SYS_chown, answer_path, 0, NONE }, { SYS_fchownat, answer_path, 1, NONE },
	{ SYS_truncate, answer_path, 0, NONE }, { SYS_utimensat, answer_path, 1, NONE },
	{ SYS_chdir, answer_path, 0, NONE },
	{ SYS_unlink, answer_path, 0, NONE }, { SYS_unlinkat, answer_path, 1, NONE },
	{ SYS_link, answer_path, 0, 1 }, { SYS_linkat, answer_path, 1, 3 },
	{ SYS_rename, answer_path, 0, 1 }, { SYS_renameat, answer_path, 1, 3 }, { SYS_renameat2, answer_path, 1, 3 },
	{ SYS_statfs, answer_statfs, NONE, NONE }, { SYS_fstatfs, answer_statfs, NONE, NONE },
	{ SYS_getdents64, proc_answer_listing, NONE, NONE },
	{ SYS_uname, host_answer_uname, NONE, NONE },
	{ SYS_shmget, shm_answer_get, NONE, NONE },
	{ SYS_shmat, shm_answer_use, NONE, NONE }, { SYS_shmctl, shm_answer_use, NONE, NONE },
	{ 0 },
};

static const struct view_call *view_call_find(int nr)
{
	for (const struct view_call *c = view_calls; c->answer; c++)
		if (c->nr == nr)
			return c;
	return NULL;
}

/* False if it is unreadable, or too long to be one of ours. */
static bool path_get(const struct thread *t, int arg, char path[VIEW_PATH_MAX])
{
	enum { PAGE = 4096 };
	size_t in_page = PAGE - t->arg[arg] % PAGE, n = in_page < VIEW_PATH_MAX ? in_page : VIEW_PATH_MAX;
	if (memory_get(t, t->arg[arg], path, n) != 0)
		return false;
	if (memchr(path, 0, n))
		return true;
	return memory_get(t, t->arg[arg], path, VIEW_PATH_MAX) == 0 && memchr(path, 0, VIEW_PATH_MAX);
}

/* Makes the thread's call with other paths. An empty target stays as it is. */
static long call_with(struct vtime *v, struct thread *t, const struct view_call *c, char paths[2][VIEW_PATH_MAX])
{
	uint64_t arg[6];
	memcpy(arg, t->arg, sizeof arg);
	arg[c->path] = scratch_put(t, paths, 2 * (size_t)VIEW_PATH_MAX);
	if (paths[1][0])
		arg[c->target] = arg[c->path] + VIEW_PATH_MAX;
	return gate_call(v, t, t->nr, arg);
}

static bool answer_path(struct vtime *v, struct thread *t, const struct view_call *c, long *result)
{
	char paths[2][VIEW_PATH_MAX] = { "", "" };
	if (!path_get(t, c->path, paths[0]) || !(proc_redirect(v, t, paths[0]) || shm_redirect(v, t, paths[0], false)))
		return false;
	if (c->target != NONE && !(path_get(t, c->target, paths[1]) && shm_redirect(v, t, paths[1], true)))
		paths[1][0] = '\0';
	*result = call_with(v, t, c, paths);
	return true;
}

/* The file is a snapshot: seeking back does not refresh it. */
static long open_text(struct vtime *v, struct thread *t, struct slice text, uint64_t flags)
{
	const size_t most = sizeof t->of->image->page->scratch;
	long fd = GATE(v, t, SYS_memfd_create, scratch_put(t, "proc", sizeof "proc"), flags & O_CLOEXEC ? MFD_CLOEXEC : 0);
	for (size_t at = 0; fd >= 0 && at < text.n; at += most) {
		size_t n = text.n - at < most ? text.n - at : most;
		GATE(v, t, SYS_pwrite64, (uint64_t)fd, scratch_put(t, text.s + at, n), n, at);
	}
	return fd;
}

static bool answer_open(struct vtime *v, struct thread *t, const struct view_call *c, long *result)
{
	char paths[2][VIEW_PATH_MAX] = { "", "" };
	struct buf text = BUF_EMPTY;
	uint64_t flags = t->arg[c->path + 1];
	if (!path_get(t, c->path, paths[0]))
		return false;
	bool is_text = (flags & (O_ACCMODE | O_DIRECTORY)) == O_RDONLY &&
		(host_print(v, paths[0], &text) || proc_print(v, t, paths[0], &text));
	if (is_text)
		*result = open_text(v, t, buf_as_slice(&text), flags);
	buf_done(&text);
	if (is_text)
		return true;
	if (!proc_redirect(v, t, paths[0]) && !shm_redirect(v, t, paths[0], shm_is_created(paths[0], flags)))
		return false;
	*result = call_with(v, t, c, paths);
	return true;
}

/* Servers size their stores by the free space. */
static bool answer_statfs(struct vtime *v, struct thread *t, const struct view_call *, long *result)
{
	struct statfs disk;
	if (!v->net)
		return false;
	*result = gate_call(v, t, t->nr, t->arg);
	if (*result == 0 && memory_get(t, t->arg[1], &disk, sizeof disk) == 0) {
		disk.f_bfree = disk.f_bavail = disk.f_blocks / 2;
		disk.f_ffree = disk.f_files / 2;
		memory_put(t, t->arg[1], &disk, sizeof disk);
	}
	return true;
}

/* The filter reports these apart from view_calls, so that most other requests need no stop. */
static bool is_interface_request(const struct thread *t)
{
	return t->nr == SYS_ioctl && (uint32_t)t->arg[1] >> 8 == INTERFACE_REQUESTS;
}

bool view_answer(struct vtime *v, struct thread *t, long *result)
{
	if (is_interface_request(t))
		return host_answer_ioctl(v, t, result);
	const struct view_call *c = view_call_find(t->nr);
	return c && c->answer(v, t, c, result);
}

static bool is_scheduled(const struct vtime *v, const struct thread *t)
{
	if (t->nr == SYS_open || t->nr == SYS_openat)
		return t->arg[t->nr == SYS_open ? 1 : 2] & (O_CREAT | O_TRUNC);
	if (is_interface_request(t))
		return false;
	if (t->nr == SYS_link || t->nr == SYS_linkat)
		return v->disk;
	return !view_call_find(t->nr) || call_find(t->nr);
}

bool view_take_call(struct vtime *v, struct thread *t)
{
	long result;
	if (is_scheduled(v, t))
		return false;
	if (view_answer(v, t, &result) && t->state != GONE)
		regs_finish(t, result);
	return true;
}

#endif

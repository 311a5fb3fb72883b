/* vtime_shm.c - shared memory that belongs to one program, and ends with it.
 *
 * Programs draw the names of their shared memory at random, and a seed draws the same ones in every run. So POSIX
 * objects and named semaphores go to a private folder in /dev/shm, and System V segments get private keys. What a
 * program has not created itself is looked up on the machine. A sandbox has its own shared memory, and needs nothing.
 *
 * A janitor process removes it all, so that this also happens when dlab is interrupted or killed. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/array.h"
#include "base/libc_compat.h"
#include "base/locked_folder.h"

#define SHM_FOLDER "/dev/shm"

enum { FIRST_SEGMENT = 0x40000000, END_OF_SEGMENTS = -1 };

struct segment {
	key_t key; /* IPC_PRIVATE once it is removed */
	int real;  /* the kernel's ID */
	uint64_t size;
};

struct shared_memory {
	struct locked_folder folder; /* its path is NULL if /dev/shm is unusable */
	struct segment *segment;     /* owned */
	size_t segments, segment_cap;
	pid_t janitor;
	int to_janitor;              /* carries the ID of each segment */
};

/* --- the janitor --- */

[[noreturn]] static void janitor_main(struct locked_folder *folder, int from)
{
	sigset_t all;
	struct buf ids = BUF_EMPTY;
	int id;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	setsid();
	dup2(from, STDIN_FILENO);
	closefrom(STDIN_FILENO + 1);
	while (read(STDIN_FILENO, &id, sizeof id) == sizeof id && id != END_OF_SEGMENTS)
		buf_add(&ids, &id, sizeof id);
	for (size_t at = 0; at < ids.n; at += sizeof id) {
		memcpy(&id, ids.s + at, sizeof id);
		shmctl(id, IPC_RMID, NULL);
	}
	locked_folder_close(folder);
	_exit(0);
}

static void tell_janitor(const struct shared_memory *m, int id)
{
	while (send(m->to_janitor, &id, sizeof id, MSG_NOSIGNAL) < 0 && errno == EINTR)
		;
}

static struct shared_memory *shared_memory_need(struct vtime *v)
{
	int end[2] = { -1, -1 };
	if (v->shm)
		return v->shm;
	struct shared_memory *m = v->shm = xcalloc(1, sizeof *m);
	/* Like /dev/shm itself, because a server may change its user. */
	if (locked_folder_open(&m->folder, SHM_FOLDER, &(struct err){ "" }) == 0)
		chmod(m->folder.path, S_ISVTX | ACCESSPERMS);
	m->janitor = socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, end) == 0 ? fork() : -1;
	if (m->janitor == 0)
		janitor_main(&m->folder, end[0]);
	if (end[0] >= 0)
		close(end[0]);
	m->to_janitor = end[1];
	return m;
}

/* It does not rely on the janitor, which may have failed to start. */
void shm_remove(struct vtime *v)
{
	struct shared_memory *m = v->shm;
	int status;
	if (!m)
		return;
	for (size_t i = 0; i < m->segments; i++)
		shmctl(m->segment[i].real, IPC_RMID, NULL);
	locked_folder_close(&m->folder);
	tell_janitor(m, END_OF_SEGMENTS);
	if (m->janitor > 0)
		await_stop(m->janitor, &status);
	if (m->to_janitor >= 0)
		close(m->to_janitor);
	free(m->segment);
	free(m);
	v->shm = NULL;
}

/* True if the program sees the same file at /proc/PID/`what` as we do. */
static bool is_shared_with_us(const struct thread *t, const char *what)
{
	char path[64];
	struct stat ours, theirs;
	snprintf(path, sizeof path, "/proc/self/%s", what);
	if (stat(path, &ours) != 0)
		return false;
	snprintf(path, sizeof path, "/proc/%d/%s", (int)t->tid, what);
	return stat(path, &theirs) == 0 && ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino;
}

/* --- POSIX --- */

/* NULL unless the path is directly in /dev/shm. */
static const char *object_name(const char *path)
{
	if (strncmp(path, SHM_FOLDER "/", sizeof SHM_FOLDER) != 0)
		return NULL;
	const char *name = path + sizeof SHM_FOLDER;
	return *name && !strchr(name, '/') && strcmp(name, ".") != 0 && strcmp(name, "..") != 0 ? name : NULL;
}

/* shm_open passes O_NOFOLLOW. A shell's redirection or a program's log file does not, and stays where it is. */
bool shm_is_created(const char *path, uint64_t flags)
{
	const char *name = object_name(path);
	return name && (flags & O_CREAT) && ((flags & O_NOFOLLOW) || strncmp(name, "sem.", strlen("sem.")) == 0);
}

bool shm_redirect(struct vtime *v, const struct thread *t, char path[VIEW_PATH_MAX], bool creates)
{
	char real[VIEW_PATH_MAX];
	struct stat st;
	const char *name = object_name(path);
	if (!name || (!creates && !v->shm) || !is_shared_with_us(t, "root" SHM_FOLDER))
		return false;
	const char *folder = shared_memory_need(v)->folder.path;
	if (!folder || snprintf(real, sizeof real, "%s/%s", folder, name) >= (int)sizeof real)
		return false;
	if (!creates && lstat(real, &st) != 0)
		return false;
	memcpy(path, real, sizeof real);
	return true;
}

/* --- System V --- */

/* From the seed, as process IDs are. A restarted server finds the IDs of its last incarnation unused. */
static long segment_id(const struct vtime *v, size_t index)
{
	return FIRST_SEGMENT + v->first->id + (long)index;
}

static long segment_create(struct vtime *v, struct thread *t, key_t key)
{
	struct shared_memory *m = shared_memory_need(v);
	long real = GATE(v, t, SYS_shmget, IPC_PRIVATE, t->arg[1], t->arg[2]);
	if (real < 0)
		return real;
	tell_janitor(m, (int)real);
	m->segment = heap_room(m->segment, m->segments, &m->segment_cap, sizeof *m->segment);
	m->segment[m->segments] = (struct segment){ key, (int)real, t->arg[1] };
	return segment_id(v, m->segments++);
}

bool shm_answer_get(struct vtime *v, struct thread *t, const struct view_call *, long *result)
{
	key_t key = (key_t)t->arg[0];
	if (!is_shared_with_us(t, "ns/ipc"))
		return false;
	for (size_t i = 0; key != IPC_PRIVATE && v->shm && i < v->shm->segments; i++) {
		if (v->shm->segment[i].key != key)
			continue;
		if ((t->arg[2] & IPC_CREAT) && (t->arg[2] & IPC_EXCL))
			*result = -EEXIST;
		else
			*result = t->arg[1] > v->shm->segment[i].size ? -EINVAL : segment_id(v, i);
		return true;
	}
	if (key != IPC_PRIVATE && !(t->arg[2] & IPC_CREAT))
		return false;
	*result = segment_create(v, t, key);
	return true;
}

bool shm_answer_use(struct vtime *v, struct thread *t, const struct view_call *, long *result)
{
	long index = (int)t->arg[0] - segment_id(v, 0);
	if (!v->shm || index < 0 || (size_t)index >= v->shm->segments)
		return false;
	struct segment *s = &v->shm->segment[index];
	*result = GATE(v, t, t->nr, (uint64_t)s->real, t->arg[1], t->arg[2]);
	if (*result == 0 && t->nr == SYS_shmctl && (int)t->arg[1] == IPC_RMID)
		s->key = IPC_PRIVATE;
	return true;
}

#endif

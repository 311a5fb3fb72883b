#include "output_folder.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

enum { TRIES_MAX = 100 }; /* some file systems have no stable inode numbers */

/* Unlike flock, such a lock also excludes a run on the NFS server itself. */
static int lock_file(int fd, short type, bool wait)
{
	return fcntl(fd, wait ? F_OFD_SETLKW : F_OFD_SETLK, &(struct flock){ .l_type = type });
}

static bool is_held(int rc)
{
	return rc != 0 && (errno == EWOULDBLOCK || errno == EACCES);
}

static void announce_wait(const char *name, bool *announced)
{
	if (!*announced)
		fprintf(stderr, "Waiting for another dlab grade to finish in %s.\n", name);
	*announced = true;
}

/* The run that held the lock may have discarded its file. */
static bool is_current(const struct folder_lock *l)
{
	struct stat locked, named;
	return fstat(l->file, &locked) == 0 && fstatat(l->folder, GRADES_LOCK_FILE, &named, 0) == 0 &&
		locked.st_ino == named.st_ino;
}

int folder_lock_take(struct folder_lock *l, const char *folder, const char *name, struct err *e)
{
	bool announced = false;
	*l = (struct folder_lock){ open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC), -1 };
	if (is_held(flock(l->folder, LOCK_EX | LOCK_NB))) {
		announce_wait(name, &announced);
		flock(l->folder, LOCK_EX);
	}
	for (int tries = 0; tries < TRIES_MAX && !is_current(l); tries++) {
		if (l->file >= 0)
			close(l->file);
		l->file = openat(l->folder, GRADES_LOCK_FILE, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, DEFFILEMODE);
		if (l->file < 0)
			return err_errno(e, "cannot write %s/" GRADES_LOCK_FILE, name);
		if (is_held(lock_file(l->file, F_WRLCK, false))) {
			announce_wait(name, &announced);
			if (lock_file(l->file, F_WRLCK, true) != 0 && errno != ESTALE)
				return err_errno(e, "cannot lock %s/" GRADES_LOCK_FILE, name);
		}
	}
	return 0;
}

bool folder_lock_share(struct folder_lock *l, const char *folder)
{
	l->folder = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	l->file = openat(l->folder, GRADES_LOCK_FILE, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	return !is_held(flock(l->folder, LOCK_SH | LOCK_NB)) && !is_held(lock_file(l->file, F_RDLCK, false));
}

void folder_lock_discard(const struct folder_lock *l)
{
	unlinkat(l->folder, GRADES_LOCK_FILE, 0);
}

void folder_lock_release(struct folder_lock *l)
{
	if (l->file >= 0)
		close(l->file);
	if (l->folder >= 0)
		close(l->folder);
}

/* Functions that glibc added in 2.34, for systems with 2.31 or later. */
#ifndef DLAB_LIBC_COMPAT_H
#define DLAB_LIBC_COMPAT_H

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <unistd.h>

#if !__GLIBC_PREREQ(2, 34)

/* Calls `visit` for each open descriptor from `lowest` up, and returns its first nonzero result.
 * Allocates nothing, so it is safe between fork and exec. Without /proc it tries every possible number. */
static inline int for_each_open_fd(int lowest, int (*visit)(int fd, void *context), void *context)
{
	int rc = 0, directory = open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory < 0) {
		for (int fd = lowest, limit = getdtablesize(); fd < limit && rc == 0; fd++)
			if (fcntl(fd, F_GETFD) >= 0)
				rc = visit(fd, context);
		return rc;
	}
	_Alignas(struct dirent64) char entries[2048];
	for (ssize_t size; rc == 0 && (size = getdents64(directory, entries, sizeof entries)) > 0;)
		for (ssize_t at = 0; at < size && rc == 0;) {
			const struct dirent64 *entry = (const void *)(entries + at);
			int fd = entry->d_name[0] == '.' ? -1 : atoi(entry->d_name);
			if (fd >= lowest && fd != directory)
				rc = visit(fd, context);
			at += entry->d_reclen;
		}
	close(directory);
	return rc;
}

static inline int close_fd_now(int fd, void *)
{
	close(fd);
	return 0;
}

/* EBADF means that the descriptor is above RLIMIT_NOFILE, where posix_spawn accepts no action. */
static inline int close_fd_at_spawn(int fd, void *actions)
{
	int rc = posix_spawn_file_actions_addclose(actions, fd);
	return rc == EBADF ? 0 : rc;
}

static inline void closefrom(int lowest)
{
	for_each_open_fd(lowest, close_fd_now, NULL);
}

static inline int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int lowest)
{
	return for_each_open_fd(lowest, close_fd_at_spawn, actions);
}

#endif
#endif

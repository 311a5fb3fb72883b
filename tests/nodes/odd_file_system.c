/* A library to preload: below $ODD_FOLDER, files cannot be mapped into shared memory, as in a virtual machine's shared
 * folder (ODD=mmap), or flock is a lock on all bytes of a file, as on NFS (ODD=flock). */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_odd(int fd, const char *how)
{
	const char *folder = getenv("ODD_FOLDER"), *odd = getenv("ODD");
	char name[64], target[4096] = "";
	struct stat st;
	snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
	return folder && odd && strcmp(odd, how) == 0 && fstat(fd, &st) == 0 && S_ISREG(st.st_mode) &&
		readlink(name, target, sizeof target - 1) > 0 && strstr(target, folder) == target;
}

void *mmap(void *addr, size_t len, int prot, int flags, int fd, off_t offset)
{
	void *(*real)(void *, size_t, int, int, int, off_t);
	*(void **)&real = dlsym(RTLD_NEXT, "mmap");
	if (!(flags & MAP_SHARED) || !is_odd(fd, "mmap"))
		return real(addr, len, prot, flags, fd, offset);
	errno = ENODEV;
	return MAP_FAILED;
}

void *mmap64(void *addr, size_t len, int prot, int flags, int fd, off64_t offset)
{
	return mmap(addr, len, prot, flags, fd, offset);
}

int flock(int fd, int operation)
{
	int (*real)(int, int);
	*(void **)&real = dlsym(RTLD_NEXT, "flock");
	if (!is_odd(fd, "flock"))
		return real(fd, operation);
	struct flock all = { .l_type = F_UNLCK };
	if (!(operation & LOCK_UN))
		all.l_type = operation & LOCK_SH ? F_RDLCK : F_WRLCK;
	return fcntl(fd, operation & LOCK_NB ? F_OFD_SETLK : F_OFD_SETLKW, &all);
}

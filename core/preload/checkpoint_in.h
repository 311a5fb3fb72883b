/* checkpoint_in.h - shared by the parts of the library checkpoint.c. None of them calls malloc or stdio, whose state
 * belongs to the program. */
#ifndef DLAB_CHECKPOINT_IN_H
#define DLAB_CHECKPOINT_IN_H

#include <fcntl.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

enum { PROC_TEXT_BYTES = 64 * 1024, MAPPINGS_MAX = 512, EXTENTS_MAX = 2048 };

/* A line of /proc/self/maps. */
struct mapping {
	uintptr_t start, end;
	uint64_t offset, inode;
	char rights[4]; /* such as "rw-p" */
};

/* Adjacent writable pages. */
struct extent {
	char *start;
	size_t bytes;
	const char *saved; /* NULL: they had never been touched */
};

struct memory_checkpoint {
	size_t page_bytes, saved_bytes, n_mappings, n_extents;
	char *store;
	long program_break;
	struct mapping mappings[MAPPINGS_MAX];
	struct extent extents[EXTENTS_MAX];
	char text[PROC_TEXT_BYTES];
};

/* Saves all private writable memory.
 * The struct must lie in the only shared writable mapping, of `own_bytes`. */
bool memory_save(struct memory_checkpoint *, size_t own_bytes);
/* The caller runs on a stack in that mapping. After a failure the process can only exit. */
bool memory_restore(struct memory_checkpoint *);

/* A hash of what the kernel keeps for this process apart from its memory, its signal mask and its descriptors above 2.
 * It is 0 if that cannot be read, or if the process has other threads or children. */
uint64_t kernel_state_hash(char text[PROC_TEXT_BYTES]);

/* The argument of the system call rt_sigaction, on x86-64 and aarch64. */
struct kernel_sigaction {
	void (*handler)(int);
	unsigned long flags;
	void (*restorer)(int);
	uint64_t mask;
};

/* Reads a whole file as a string. */
static inline bool proc_read(const char *path, char text[PROC_TEXT_BYTES])
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	size_t n = 0;
	ssize_t got = -1;
	while (n < PROC_TEXT_BYTES - 1 && (got = read(fd, text + n, PROC_TEXT_BYTES - 1 - n)) > 0)
		n += (size_t)got;
	close(fd);
	text[n] = '\0';
	return got == 0;
}

#endif

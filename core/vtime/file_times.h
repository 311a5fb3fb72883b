/* file_times.h - when programs in virtual time have changed a file. The kernel stamps files by the real clock, and
 * others need that; a program that asks is told what stands here. It outlives them: a node finds its files again. */
#ifndef DLAB_FILE_TIMES_H
#define DLAB_FILE_TIMES_H

#include "base.h"

struct file_time {
	uint64_t device, inode;
	int64_t changed_ns; /* since 1970 */
	bool is_given;      /* a program has named its times since (utimensat): the kernel knows those */
};

/* All 0 is an empty one. */
struct file_times {
	void *tree; /* owned; search.h */
};

/* Borrowed until file_times_done. NULL: nobody has changed it; never with `make`. */
struct file_time *file_time_of(struct file_times *, uint64_t device, uint64_t inode, bool make);
void file_times_done(struct file_times *);

#endif

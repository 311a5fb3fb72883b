#include "vtime.h"

#include <search.h>
#include <stdlib.h>

#include "base/out_of_memory.h"

static int by_name(const void *a, const void *b)
{
	return memcmp(a, b, offsetof(struct file_time, changed_ns));
}

struct file_time *file_time_of(struct file_times *all, uint64_t device, uint64_t inode, bool make)
{
	struct file_time wanted = { .device = device, .inode = inode }, **found = tfind(&wanted, &all->tree, by_name);
	if (found || !make)
		return found ? *found : NULL;
	struct file_time *one = xmalloc(sizeof *one);
	*one = wanted;
	if (!tsearch(one, &all->tree, by_name))
		out_of_memory();
	return one;
}

void file_times_done(struct file_times *all)
{
	tdestroy(all->tree, free);
	all->tree = NULL;
}

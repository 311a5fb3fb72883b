#include "hoard.h"

#include <stdio.h>

#include "base/files.h"
#include "trace/proto.h"

enum hoard hoard_find(const struct proc_sum *sum, const char *folder)
{
	const int64_t disk = (int64_t)NODE_DISK_MB << 20;
	if (sum->processes > NODE_PROCESSES)
		return HOARD_PROCESSES;
	if (sum->isolated && sum->threads > NODE_THREADS)
		return HOARD_THREADS;
	if (sum->memory > (uint64_t)NODE_MEMORY_MB << 20)
		return HOARD_MEMORY;
	return tree_bytes(folder, disk) > disk ? HOARD_DISK : HOARD_NOTHING;
}

void hoard_say(enum hoard hoard, char text[HOARD_TEXT_MAX])
{
	assert(hoard != HOARD_NOTHING);
	static const struct { const char *did, *what; int most; } words[] = {
		[HOARD_MEMORY] = { "used", "MB of memory", NODE_MEMORY_MB },
		[HOARD_PROCESSES] = { "had", "processes", NODE_PROCESSES },
		[HOARD_DISK] = { "used", "MB of disk space", NODE_DISK_MB },
		[HOARD_THREADS] = { "had", "threads", NODE_THREADS },
	};
	snprintf(text, HOARD_TEXT_MAX, "%s more than %d %s and was terminated", words[hoard].did, words[hoard].most,
		words[hoard].what);
}

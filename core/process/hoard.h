/* hoard.h - a node that holds more than it may (proto.h). The same amounts end it wherever it runs, in the same words:
 * what is right on one fabric is not to fail on another. */
#ifndef DLAB_HOARD_H
#define DLAB_HOARD_H

#include "proc_tree.h"

enum hoard { HOARD_NOTHING, HOARD_MEMORY, HOARD_PROCESSES, HOARD_DISK, HOARD_THREADS };

enum {
	NODE_THREADS = 1024, /* of all processes of an isolated node or build; other nodes have no such limit */
	HOARD_TEXT_MAX = 96
};

/* What it holds too much of: its processes, and the files in its folder. */
enum hoard hoard_find(const struct proc_sum *, const char *folder);
/* "used more than 1024 MB of memory and was ended" */
void hoard_say(enum hoard, char text[HOARD_TEXT_MAX]);

#endif

/* maelstrom_store.h - the folder that Maelstrom leaves after a test: store/WORKLOAD/TIME, and the links to it.
 *
 * Maelstrom itself may use the same store/. Each test gets a new folder, and only symbolic links are ever replaced. */
#ifndef DLAB_MAELSTROM_STORE_H
#define DLAB_MAELSTROM_STORE_H

#include "maelstrom.h"

/* All borrowed. */
struct maelstrom_record {
	const struct maelstrom_options *options;
	const struct result *result;
	const char *run_file;
	struct slice report; /* the verdict as it was printed, for jepsen.log */
};

/* Writes below the current folder. 0, or -1 and an error. */
int maelstrom_store_write(const struct maelstrom_record *, struct err *);

#endif

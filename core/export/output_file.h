/* output_file.h - where a command writes a document. A regular file is replaced only when the new one is complete; a
 * pipe or a device is written in place. */
#ifndef DLAB_OUTPUT_FILE_H
#define DLAB_OUTPUT_FILE_H

#include <stdio.h>

#include "base/base.h"

struct output_file {
	const char *path; /* borrowed; NULL: stdout */
	char *part;       /* owned; NULL: written in place */
	FILE *file;       /* owned unless stdout */
};

/* NULL and "-" mean stdout. */
[[nodiscard]] int output_file_open(struct output_file *, const char *path, struct err *);
/* Without `whole`, the new file is discarded and the result is -1, with the error unchanged. */
[[nodiscard]] int output_file_close(struct output_file *, bool whole, struct err *);

#endif

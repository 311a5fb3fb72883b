/* file_format.h - which format a file's name promises. */
#ifndef DLAB_FILE_FORMAT_H
#define DLAB_FILE_FORMAT_H

#include <stdbool.h>

/* Whether the name's extension stands for a well-known format that is not among `formats`, such as ".svg .html". */
bool file_name_misleads(const char *path, const char *formats);

#endif

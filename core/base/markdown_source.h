/* markdown_source.h - reads a lesson or its hints as students may see them. */
#ifndef DLAB_MARKDOWN_SOURCE_H
#define DLAB_MARKDOWN_SOURCE_H

#include "base.h"

/* Appends the file as UTF-8 with LF line ends, and without HTML comments, except in code fences and code spans. A
 * comment that is never closed extends to the end of the file. */
[[nodiscard]] int markdown_source_read(const char *path, size_t limit, struct buf *, struct err *);

#endif

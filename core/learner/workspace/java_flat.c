#include "java_flat.h"

#include "compare.h"
#include "files.h"

enum { SOURCE_MAX = 1 << 20 };

int java_flat_convert(const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY, flat = BUF_EMPTY;
	int rc = file_read(path, SOURCE_MAX, &text, e);
	bool after_blank = false;
	for (const char *line = buf_cstr(&text), *end; rc == 0 && (end = strchr(line, '\n')); line = end + 1) {
		if (starts_with(line, "package ") || starts_with(line, "import dlab.") || (after_blank && line == end))
			continue;
		buf_add(&flat, line, (size_t)(end + 1 - line));
		after_blank = line == end;
	}
	if (rc == 0)
		rc = file_replace(path, buf_as_slice(&flat), e);
	buf_done(&flat);
	buf_done(&text);
	return rc;
}

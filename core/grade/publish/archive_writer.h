/* archive_writer.h - writes a zip or a compressed tar archive. Links, __pycache__ folders and the solutions of
 * case studies are left out. */
#ifndef DLAB_ARCHIVE_WRITER_H
#define DLAB_ARCHIVE_WRITER_H

#include "base/arena.h"
#include "grade/intake/archives.h"

struct archive_writer {
	struct arena arena; /* for the caller's paths too */
	struct archives lib;
	struct archive *archive; /* owned */
	const char *path;        /* borrowed */
};

/* The format is zip if the path ends in .zip. After a failure there is nothing to close. */
[[nodiscard]] int archive_writer_open(struct archive_writer *, const char *path, struct err *);
/* Removes the file and returns -1 unless `rc` is 0 and the archive is complete. */
[[nodiscard]] int archive_writer_close(struct archive_writer *, int rc, struct err *);
[[nodiscard]]
int archive_add_text(struct archive_writer *, const char *name, struct slice text, bool executable, struct err *);
[[nodiscard]] int archive_add_file(struct archive_writer *, const char *name, const char *path, struct err *);
/* Adds a file, or all files below a folder. Adds nothing if the path does not exist. */
[[nodiscard]] int archive_add_tree(struct archive_writer *, const char *name, const char *path, struct err *);

#endif

/* package_manifest.h - the list of the packages that dlab wrote, so that it can later replace or remove them.
 *
 * Each line has a hash of a file's contents, and its path in the output folder. A file is replaced or removed only if
 * both match, so one that the instructor added or edited is kept. */
#ifndef DLAB_PACKAGE_MANIFEST_H
#define DLAB_PACKAGE_MANIFEST_H

#include "base/file_list.h"

/* Moves the file `from` to `name` in `out`. If that would replace a file which is not in the manifest, that one is
 * renamed, and `report` gets a warning. */
[[nodiscard]]
int package_put(struct arena *, const char *from, const char *out, const char *name, struct buf *report, struct err *);

/* `written` has the new package's files, relative to `out`. Removes the other files of the previous package, and
 * replaces the manifest. Appends a line to `report` for each removed file, and a warning for each obsolete workflow or
 * autograder that stays. */
[[nodiscard]]
int package_manifest_update(struct arena *, const char *out, const struct file_list *written, struct buf *report,
	struct err *);

#endif

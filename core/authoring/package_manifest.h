/* package_manifest.h - the list of files that `dlab course package` wrote, so that it can later remove obsolete ones.
 *
 * Each line has a hash of a file's contents, and its path in the output folder. A file is removed only if both match,
 * so one that the instructor added or edited stays. */
#ifndef DLAB_PACKAGE_MANIFEST_H
#define DLAB_PACKAGE_MANIFEST_H

#include "base/file_list.h"

/* `written` has the new package's files, relative to `out`. Removes the other files of the previous package, and
 * replaces the manifest. Appends a line to `report` for each removed file, and a warning for each obsolete workflow or
 * autograder that stays. */
[[nodiscard]]
int package_manifest_update(struct arena *, const char *out, const struct file_list *written, struct buf *report,
	struct err *);

#endif

/* private_paths.h - keeps the instructor's folders out of the files that students get. */
#ifndef DLAB_PRIVATE_PATHS_H
#define DLAB_PRIVATE_PATHS_H

#include "base.h"

/* Makes each path in the text relative, if it is in the working copy of the submission `who`, the output `folder`, an
 * own lab, dlab's files, or the current or home folder. The text can be plain, HTML, XML or JSON. */
void private_paths_remove(struct buf *text, const char *folder, const char *who);
/* The same for a file, which is removed if that fails. */
void private_paths_remove_in_file(const char *path, const char *folder, const char *who);

#endif

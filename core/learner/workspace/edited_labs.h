/* edited_labs.h - which labs of a workspace differ from their starters. */
#ifndef DLAB_EDITED_LABS_H
#define DLAB_EDITED_LABS_H

#include "base/workspace.h"
#include "judge/lab/lab.h"

/* 1 if the lab's folder has a source file that is not a starter's, or dlab.json names another program. White space
 * does not count. 0 if not, or -1 and an error. */
[[nodiscard]] int lab_is_changed(const struct workspace *, const struct lab *, struct err *);
/* For a workspace that has no recorded progress: a sentence that names its edited labs, owned by the caller. NULL if
 * there are none, or if it is not in a Git repository, and so cannot be a clone. */
char *edited_labs_notice(const struct workspace *);

#endif

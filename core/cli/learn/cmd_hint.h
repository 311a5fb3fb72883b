/* cmd_hint.h - the hints of `dlab hint`, for screens on which the key h asks for them. */
#ifndef DLAB_CMD_HINT_H
#define DLAB_CMD_HINT_H

#include "lab.h"
#include "workspace.h"

/* Appends the test's hints as Markdown: the next one, which then counts as seen, above those seen before.
 * An error if the test is NULL or has no hints. */
int hint_reveal(const struct workspace *, const struct lab *, const struct test *, struct buf *, struct err *);

#endif

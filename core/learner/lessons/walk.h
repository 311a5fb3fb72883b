/* walk.h - a Python solution that follows a lesson's steps, as one patch for each part: solutions/LAB/walk. */
#ifndef DLAB_WALK_H
#define DLAB_WALK_H

#include "base/style.h"
#include "judge/lab/lab.h"

/* Reads a part's patch, which is empty if the part needs no new code. Returns its number, from 1; 0 if there is none;
 * or -1 and an error. */
[[nodiscard]] int walk_read(const struct lab *, const struct part *, struct buf *patch, struct err *);
/* Appends the patch with its added and removed lines in colour. */
void walk_print(struct buf *, struct slice patch, const struct style *);

#endif

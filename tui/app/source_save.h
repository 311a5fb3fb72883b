/* source_save.h - saves the run that the dashboard shows as a scenario file. */
#ifndef DLAB_SOURCE_SAVE_H
#define DLAB_SOURCE_SAVE_H

#include "scenario_save.h"
#include "source.h"

/* Of `demo`, only `lab`, `servers` and `script` are used. With `replay`, it appends the result of save_replay. */
int source_save(struct source *, const struct recording *demo, const char *path, struct buf *replay, struct err *);

#endif

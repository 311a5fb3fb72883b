/* repair.h - undoes what a student's operating system or archiver did to a workspace. Each change is reported.
 * `entry` is the lab's member of dlab.json. */
#ifndef DLAB_REPAIR_H
#define DLAB_REPAIR_H

#include "intake.h"

/* Fixes interpreters and paths in the entry. -1 and the reason if its files are missing or cannot run on Linux. */
int repair_commands(struct intake *, json_t *entry, struct err *reason);
/* Fixes line endings, encodings and execute permissions, and removes old binaries before a build. */
int repair_files(struct intake *, const json_t *entry, struct err *);

#endif

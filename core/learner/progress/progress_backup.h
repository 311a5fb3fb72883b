/* progress_backup.h - a good copy of progress.db. The caller holds the lock on the file's folder. */
#ifndef DLAB_PROGRESS_BACKUP_H
#define DLAB_PROGRESS_BACKUP_H

#include <stdbool.h>

enum { PROGRESS_APPLICATION_ID = 0x646c7067 };

/* Copies the file, if it is intact. After a failure, the previous copy stays. */
void progress_backup_save(const char *path);
/* Sets a damaged file aside, restores the copy, and says so on stderr. A missing file means that the learner is
 * starting over. Returns whether the file and its copy both exist. */
bool progress_backup_recover(const char *path);

#endif

/* locked_folder.h - a temporary folder for the life of one command.
 *
 * It is named and locked like a run's data folder, so that `dlab clean` removes it if this process is killed. */
#ifndef DLAB_LOCKED_FOLDER_H
#define DLAB_LOCKED_FOLDER_H

#include "base.h"

struct locked_folder {
	char *path; /* owned; absolute; NULL until it is opened */
	int lock;
};

int locked_folder_open(struct locked_folder *, const char *parent, struct err *);
/* Removes the folder and its contents. Does nothing if it was never opened. */
void locked_folder_close(struct locked_folder *);

#endif

/* shared_folder.h - an output folder in which several accounts grade. It is shared if its group may write to it. */
#ifndef DLAB_SHARED_FOLDER_H
#define DLAB_SHARED_FOLDER_H

#include "base.h"

/* If the folder is shared, gives the group the owner's rights on all files that this process creates from now on. */
void shared_folder_enter(const char *folder);
/* Makes a subfolder that only the owner and, if its parent is shared, the group can read. */
int shared_folder_make_private(const char *path, struct err *);
/* Moves away a scratch folder that another account left, and deletes those of this account that were moved. */
void shared_folder_claim_scratch(const char *scratch);
/* Whether that call set this folder aside, and could not remove it. */
bool shared_folder_is_left_scratch(const char *path);

#endif

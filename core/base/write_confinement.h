/* write_confinement.h - keeps code that dlab has changed from writing to the user's files, where there is no sandbox.
 *
 * It uses Landlock (landlock(7)), which needs no privileges. A process cannot leave its confinement, and its
 * descendants inherit it. So the command itself stays free, and only names the writable folder in its environment. Each
 * process that is about to build or run a node then confines itself, whichever dlab command it belongs to.
 *
 * Landlock does not restrict reading, the network, or a file's permissions and timestamps. */
#ifndef DLAB_WRITE_CONFINEMENT_H
#define DLAB_WRITE_CONFINEMENT_H

#include "locked_folder.h"

/* Before Linux 6.2, Landlock lets a process truncate any file, so it counts as missing there. */
bool confinement_is_available(void);
/* Creates the writable folder, and demands confinement until confinement_end, which accepts a zeroed struct too. */
[[nodiscard]] int confinement_begin(struct locked_folder *, struct err *);
void confinement_end(struct locked_folder *);
/* The writable folder; NULL if no confinement is demanded. */
const char *confinement_folder(void);
/* If confinement is demanded, this process can from now on write only there, in a new scratch folder (scratch.h), and
 * in `extra_folder`, which may be NULL. Temporary files and compilers' caches move to the writable folder. */
[[nodiscard]] int confinement_enter(const char *extra_folder, struct err *);

#endif

/* dfs_load.h - steps with many concurrent requests or many blocks. They run only in the simulator. */
#ifndef DLAB_DFS_LOAD_H
#define DLAB_DFS_LOAD_H

#include "lab.h"

/* Blocks of all sizes are written at the same time, and then read at the same time. All nodes must be up. */
void dfs_need_concurrent_io(struct play *, bool parity);
/* Call right after a data node has crashed. The blocks of /f0 and /f1 are repaired while a client keeps writing /f2. */
void dfs_need_repair_while_writing(struct play *);
/* Many blocks are written, and three nodes crash. Every block that still has a replica is repaired, and the others
 * return with their nodes. All nodes must be up. */
void dfs_need_mass_repair(struct play *);

#endif

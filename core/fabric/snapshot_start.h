/* snapshot_start.h - starts a Python node from a snapshot (snapshot_server.h), in the sandbox or in virtual time. */
#ifndef DLAB_SNAPSHOT_START_H
#define DLAB_SNAPSHOT_START_H

#include "launcher.h"

struct snapshot_servers;

/* Returns NULL if the node has started, and otherwise why not (static). The servers may be NULL. */
const char *snapshot_start_node(struct snapshot_servers *, const struct launch *, struct child *);

#endif

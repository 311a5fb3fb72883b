/* demo_nodes.h - finds a demo's node by the path that it had up to release 0.3.0. Scenario files and stored runs
 * contain those paths. */
#ifndef DLAB_DEMO_NODES_H
#define DLAB_DEMO_NODES_H

/* The node's path in solutions/demos if it has moved there, and otherwise a copy of `path`. Owned by the caller. */
char *demo_node_path(const char *path);

#endif

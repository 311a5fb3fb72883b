/* fabric_docker.h - what a run needs from the docker fabric beyond fabric.h. */
#ifndef DLAB_FABRIC_DOCKER_H
#define DLAB_FABRIC_DOCKER_H

#include "fabric.h"

/* Offers the event of a fault that is about to be injected. True if the fault changes the links' rules: next() then
 * returns the event once the kernel has them. */
bool docker_fabric_defer(struct fabric *, const struct event *);
/* The time for an event of the grader. After a fault, now() is ahead of events that next() has yet to return. */
int64_t docker_fabric_trace_ns(const struct fabric *);
/* How long the node's process has run; 0 while the engine is still starting its container. */
int64_t docker_fabric_uptime_ns(const struct fabric *, int node);
/* The bytes in the node's data folder; -1 if its agent cannot read it. */
int64_t docker_fabric_stored_bytes(struct fabric *, int node);
/* Appends which tool injects each kind of network fault. */
void docker_fabric_print_tools(struct buf *, const struct fabric *);

#endif

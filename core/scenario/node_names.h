/* node_names.h - the names that a lab.txt gives its nodes, as a list such as "web,db".
 * They fix the cluster's size. */
#ifndef DLAB_NODE_NAMES_H
#define DLAB_NODE_NAMES_H

#include "trace/lanes.h"

/* 0 for NULL. */
int node_names_count(const char *names);
/* As lanes_init if `names` is NULL. Otherwise the names decide the size, and the first node is also n1. */
void node_names_init_lanes(struct lanes *, const char *names, int nodes, int first);
/* Fails if there are names, but not for that many nodes. */
[[nodiscard]] int node_names_check_size(const char *names, int64_t nodes, struct err *);
/* Whether a fault would read the word as a set of nodes, a client or one of dlab's own services. */
bool node_name_is_reserved(const char *name);

#endif

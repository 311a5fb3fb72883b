/* topologies_joins.h - the optional part of the lab topologies: nodes join an overlay while messages are lost. */
#ifndef DLAB_TOPOLOGIES_JOINS_H
#define DLAB_TOPOLOGIES_JOINS_H

#include "lab.h"

extern const struct test topologies_join_tests[];

#endif

/* live_defaults.h - how `dlab run` starts a lab's reference solution: as the lesson's first parts and demos have it. */
#ifndef DLAB_LIVE_DEFAULTS_H
#define DLAB_LIVE_DEFAULTS_H

#include "json.h"
#include "lab.h"

/* The cluster's size; 0 if the lab needs no particular one. */
int live_default_nodes(const struct lab *);
/* -1: the usual one. */
int live_default_latency_ms(const struct lab *);
/* A file in solutions/demos that extends the reference with its demo's picture; NULL: the reference itself. */
const char *live_default_node(const struct lab *);
/* Adds the lab's settings that `config` lacks. Fails if it has one that the reference would not understand. */
int live_defaults_add(json_t *config, const struct lab *, int nodes, struct err *);

#endif

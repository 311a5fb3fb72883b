/* scenario_variables.h - $A to $Z stand for nodes that a scenario learns while it runs, such as the leader. */
#ifndef DLAB_SCENARIO_VARIABLES_H
#define DLAB_SCENARIO_VARIABLES_H

#include "trace/lanes.h"

struct variables {
	lane_set nodes['Z' - 'A' + 1]; /* 0: unbound */
};

static inline lane_set variable_get(const struct variables *v, char name) { return v->nodes[name - 'A']; }
/* Binds $A to the leader, $R to the other nodes, and $B to $L to each of those. */
void variables_bind_leader(struct variables *, const struct lanes *, int leader);
/* Binds $N to the new leader, and $M to the nodes other than $A and $N. */
void variables_bind_new_leader(struct variables *, const struct lanes *, int leader);
/* Gives each unbound variable a plausible value. */
void variables_bind_missing(struct variables *, const struct lanes *);
/* Appends the text, with "n2,n3" for a variable and "$" for "$$". Returns the first unbound variable, or 0. */
char variables_expand(struct buf *, const struct variables *, const struct lanes *, const char *text);
/* The nodes of "all" or "n1,$B". 0 if a name is not that of a node. */
lane_set variables_nodes(const struct variables *, const struct lanes *, const char *text);

#endif

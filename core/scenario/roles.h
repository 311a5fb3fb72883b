/* roles.h - finds the nodes that a word such as "leader" or "followers" stands for, from their state reports. */
#ifndef DLAB_ROLES_H
#define DLAB_ROLES_H

#include "trace/lab_terms.h"
#include "trace/moment.h"

/* All pointers are borrowed. */
struct roles {
	const struct lanes *lanes;
	const struct lab_terms *terms;
	const struct moment *now; /* NULL before a run: the usual roles exist, and n1 is taken to lead */
	const struct event *(*event)(void *ctx, uint64_t seq); /* NULL if it cannot be read */
	void *ctx;
};

/* For checking a line before any node runs. `lab` may be NULL. */
struct roles roles_before_run(const struct lanes *, const char *lab);
/* Appends the role that a node reports, in the lab's words, and returns its term. */
int64_t role_of_node(const struct roles *, int node, struct buf *role);
bool role_exists(const struct roles *, struct slice word);
/* A plural means every node with the role. A singular means the one with the highest term, and of equals the first,
 * unless they are leaders. 0 and an error if there is no such node. */
lane_set role_find(const struct roles *, struct slice word, struct err *);
/* The same as text: "n2,n3". */
[[nodiscard]] int role_print_nodes(struct buf *, const struct roles *, struct slice word, struct err *);

#endif

/* run_state.h - what a typed command depends on. `dlab run` fills it from its trace, the dashboard from a run file. */
#ifndef DLAB_RUN_STATE_H
#define DLAB_RUN_STATE_H

#include "scenario/roles.h"

/* Searches go back this many events, so that a command is quick in a long run. */
enum { RUN_STATE_LOOK_BACK = 20000 };

/* All pointers are borrowed. */
struct run_state {
	const struct lanes *lanes;
	const struct moment *now;
	const struct lab *lab;           /* or NULL */
	const struct scenario *demo;     /* the one that is playing, or NULL */
	const char *fabric;              /* its name */
	const char *options;             /* its STORE_OPTIONS, or NULL */
	bool sockets, disks;
	bool servers;                    /* the nodes take JSON requests, and use sockets among themselves */
	const struct event *(*event)(void *ctx, uint64_t seq); /* NULL if it cannot be read */
	void *ctx;
};

/* The lab of a run, from its STORE_LAB and STORE_OPTIONS; or NULL. */
const struct lab *run_state_lab(const char *lab, const char *options);
/* The latest event of a kind before `*seq`, which moves to it. Start with 0. At the end, the result is NULL, and `*seq`
 * is 0 if the whole run was searched. */
const struct event *run_state_previous(const struct run_state *, int kind, uint64_t *seq);
/* A node that is being killed counts as down. */
enum life run_state_life(const struct run_state *, int node);
/* Appends the role that a node reports, in the lab's words, and returns its term. */
int64_t run_state_role(const struct run_state *, int node, struct buf *role);
/* Whether a word is a role, such as "leader" or "followers". */
bool run_state_is_role(const struct run_state *, struct slice word);
struct roles run_state_roles(const struct run_state *);

#endif

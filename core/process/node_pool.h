/* node_pool.h - reuses the processes of nodes in later runs. Starting and ending processes would take a third to a
 * half of a storm's time.
 *
 * A process takes a checkpoint before the program's first instruction (preload/checkpoint.c). Instead of being
 * killed, it restores the checkpoint and waits here. It is a node at most once in a run, so that all incarnations have
 * different pids. This works for Python nodes from a fork server and for plain C and C++ programs (plain_program.h).
 * Any other node, and one that changes what a checkpoint cannot restore, is started and killed as usual, unless its
 * language runtime has a host (runtime_pool.h).
 *
 * The process restores itself, so the pool is only for trusted nodes. DLAB_REUSE=0 turns it off. */
#ifndef DLAB_NODE_POOL_H
#define DLAB_NODE_POOL_H

#include "child.h"

struct fork_servers;
struct guard;
struct node_pool;
struct runtime_pool;

/* For nodes of one command that run in lockstep. The arguments are borrowed until node_pool_free; `servers` is NULL
 * unless the command runs Python. Returns NULL if reuse is turned off. */
struct node_pool *node_pool_new(char *const *argv, const char *cwd, struct fork_servers *servers, struct guard *);
/* Ends the waiting processes. This and the functions below, except node_pool_spawn, accept NULL. */
void node_pool_free(struct node_pool *);
/* The command's hosts, for runtime_pool_begin_run and runtime_pool_end_run. Borrowed; or NULL. */
struct runtime_pool *node_pool_runtimes(const struct node_pool *);

/* As fork_servers_spawn, or child_spawn if there are no servers. The library is written to `folder` if it is needed. */
int node_pool_spawn(struct node_pool *, unsigned hash_seed, const char *folder, struct child *,
	const struct child_spec *, struct err *);
/* Call this before child_kill for a node that is between two steps. If the pool takes the process, the child looks as
 * if it had been killed, and its stderr can still be read. */
void node_pool_offer(struct node_pool *, struct child *);
/* All nodes of a run have ended. */
void node_pool_end_run(struct node_pool *);
/* The processor time of the pool's processes, which getrusage does not count before they end. */
int64_t node_pool_cpu_ns(const struct node_pool *);

#endif

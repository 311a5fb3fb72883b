/* node_pool.h - reuses the processes of nodes in later runs. Starting and ending processes would take a third to a
 * half of a storm's time.
 *
 * A process takes a checkpoint before the program's first instruction (preload/checkpoint.c). Instead of being
 * killed, it restores the checkpoint and waits here. It is a node at most once in a run, so that all incarnations have
 * different pids. This works for Python nodes from a fork server and for plain C and C++ programs (plain_program.h).
 * A process that changes what a checkpoint cannot restore is killed as usual.
 *
 * The process restores itself, so the pool is only for trusted nodes. */
#ifndef DLAB_NODE_POOL_H
#define DLAB_NODE_POOL_H

#include "child.h"

struct fork_servers;
struct guard;
struct node_pool;

/* For nodes of one command that run in lockstep. The servers and the guard are borrowed until node_pool_free;
 * `servers` is NULL unless the command runs Python. */
struct node_pool *node_pool_new(const char *program, struct fork_servers *servers, struct guard *);
/* Ends the waiting processes. */
void node_pool_free(struct node_pool *);

/* Reuses a process, or starts one that takes a checkpoint; the library for that is written to `folder`.
 * Returns NULL if the node has started, and otherwise why not (static). */
const char *node_pool_spawn(struct node_pool *, unsigned hash_seed, const char *folder, struct child *,
	const struct child_spec *);
/* As launcher_offer. Offer the nodes that the pool has refused too: it examines the program in one of them. */
void node_pool_offer(struct node_pool *, struct child *);
/* All nodes of a run have ended. */
void node_pool_end_run(struct node_pool *);
/* The processor time of the pool's processes, which getrusage does not count before they end. */
int64_t node_pool_cpu_ns(const struct node_pool *);

#endif

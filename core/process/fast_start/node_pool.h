/* node_pool.h - reuses the processes of nodes in later runs. Starting and ending processes would take a third to a
 * half of a storm's time.
 *
 * A process takes a checkpoint before the program's first instruction (preload/checkpoint.c). Instead of being
 * killed, it restores the checkpoint and waits here. It is a node at most once in a run, so that all incarnations have
 * different pids. This works for Python nodes from a fork server and for plain C and C++ programs (plain_program.c).
 * A process that changes what a checkpoint cannot restore is killed as usual.
 *
 * The process restores itself, so the pool is only for trusted nodes. */
#ifndef DLAB_NODE_POOL_H
#define DLAB_NODE_POOL_H

#include <sys/types.h>

#include "process/child.h"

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

/* --- plain_program.c: recognizes a compiled program that can be given the checkpoint library (node_pool.h) --- */
/* True if the process runs the file `program` itself, with the C library that dlab uses and no other library than the
 * standard ones of C and C++. Any other might read the environment, or object to LD_PRELOAD, as it is loaded. */
bool is_plain_program(pid_t, const char *program);

/* True if the program may define a symbol that the library imports, such as its own read(), or the one of a sanitizer.
 * The dynamic linker would bind the library's calls to it. */
bool program_may_interpose(const char *program, struct slice library);

/* --- pooled_process.c: a process that waits between two incarnations, for node_pool.c and runtime_pool.c --- */
struct guard;

enum { POOLED_PIPES = 3 };

struct pooled_process {
	pid_t pid;
	bool waiting;
	pid_t first; /* this and `sweep` are those of its struct child */
	int sweep;
	int pipe[POOLED_PIPES], pipe_bytes[POOLED_PIPES]; /* owned, while it is waiting */
	int64_t cpu_ns;                                   /* used until it last began to wait */
};

/* Takes the process from the child, which then looks as if it had been killed, but keeps its stderr. False: nothing
 * has changed. */
bool pooled_park(struct pooled_process *, struct guard *, struct child *);
/* Sends the request that starts an incarnation. False: the process was killed instead. */
bool pooled_send(struct child *, struct slice request);
/* The same for a waiting process, which is handed over to the child. */
bool pooled_resume(struct pooled_process *, struct guard *, struct slice request, struct child *);
/* Kills the process if it is waiting. */
void pooled_end(struct pooled_process *, struct guard *);

/* Waits until the pipe is readable or closed. False after the time limit. */
bool await_output(int fd, int limit_ms);

#endif

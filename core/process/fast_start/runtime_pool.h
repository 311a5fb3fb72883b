/* runtime_pool.h - reuses a language runtime that is slow to start, such as a JVM, for one incarnation after another.
 *
 * Instead of the node's command, dlab starts a host (host_command.c): a program for the same runtime that loads the
 * node's program with fresh state for each incarnation. It is one node at a time, and uses the node's three pipes:
 *
 *   to the host    a decimal number N, a newline, and N bytes: the node's own environment variables, each as NAME=VALUE
 *                  and a zero byte. They replace those of the last incarnation. The host now runs the program, whose
 *                  input follows immediately.
 *   to the host    RUNTIME_END, as a separate write between two steps. This stands for SIGKILL, so none of the
 *                  program's code may run from here on.
 *   from the host  RUNTIME_READY on stdout, once nothing of that incarnation is left.
 *
 * A host that may behave differently from a cold start exits, at any time and with any status. So does one whose
 * program ends. A run in which a host was lost has no valid result, and must be repeated with cold starts.
 * Before it exits, a host may append a line with the reason to the file that DLAB_HOST_LOG names.
 * A host that a fault kills inside a step is not lost, because a cold process would have been killed at the same point.
 *
 * The host resets itself, so an untrusted node can keep its memory in it. Its host therefore serves no other node, and
 * has that node's sandbox or user. start_plan.c says which runs may have one. */
#ifndef DLAB_RUNTIME_POOL_H
#define DLAB_RUNTIME_POOL_H

#include <stdbool.h>

#include "process/child.h"

#define RUNTIME_END "\0end\n"
#define RUNTIME_READY "\0ready\n"

struct guard;
struct runtime_pool;

/* Where a host runs. Nodes with different numbers never share one. */
struct host_owner {
	int node;   /* HOST_SHARED if the nodes are trusted */
	uid_t user; /* stranger.h; 0: ours */
	/* Prepares the sandbox of a waiting host, given child_spec.start_ctx. False: the host must end. May be NULL. */
	bool (*resume)(const void *start_ctx);
};
enum { HOST_SHARED = -1 };

/* Starts no process yet. Takes over the host's command; the guard is borrowed. NULL if the command is NULL. */
struct runtime_pool *runtime_pool_new(char **host_argv, struct guard *);
/* Ends the waiting hosts. The pool may be NULL, except in runtime_pool_spawn and after a loss. */
void runtime_pool_free(struct runtime_pool *);

/* Only for a run that can be repeated. Returns NULL if the node has started, and otherwise why not (borrowed). */
const char *runtime_pool_spawn(struct runtime_pool *, struct host_owner, struct child *, const struct child_spec *);
/* Ends the waiting host that belongs to this node alone, before another process takes its sandbox or user. */
void runtime_pool_vacate(struct runtime_pool *, int node);
/* As launcher_offer. */
void runtime_pool_offer(struct runtime_pool *, struct child *, bool is_inside_step);
/* All nodes of the run have ended. False if a host was lost. After a few such runs, the pool refuses all starts. */
bool runtime_pool_end_run(struct runtime_pool *);
/* Why the last lost host exited. Borrowed. */
const char *runtime_pool_last_loss(const struct runtime_pool *);
/* Whether that host's program crashed or exited, as it might have after a cold start. */
bool runtime_pool_program_ended(const struct runtime_pool *);

/* As node_pool_cpu_ns. */
int64_t runtime_pool_cpu_ns(const struct runtime_pool *);

/* --- host_command.c: finds the host (runtime_pool.h) that can stand in for a node's command --- */
/* The files of the JavaScript host, below dlab's home. */
#define NODE_HOST_FOLDER "/core/sdk/node_host"

/* argv[0] is an absolute path. `node_host` is where the node sees NODE_HOST_FOLDER; NULL: where it is.
 * The result is owned by the caller (command_free); NULL if there is no such host. */
char **host_command(char *const *argv, const char *cwd, const char *node_host);

#endif

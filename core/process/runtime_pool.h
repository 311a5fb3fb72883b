/* runtime_pool.h - reuses a language runtime that is slow to start, such as a JVM, for one incarnation after another.
 *
 * Instead of the node's command, dlab starts a host (host_command.h): a program for the same runtime that loads the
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
 *
 * The host resets itself, so the pool is only for trusted nodes. */
#ifndef DLAB_RUNTIME_POOL_H
#define DLAB_RUNTIME_POOL_H

#include "child.h"

#define RUNTIME_END "\0end\n"
#define RUNTIME_READY "\0ready\n"

struct guard;
struct runtime_pool;

/* Starts no process yet. Takes over the host's command; the guard is borrowed. NULL if the command is NULL. */
struct runtime_pool *runtime_pool_new(char **host_argv, struct guard *);
/* Ends the waiting hosts. All functions accept NULL for the pool. */
void runtime_pool_free(struct runtime_pool *);

/* Lets the next run use hosts. Call it only if that run can be repeated. */
void runtime_pool_begin_run(struct runtime_pool *);
/* As child_spawn. False: nothing was started, and the node needs a cold start. */
bool runtime_pool_spawn(struct runtime_pool *, struct child *, const struct child_spec *);
/* As node_pool_offer. */
void runtime_pool_offer(struct runtime_pool *, struct child *);
/* All nodes of the run have ended. True if the run must be repeated: a host was lost, or the run used a host and did
 * not pass. So every failure that dlab reports comes from cold starts. After a few repeats, all starts are cold. */
bool runtime_pool_end_run(struct runtime_pool *, bool passed);

/* As node_pool_cpu_ns. */
int64_t runtime_pool_cpu_ns(const struct runtime_pool *);

#endif

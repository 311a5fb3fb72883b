/* fork_server.h - starts Python nodes by forking an interpreter that is already running (fork_server.py).
 *
 * A forked node is a child of this process and leads its own session, like any other (child.h). Whenever a server is
 * unavailable or could behave differently, the node gets a cold start instead.
 *
 * An interpreter cannot change its hash seed, so each of the HASH_SEEDS seeds that a run uses has a server. */
#ifndef DLAB_FORK_SERVER_H
#define DLAB_FORK_SERVER_H

#include "child.h"

enum { HASH_SEEDS = 8 };

struct guard;
struct fork_servers;
struct snapshot_servers;

/* PYTHONHASHSEED for a node in lockstep, with or without a server. It differs between any HASH_SEEDS consecutive nodes
 * and between a node's consecutive incarnations. */
unsigned python_hash_seed(uint64_t run_seed, int node, unsigned incarnation);

/* Starts no process yet. The arguments are borrowed until fork_servers_free. NULL if the command does not run a Python
 * script. */
struct fork_servers *fork_servers_new(char *const *argv, const char *cwd, struct guard *);
/* Ends the servers. NULL is harmless. */
void fork_servers_free(struct fork_servers *);

/* The path of the command's script. Owned by the caller. */
char *fork_servers_script(const struct fork_servers *);
/* Why the servers refuse all further starts (static). NULL if they do not, and for NULL. */
const char *fork_servers_failure(const struct fork_servers *);

/* The same command's servers for the sandbox and for disk faults (snapshot_server.h). Borrowed; NULL for NULL. */
struct snapshot_servers *fork_servers_snapshots(const struct fork_servers *);

/* Returns NULL if the node has started, and otherwise why not (static). The environment has the order that
 * fork_request.h describes. */
const char *fork_servers_spawn(struct fork_servers *, unsigned hash_seed, struct child *, const struct child_spec *);

#endif

/* snapshot_server.h - fork servers for Python nodes in the sandbox, and for those in virtual time with a disk.
 *
 * An ordinary server (fork_server.h) learns from its first node and keeps running. These do neither. fork_plan.py reads
 * the program's source once, in a process of its own. A server loads the standard modules that this plan names, and is
 * then frozen (snapshot.h). So nothing that a node does can change a server, and all its nodes start from one state. */
#ifndef DLAB_SNAPSHOT_SERVER_H
#define DLAB_SNAPSHOT_SERVER_H

#include "fork_server.h"
#include "vtime.h"

/* Zeroed: not running. */
struct snapshot_server {
	struct snapshot *snapshot; /* owned */
	pid_t pid;
	int control;
	char *identity;      /* owned; its command and environment */
	struct guard *guard; /* borrowed */
};

void snapshot_server_stop(struct snapshot_server *);

/* Those of one command, which python_command_from_stdin made. The arguments are borrowed. NULL where there are no
 * snapshots. */
struct snapshot_servers *snapshot_servers_new(char *const *argv, const char *cwd, struct guard *);
void snapshot_servers_free(struct snapshot_servers *);
/* Why all further starts should be cold (static), also for NULL. NULL until a start has failed. */
const char *snapshot_servers_failure(const struct snapshot_servers *);

/* How to use a sandbox. */
struct snapshot_sandbox {
	struct snapshot_server *server; /* its HASH_SEEDS servers */
	/* Runs a command in a new sandbox, with its output to `out`. True if it succeeded. */
	bool (*run)(void *ctx, char *const *argv, int out);
	pid_t (*start_server)(void *ctx, const struct vtime_spec *);
	void *ctx;
};

struct snapshot_start {
	unsigned hash_seed;
	const struct vtime_spec *spec;          /* without `vtime`, only its env and fd count */
	struct vtime **vtime;                   /* receives the node; NULL: it runs in lockstep, which needs a sandbox */
	const struct snapshot_sandbox *sandbox; /* NULL: none */
};

/* The pid of the new node, a child of ours that leads its session. -1: the node needs a cold start. */
pid_t snapshot_servers_start(struct snapshot_servers *, const struct snapshot_start *);

#endif

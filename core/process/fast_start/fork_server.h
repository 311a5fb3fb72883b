/* fork_server.h - starts Python nodes by forking an interpreter that is already running (fork_server.py).
 *
 * A forked node is a child of this process and leads its own session, like any other (child.h). Whenever a server is
 * unavailable or could behave differently, the node gets a cold start instead.
 *
 * An interpreter cannot change its hash seed, so each of the HASH_SEEDS seeds that a run uses has a server. */
#ifndef DLAB_FORK_SERVER_H
#define DLAB_FORK_SERVER_H

#include "process/child.h"
#include "vtime/vtime.h"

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

/* The same command's servers for the sandbox and for disk faults (snapshot_server.c). Borrowed; NULL for NULL. */
struct snapshot_servers *fork_servers_snapshots(const struct fork_servers *);

/* Returns NULL if the node has started, and otherwise why not (static). The environment has the order that
 * the next section describes. */
const char *fork_servers_spawn(struct fork_servers *, unsigned hash_seed, struct child *, const struct child_spec *);

/* --- fork_request.c: what dlab and fork_server.py exchange over a server's socket.
 *
 * A node's environment may begin with the variables of rough_clock_env, and ends with the node's own variables, from
 * DLAB_NODE on. The rest is the same for all nodes of a command. */

/* The text of fork_server.py, for the server's stdin; static. */
struct slice fork_server_program(void);

/* True if the library of rough_clock.h is loaded. */
bool fork_env_has_clock(char *const *env);
/* When that clock begins; 0 without the library. */
int64_t fork_env_clock_ns(char *const *env);
/* Appends the variables that differ between starts, each with a zero byte: those of the clock, and the node's own. */
void fork_add_variables(struct buf *, char *const *env);
/* What all nodes of a server have in common. The array is owned by the caller; its strings are borrowed. */
char **fork_server_env(char *const *env);

/* Sends one message with up to three descriptors, without waiting. */
bool fork_send(int control, struct slice text, const int *fds, size_t count);
/* Sends a node's own variables and its three pipes. */
bool fork_send_request(int control, char *const *env, const int fds[3]);
/* The next number that the server or its new node sends; -1 if none comes. */
int64_t fork_receive_number(int control);

/* --- snapshot_server.c: fork servers for Python nodes in the sandbox, and for those in virtual time with a disk.
 *
 * An ordinary server (fork_server.h) learns from its first node and keeps running. These do neither. fork_plan.py reads
 * the program's source once, in a process of its own. A server loads the standard modules that this plan names, and is
 * then frozen (snapshot.h). So nothing that a node does can change a server, and all its nodes start from one state. */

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

/* --- python_command.c: recognizes a command that runs a Python script --- */
/* For `python3 [FLAGS] SCRIPT [ARGUMENTS]`, or a script with such a #! line: the same command with "-" before the
 * script, so that the interpreter runs its stdin instead. Owned by the caller (command_free). NULL for any other
 * command, and for flags that the fork server does not support. */
char **python_command_from_stdin(char *const *argv, const char *cwd);

#endif

/* box_keeper.h - the process that lives in a box's namespaces and starts its lives, one after the other; and the one
 * that ends what they leave.
 *
 * An order is a struct order, with the descriptors of the new process, and texts, each ended by NUL: the data
 * folder's name, argv, env. An answer is a struct answer, with the credentials of the process that it tells of. One
 * comes unasked from each of both, when the box is ready.
 *
 * All lives have one PID namespace. Its first process does nothing but to sweep it: for each byte that it is sent it
 * ends all others, and answers with true when none is left and the next will have the same number as the last one. */
#ifndef DLAB_BOX_KEEPER_H
#define DLAB_BOX_KEEPER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "box.h"

enum order_kind {
	ORDER_LIFE,
	/* Only checks that the box holds no traces, and mounts the data folder. A fork server then starts the node. */
	ORDER_PREPARE,
	/* Starts a fork server (snapshot_server.c). It has the rights and the files of a node, but is in the keeper's PID
	 * namespace, where no node can see or signal it. Its children are in the namespace of the nodes. */
	ORDER_SERVER,
	/* As ORDER_PREPARE, for a host that is still running. Only /tmp must be unchanged: other traces could tell the host
	 * no more than its own memory. */
	ORDER_RESUME,
};

enum { ORDER_FDS_MAX = 4 };

struct order {
	enum order_kind kind;
	uint32_t bytes, argc, envc, fds;
	bool keeps_time;
};

struct answer {
	pid_t pid;         /* a child of the harness: the new process, or who answers. 0 or less: there is none */
	pid_t first;       /* number 1 of the keeper's PID namespace, in the first answer only */
	int error;         /* an errno; 0: all went well */
	char failed[32];   /* what could not be made; "": the program did not start */
};

/* In a fork of the harness, which ends soon; `harness` is the pidfd of that one. Orders come by `door`, what is sent to
 * the first process of the lives by `sweep`. The keeper ends when the harness does, or when the box holds traces and
 * another life is asked for. */
_Noreturn void keeper_main(const struct box *, int door, int sweep, int harness);

/* --- box_room.c: what is seen in a box: namespaces and mounts. Called in the box's keeper alone --- */
/* Takes this process, which has one thread, into new namespaces, where it has every right and sees what all lives have
 * in common; its next child is the first one of a PID namespace. 0; or -1, errno, and what failed (static). */
int room_make(const struct box *, const char **failed);
/* The folder of box.data, to be opened before room_show_processes covers it; -1: there is none. */
int room_open_data(void);
/* Those of the PID namespace that the caller is in are /proc from now on. 0, or -1 and errno. */
int room_show_processes(void);
/* `name` below the folder of room_open_data is at BOX_DATA from now on. The same. */
int room_show_data(int all, const char *name);

/* --- box_limits.c: lets the kernel limit a sandbox's processes and threads, each of which takes a process id.
 *
 * Two mechanisms are needed. RLIMIT_NPROC counts each user namespace by itself since Linux 5.14, but does not apply to
 * root. A PID namespace has its own pid_max since Linux 6.14, which does. Without either, only dlab's own periodic
 * check applies (hoard.h). Both allow at least NODE_THREADS. */

/* Call it in the sandbox's new user namespace, before any program starts there. */
void box_limit_user(void);
/* Call it in the first process of the nodes' PID namespace, while the machine's /proc is visible. */
void box_limit_pid_namespace(void);

/* --- box_trace.c: whether something may be left in a box when all its processes have ended.
 *
 * Counters of a network, numbers of shared memory, keys: a node could tell its next life by them what only its disk may
 * tell. All of that begins with one of a few system calls, which no node needs that reads lines and writes lines.
 * So the kernel tells of these, and lets them through (seccomp_unotify(2)). */

/* For this process and all that descends from it. A descriptor that is readable when there is something for
 * trace_take; -1: the kernel does not tell, and everything is to be taken for used. */
int trace_watch(void);
/* Lets the call through that was told of. */
void trace_take(int watch);

/* When something about this folder was changed for the last time, its entries, rights or times, in ns. No program can
 * set that time. Returns when the kernel's clock has gone on since, so that the next change has another time. */
int64_t trace_changed(const char *folder);

/* --- go_cache.c: Go's standard library, compiled once for all sandboxed builds.
 *
 * Since 1.20, Go ships it as source only, and a build with an empty cache spends most of its time on it. Builds cannot
 * share a writable cache, because one could plant code in another's program. So dlab fills a cache in a sandbox
 * without any submission, and each build gets a private copy. It is in $XDG_CACHE_HOME/dlab, one for each Go. */

#define BOX_GO_CACHE "/dlab/go-cache"
/* For `sh -c`: makes the copy where Go looks for it, and runs the remaining arguments. */
#define GO_CACHE_SCRIPT "mkdir -p /tmp/.cache && cp -R " BOX_GO_CACHE " /tmp/.cache/go-build; exec \"$@\""

/* The folder to mount at BOX_GO_CACHE for this build, filled if necessary; owned. NULL if the build does not use Go,
 * this Go needs no cache, or none can be made. */
char *go_cache_for(const char *home, char *const *argv);

#endif

/* box.h - a program in a box of its own: it sees the system's programs, the folder it was started in (which it cannot
 * change), its own data folder and an empty /tmp, and nothing else: no run of this workspace, no other node, no
 * process, no network, no other student's work, no variable of whoever grades.
 *
 *     harness ──order──▶ keeper   (one for each node: lives in the box's namespaces, does nothing else)
 *        │                  │ starts
 *        └──parent of──▶ the node, and the sweeper, which ends all that the node leaves
 *
 * Namespaces are dear, and a node that only computes, reads and writes leaves nothing in them, nor in /tmp. So the next
 * life of that node finds the same ones; a keeper whose box holds traces ends, and there is a new one (box_trace.c).
 *
 * It needs no rights beyond those of an ordinary user, where the kernel lets these make namespaces. Linux 5.12. */
#ifndef DLAB_BOX_H
#define DLAB_BOX_H

#include "process/child.h"

struct guard;
struct snapshot_server;

/* The system's part of PATH in the sandbox. */
#define BOX_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
/* BOX_PATH plus the user's toolchains (box_toolchains.h); static. */
const char *box_path(void);
/* Makes this process look up programs as the sandbox does. */
void box_use_path(void);
/* What it sees of the run's folder. */
#define BOX_DATA "/dlab/data"
#define BOX_CLOCK "/dlab/clock.so" /* the library of rough_clock.h */
#define BOX_NODE_HOST "/dlab/node_host" /* host_command.c */

struct box {
	const char *home;     /* where it starts */
	bool home_is_written; /* for a build; else nothing there can be changed */
	const char *data;     /* a folder that it may write to: it is at BOX_DATA; or NULL */
	const char *go_cache; /* go_cache.c; or NULL */
	bool network;         /* this machine's; else it has none */
	bool once;            /* it serves one life, and is not watched (box_trace.c): that would hide socket() from vtime */
	bool keeps_time;      /* it calls vtime_enter (vtime.h), and box_start does not wait for its program */
};

/* Those of this process, one for each node, kept from run to run. */
struct boxes;
struct boxes *boxes_new(struct guard *);
void boxes_free(struct boxes *);

/* For child_spec.start: a node in its box. */
struct box_place {
	struct boxes *boxes;
	int node;
	struct box box;
};
int box_start(const void *place, const struct child_spec *, const int fds[3], struct child *, struct err *);
/* As box_start, but starts no process: `child` gets all but its pid. Returns the HASH_SEEDS fork servers that belong to
 * this box and end with it, borrowed until the next start; NULL on failure. */
struct snapshot_server *box_prepare(const struct box_place *, const struct child_spec *, const int fds[3],
	struct child *);
/* Mounts this data folder for a host (runtime_pool.h) that waits in the node's sandbox. False if the sandbox cannot
 * be used again, for example because /tmp has changed. The host must then be killed before the next start. */
bool box_resume(const void *place);
/* After box_prepare: starts one of these servers, as a child of ours. -1 on failure. */
pid_t box_start_server(const struct box_place *, char *const *argv, char *const *env, const int fds[3]);

/* Runs a command to its end in a box of its own; its output goes to `log`. Returns its status, as waitpid gives it; -1
 * and an error. */
int box_run(const struct box *, char *const *argv, int log, struct err *);
/* A command that has written too much to its folder (NULL: it may not write there) or to its log fills a disk that
 * others need, and is to be ended: then a sentence for the end of its log, otherwise NULL. */
const char *box_overflow(const char *folder, int log);
/* A run_command (workspace.h): one that may change its home. */
int box_build(const void *none, const char *home, char *const *argv, struct err *);
/* Of an entry of the environment, "NAME=...": a box may know it. */
bool box_knows(const char *entry);
/* 0 when boxes can be made here; else an error that says what to do, and -1, or BOX_SHORTAGE if only the machine's
 * process ids or memory have run out. That is no reason to fall back on weaker isolation. */
enum { BOX_SHORTAGE = -2 };
int box_check(struct err *);

#endif

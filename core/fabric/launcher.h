/* launcher.h - starts the nodes of one command by their start plan (start_plan.h), and owns the processes that fast
 * starts keep between runs.
 *
 * It also tells whether a run's verdict counts. A defect in a fast start must not be blamed on the node, so a run
 * that fails after one is repeated with cold starts. All functions accept a NULL launcher, whose starts are cold. */
#ifndef DLAB_LAUNCHER_H
#define DLAB_LAUNCHER_H

#include "process/child.h"
#include "process/fast_start/start_plan.h"

struct box_place;
struct guard;
struct launcher;
struct vtime;
struct vtime_spec;

/* One start. Everything is borrowed. */
struct launch {
	const struct child_spec *spec;  /* of a cold start */
	unsigned hash_seed;
	const char *folder;             /* the run's; a library may be written there */
	const struct box_place *box;    /* NULL: outside the sandbox */
	const struct vtime_spec *clock; /* without what `spec` says; NULL: not in virtual time */
	struct vtime **vtime;           /* receives the node if there is a clock */
};

/* Starts no process yet. The arguments are borrowed until launcher_free. */
struct launcher *launcher_new(char *const *argv, const char *cwd, bool in_sandbox, struct guard *);
void launcher_free(struct launcher *);

/* False with DLAB_RERUN=0: a failed run is not repeated to confirm it, or to find its source lines or a race. */
bool failures_are_rerun(void);

/* `cold_reason` is borrowed; NULL allows fast starts. The failure of a trial is not reported, and so not confirmed. */
void launcher_begin_run(struct launcher *, const char *cold_reason, bool is_trial, bool is_storm);
/* As child_spawn. The launcher adds the program, the storm, the cold reason and the refusals to the facts. */
[[nodiscard]]
int launcher_spawn(struct launcher *, struct start_facts, const struct launch *, struct child *, struct err *);
/* Call this before child_kill for a node that ends through no mistake of its own. If its process is kept for reuse, the
 * child looks as if it had been killed, and its stderr can still be read. A process that is inside a step is not kept,
 * but the run counts, and later nodes still get fast starts. */
void launcher_offer(struct launcher *, struct child *, bool is_inside_step);

/* A nondeterministic node may pass a repeat by luck, so a failure is dismissed only after this many passes. */
enum { PASSES_TO_DISMISS = 20 };

enum launch_outcome { LAUNCH_PASSED, LAUNCH_FAILED, LAUNCH_NO_VERDICT };
/* All nodes have ended. True if the verdict does not count: the caller repeats the run, which then starts cold. */
bool launcher_end_run(struct launcher *, enum launch_outcome);

struct launch_summary {
	struct start_plan plan; /* the run's fastest method and its last reason, which is borrowed until the next run */
	bool is_fallback;       /* a runtime that is slow to start could not use its fast start */
	bool is_unconfirmed;    /* the run passed, but it repeats one that failed */
};

/* Of the current run so far, or else of the one that ended last. */
struct launch_summary launcher_summary(const struct launcher *);
/* The processor time of the kept processes, which getrusage does not count before they end. */
int64_t launcher_cpu_ns(const struct launcher *);

/* --- snapshot_start.c: starts a Python node from a snapshot (snapshot_server.c), in the sandbox or in virtual
 * time --- */

struct snapshot_servers;

/* Returns NULL if the node has started, and otherwise why not (static). The servers may be NULL. */
const char *snapshot_start_node(struct snapshot_servers *, const struct launch *, struct child *);

#endif

/* runfile.h - from a word of a person to a run file, and from a run file to the run that it repeats.
 *
 * A run file may come from a stranger, and to repeat a run is to start the command that it names. So the stored
 * command is taken only from a file in this workspace's .dlab/runs; for any other a person must give the command. */
#ifndef DLAB_RUNFILE_H
#define DLAB_RUNFILE_H

#include <sys/types.h>

#include "base/workspace.h"
#include "judge/play/run.h"
#include "trace/store/store.h"

/* The path that RUN means: a file, LAB or LAB/TEST (the newest of these in .dlab/runs), or NULL (the newest of all).
 * Owned by the caller; NULL and an error when there is none. */
char *runfile_find(const struct workspace *, const char *run, struct err *);

/* Until its run ends, a file is named NAME.partPID.db, after its writer. Returns that PID; 0 for any other name. */
pid_t runfile_writer(const char *name);
/* A file in .dlab/runs that has events, and that a process of this session is still writing. Owned by the caller;
 * NULL: none. */
char *runfile_in_progress(const struct workspace *, pid_t session);

/* The newest run of LAB/TEST that has passed. Owned by the caller; NULL: none. */
char *runfile_passed(const struct workspace *, const char *run);
/* The same for a run that has ended and not passed. */
char *runfile_failed(const struct workspace *, const char *run);

/* Where `dlab shrink` stores its result for a run file. Owned by the caller. */
char *runfile_shrunk_path(const char *path);

struct rerun {
	struct run_spec spec; /* borrows from here; no store_path, marker, guard, core */
	char **argv;          /* owned */
	char *cwd;            /* owned */
	struct skip_set skip; /* owned */
	char *schedule;       /* owned; of a run of `dlab explore`; or NULL */
	struct scenario *scenario; /* owned; of a scenario test, as stored in the run file; or NULL */
	struct maelstrom_test *maelstrom; /* owned; of a run of `dlab maelstrom`; or NULL */
};

/* `after`: the command given instead of the stored one; or NULL. 0, or -1 and an error,
 * then there is nothing to free. */
int rerun_open(struct rerun *, const struct workspace *, const char *path, struct store_run *, char **after,
	struct err *);
/* A run of free play: as rerun_open, with spec.lab, spec.test NULL and spec.nodes, spec.first set.
 * The caller knows what the person typed from the file's remarks (see free_play.h). */
int rerun_open_free(struct rerun *, const struct workspace *, const char *path, struct store_run *, char **after,
	struct err *);
/* True when the file says so. */
bool runfile_is_free(struct store_run *);
bool runfile_is_maelstrom(struct store_run *);
/* Whether the file is in this workspace's .dlab/runs, so that its command may be run. */
bool runfile_is_ours(const struct workspace *, const char *path);
/* The node's command. Owned by the caller (command_free); NULL if the file has none. */
char **runfile_command(struct store_run *);
void rerun_close(struct rerun *);
/* The end of the `dlab test` command that repeats the run: --scenario, if it had one, and the stored command behind
 * " -- ", if it can be read. */
void runfile_print_command(struct buf *, struct store_run *);

#endif

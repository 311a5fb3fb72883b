/* live_control.h - the dashboard's live run: starts it, gives it time and commands, forks it, and undoes commands.
 *
 * A command in a demo opens a branch. On sim, the branch is a fork in a process of its own, while the script's run
 * waits untouched, so that returning continues the very same run. Undo is another fork, from just before the command.
 * In real time there is only one run, and returning takes back the branch's faults. */
#ifndef DLAB_LIVE_CONTROL_H
#define DLAB_LIVE_CONTROL_H

#include "base/locked_folder.h"
#include "scenario/scenario_save.h"
#include "presenter.h"
#include "puzzle.h"

/* The caller sets the first four members, all borrowed. The others start as zero, and are owned. */
struct live_control {
	struct dash *dash;
	struct presenter *presenter;
	void (*redraw)(void *ctx);     /* shows the dashboard's message before a long wait */
	void *ctx;

	struct live *live;             /* the run on the screen; NULL: none */
	struct live *parked;           /* the script's run during a branch on sim */
	struct branch branch;
	struct puzzle puzzle;
	char **command, *cwd;          /* of a demo's nodes, for its forks; or NULL */
	char **words;                  /* that control_start was given */
	char **serve_words;            /* the options with which a fork goes on serving; NULL: the run is not served */
	int64_t starting_since_ns;     /* 0 once the nodes are up */
	bool has_failed;               /* the run that was stopped last */
	int stores;                    /* run files so far */
	struct locked_folder fallback; /* for them, in a read-only workspace */
};

/* Replaces any live run. `words` are the arguments of `dlab run`; `cwd` may be NULL. */
[[nodiscard]] int control_start(struct live_control *, char *const *words, const char *cwd, struct err *);
/* Ends all runs. The files of a demo get their captions. */
void control_stop(struct live_control *);
/* After control_stop, once the dashboard has closed its file. */
void control_done(struct live_control *);
/* A line for `dlab run` from the user. */
[[nodiscard]] int control_send(struct live_control *, const char *line, struct err *);
/* Continues the sim run on the screen from the playhead, as a new live run. */
[[nodiscard]] int control_fork(struct live_control *, struct err *);
/* Replaces a run of the user's code with a new one. If that does not start, it appends why, and the old one stays. */
int control_restart(struct live_control *, struct buf *error);
/* Lets virtual time pass, and pauses. */
[[nodiscard]] int control_advance(struct live_control *, int64_t ns, struct err *);
[[nodiscard]] int control_undo(struct live_control *, struct err *);
/* Leaves the branch for the demo's script. */
[[nodiscard]] int control_return(struct live_control *, struct err *);
/* Saves the run on the screen as a scenario file. */
[[nodiscard]] int control_save(struct live_control *, const char *path, struct err *);
/* Gives the run time, and does presenter_tick. True when the screen may have changed. */
bool control_tick(struct live_control *, int64_t dt_ns);

/* --- repeat.c: repeats a live run with the user's new code: builds it, starts a new cluster, and gives that the same
 * commands at the same times. The old run stays until the new nodes are up --- */

/* Call it before control_tick. True when the screen may have changed. */
bool repeat_tick(struct live_control *);

/* --- source_save.c: saves the run that the dashboard shows as a scenario file --- */
/* Of `demo`, only `lab`, `servers` and `script` are used. With `replay`, it appends the result of save_replay. */
[[nodiscard]] int source_save(struct live_control *, const struct recording *demo, const char *path, struct buf *replay,
	struct err *);

#endif

/* demo_session.h - a demo's live run without a screen, for --plain, --check and --record. */
#ifndef DLAB_DEMO_SESSION_H
#define DLAB_DEMO_SESSION_H

#include "base/locked_folder.h"
#include "model/live.h"
#include "demo.h"
#include "demo_cluster.h"

struct demo_session {
	struct demo_run run;
	struct live *live;     /* owned */
	struct source *source; /* owned */
	char *path;            /* owned; the run file */
	bool sim;
	bool ended;            /* the run has ended by itself */
	bool echo;             /* print each command */
	struct locked_folder fallback;
};

/* Starts the cluster, and stops at the first caption. Call session_close also after an error. */
[[nodiscard]]
int session_open(struct demo_session *, const struct scenario *, const struct demo_cluster *, bool sim, struct err *);
/* A command from the presenter. */
void session_interfere(struct demo_session *, const char *line);
/* Lets time pass up to the demo's next look. Returns what demo_see does. */
bool session_advance(struct demo_session *);
/* False once the demo is over or has failed, or its run has ended. */
bool session_continues(const struct demo_session *);
/* Ends the run, and stores the script in its file. EXIT_PASSED; or an error with EXIT_FAILED (a condition) or -1. */
[[nodiscard]] int session_finish(struct demo_session *, struct err *);
/* Plays all steps, and finishes. With `check`, each caption must pass claims_check. */
[[nodiscard]] int session_play_all(struct demo_session *, bool check, struct err *);
void session_close(struct demo_session *);

/* Stores the script in the file of a run that has ended. */
[[nodiscard]] int script_store(const struct demo_script *, const char *path, struct err *);
/* The same for a demo, as far as it has played. */
[[nodiscard]] int demo_store_script(const struct demo_run *, const char *path, struct err *);

#endif

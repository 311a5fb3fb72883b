/* explore_session.h - one command's share of a search: it resumes, shows and saves progress, and stops in time. */
#ifndef DLAB_EXPLORE_SESSION_H
#define DLAB_EXPLORE_SESSION_H

#include <signal.h>
#include <stdio.h>

#include "explorer.h"
#include "style.h"

struct explore_session {
	struct explorer *explorer; /* borrowed */
	FILE *out;
	struct style style;
	int64_t limit_ms;
	bool restarts;             /* the saved search is ignored */

	char *path;                /* owned; of the saved search */
	int64_t began_ns, earlier_ms, saved_ms, shown_ms;
	int shown_depth;
	sigset_t stop_signals;     /* blocked until explore_session_close */
	bool is_interrupted, is_searching, cannot_save;
};

/* Reads the saved search from the workspace's state folder. -1 and an error if it is damaged. */
int explore_session_open(struct explore_session *, const char *state_folder, struct err *);
/* Searches until a run fails, the time is over, a signal arrives or nothing is left. -1 and an error. */
int explore_session_run(struct explore_session *, struct err *);
/* To be called in any case. A signal that stopped the search now has its usual effect. */
void explore_session_close(struct explore_session *);

#endif

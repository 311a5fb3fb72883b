/* presenter.h - plays a demo in the dashboard, live or from a recording, at the presenter's pace.
 *
 * The playhead follows the screen's clock. On sim, the run follows the playhead in the fixed steps of demo_clock.h, so
 * keys change only when things are shown, never what happens. */
#ifndef DLAB_PRESENTER_H
#define DLAB_PRESENTER_H

#include "demo_review.h"
#include "live.h"
#include "replayer.h"

/* All zero but `dash`: no demo. */
struct presenter {
	struct dash *dash;         /* borrowed */
	struct live *live;         /* borrowed; NULL once the run has ended */
	struct demo_run run;       /* while run.demo is not NULL */
	struct demo_review review;
	struct replayer replayer;  /* a recording, instead of `run` */
	bool starting;             /* the nodes have not started yet */
	bool key_waits;            /* and the presenter has already asked for the first step */
	int64_t began_ns;
	int64_t read_ns;           /* how long the caption has waited on the screen */
};

/* Both end the previous demo. For presenter_begin, the dashboard already shows the live run. */
void presenter_begin(struct presenter *, const struct scenario *, struct live *);
int presenter_replay(struct presenter *, const char *recording, struct err *);
void presenter_end(struct presenter *);
bool presenter_replays(const struct presenter *);
/* The run has been replaced by its fork after event `seq`. The demo continues there, or begins again if it
 * had seen more. */
void presenter_forked(struct presenter *, struct live *, uint64_t seq);
/* The key for the next step (by > 0) or the previous one. */
void presenter_key(struct presenter *, int by);
/* Announces a line for the run from the keyboard. False if it must not be sent. */
bool presenter_allows(struct presenter *, const char *line);
/* True while only the demo may give the run time. */
bool presenter_sets_time(const struct presenter *);
/* Does the dashboard's dash_tick, with or without a demo. True when the screen may have changed. */
bool presenter_tick(struct presenter *, int64_t dt_ns);

#endif

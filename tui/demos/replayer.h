/* replayer.h - plays a recorded demo in the dashboard, with the keys of a live one. */
#ifndef DLAB_REPLAYER_H
#define DLAB_REPLAYER_H

#include "dash.h"
#include "demo_script.h"

struct replayer {
	struct demo_script script; /* owned; without steps after an error */
	size_t step;               /* on the screen; steps_n at the end */
	size_t furthest;           /* the latest step that has been on the screen */
	bool begun;                /* the step has started to play */
};

int replayer_open(struct replayer *, struct dash *, const char *path, struct err *);
/* by > 0 plays the step, or jumps to its end if it plays or has been played. by < 0 goes back a step. */
void replayer_key(struct replayer *, struct dash *, int by);
/* Instead of dash_tick. */
bool replayer_tick(struct replayer *, struct dash *, int64_t dt_ns);

#endif

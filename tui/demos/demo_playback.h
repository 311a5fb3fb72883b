/* demo_playback.h - shows steps of a demo that have already been played. */
#ifndef DLAB_DEMO_PLAYBACK_H
#define DLAB_DEMO_PLAYBACK_H

#include "model/dash.h"
#include "demo.h"

/* --- replayer.c: plays a recorded demo in the dashboard, with the keys of a live one --- */
struct replayer {
	struct demo_script script; /* owned; without steps after an error */
	size_t step;               /* on the screen; steps_n at the end */
	size_t furthest;           /* the latest step that has been on the screen */
	bool begun;                /* the step has started to play */
};

[[nodiscard]] int replayer_open(struct replayer *, struct dash *, const char *path, struct err *);
/* by > 0 plays the step, or jumps to its end if it plays or has been played. by < 0 goes back a step. */
void replayer_key(struct replayer *, struct dash *, int by);
/* Instead of dash_tick. */
bool replayer_tick(struct replayer *, struct dash *, int64_t dt_ns);

/* --- demo_review.c: going back to earlier steps of a live demo.
 *
 * The cluster cannot be rewound, but its run is recorded. So going back shows an earlier step's caption with the
 * playhead where that step began. The demo waits meanwhile, and continues when the review reaches the present. */

struct demo_review {
	bool active;
	int shown;                   /* the step on the screen, while active */
	struct script_place present; /* where the playhead was when the review began */
};

/* Shows the previous (by < 0) or next step. Reaching the demo's current step ends the review. */
void review_move(struct demo_review *, const struct demo_run *, struct dash *, int by);
/* While the recording plays, keeps the caption in step with it. Reaching the present ends the review. */
void review_follow(struct demo_review *, const struct demo_run *, struct dash *);

#endif

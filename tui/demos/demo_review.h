/* demo_review.h - going back to earlier steps of a live demo.
 *
 * The cluster cannot be rewound, but its run is recorded. So going back shows an earlier step's caption with the
 * playhead where that step began. The demo waits meanwhile, and continues when the review reaches the present. */
#ifndef DLAB_DEMO_REVIEW_H
#define DLAB_DEMO_REVIEW_H

#include "dash.h"
#include "demo.h"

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

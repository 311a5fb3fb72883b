/* demo_claims.h - the conditions behind a caption, which must hold when it appears. */
#ifndef DLAB_DEMO_CLAIMS_H
#define DLAB_DEMO_CLAIMS_H

#include "demo.h"

enum claims {
	CLAIMS_OWN, /* the `expect` lines at the start of the step */
	CLAIMS_ALL  /* also the last group of waits of the previous step, and the `expect` lines at its end */
};

/* The first condition of the current step that does not hold now; NULL: all do. */
const struct scenario_action *claims_broken(const struct demo_run *, enum claims);
/* For a caption that has just appeared: -1 and an error that names the line, if one of its conditions does not hold,
 * or if it has none. The first caption needs none. */
int claims_check(const struct demo_run *, struct err *);

#endif

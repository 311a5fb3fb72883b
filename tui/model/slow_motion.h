/* slow_motion.h - plays a run in real time more slowly than it happens, and then catches up with it.
 *
 * An election on containers is over in a fraction of a second. So after a command, the playhead goes to its first
 * effect, plays the next few seconds slowly, and speeds up until it follows the present again. */
#ifndef DLAB_SLOW_MOTION_H
#define DLAB_SLOW_MOTION_H

#include "dash.h"

/* All zero: off. */
struct slow_motion {
	enum { SLOW_OFF, SLOW_AWAITING, SLOW_PLAYING } state;
	uint64_t searched; /* while awaiting: no event up to this one is the effect */
	int64_t left_ns;   /* on the screen, until it gives up waiting or doubles the speed */
	double speed;
};

/* Plays from the playhead. */
void slow_motion_play(struct slow_motion *, struct dash *, double speed);
/* Plays from the effect of a command that has just been sent. */
void slow_motion_await(struct slow_motion *, struct dash *, double speed);
/* Follows the present. */
void slow_motion_end(struct slow_motion *, struct dash *);
/* After dash_tick. */
void slow_motion_tick(struct slow_motion *, struct dash *, int64_t dt_ns);

#endif

/* ticks.h - a signal that comes again and again, so that a call that waits is interrupted (EINTR) and we look up. */
#ifndef DLAB_TICKS_H
#define DLAB_TICKS_H

#include <signal.h>

enum { TICK_US = 50000 };

struct ticks {
	struct sigaction old; /* of SIGALRM */
};

/* One at a time in a process. */
void ticks_start(struct ticks *);
/* From now on they come much more often. */
void ticks_hurry(void);
void ticks_stop(struct ticks *);

#endif

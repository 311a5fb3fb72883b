/* warm_start.h - starts a Python node from a snapshot (snapshot_server.h), in the sandbox or in virtual time. */
#ifndef DLAB_WARM_START_H
#define DLAB_WARM_START_H

#include "box.h"
#include "vtime.h"

struct fork_servers;

struct warm_start {
	struct fork_servers *servers;   /* borrowed, as all here; NULL: there are none */
	unsigned hash_seed;
	const struct box_place *box;    /* NULL: outside the sandbox */
	const struct vtime_spec *clock; /* without what a child_spec says; NULL: in lockstep */
	struct vtime **vtime;           /* receives the node if there is a clock */
};

/* As child_spawn. False: nothing was started, and the node needs a cold start. */
bool warm_start(const struct warm_start *, const struct child_spec *, struct child *);

#endif

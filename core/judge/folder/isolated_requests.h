/* isolated_requests.h - states the situation (situation.h) of each partition in a test of a real server. A partition
 * shows a stale read or a lost write only if a client asks the nodes that it has cut off. */
#ifndef DLAB_ISOLATED_REQUESTS_H
#define DLAB_ISOLATED_REQUESTS_H

#include "lab.h"

/* Call it once the run is over. */
void isolated_requests_state(struct play *);

#endif

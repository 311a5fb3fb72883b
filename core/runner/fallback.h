/* fallback.h - running on proc when a node needs virtual time and the machine cannot provide it. */
#ifndef DLAB_FALLBACK_H
#define DLAB_FALLBACK_H

#include "judge/play/run.h"

/* True if the run is on sim, its node needs virtual time, and that is unavailable; `why` then has the reason.
 * On a machine without virtual time, this starts the cluster once to see whether the node sends "done". */
bool lacks_virtual_time(const struct run_spec *spec, struct err *why);
/* Prints the notice to stderr and returns it; owned by the caller. */
char *announce_fallback(const struct err *why);

#endif

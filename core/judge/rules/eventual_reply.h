/* eventual_reply.h - replies that come after the client has given up.
 *
 * A storm's clients wait only briefly, so the requests that the faults hit hardest end without a result. A node that
 * answers them later must still answer correctly. */
#ifndef DLAB_EVENTUAL_REPLY_H
#define DLAB_EVENTUAL_REPLY_H

#include "judge/play/kit.h"

/* If the request timed out and its successful reply has come since, returns a completed copy in the run's arena.
 * Otherwise returns the operation itself. For requests to a single node. */
const struct op *op_with_late_reply(struct play *, const struct op *);

#endif

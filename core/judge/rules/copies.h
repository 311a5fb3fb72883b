/* copies.h - on which nodes a request can have been stored by the time of its reply.
 *
 * Learners design their own messages, so this counts every node that a chain of messages reached from the request and
 * left again for the reply (past.h). A node outside that set certainly acknowledged nothing. */
#ifndef DLAB_COPIES_H
#define DLAB_COPIES_H

#include "judge/lab/lab.h"

/* The operation must have a reply. The set includes the node that sent it. */
lane_set possible_copies(struct play *, const struct op *);

#endif

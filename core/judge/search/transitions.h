/* transitions.h - the moments at which a node is most likely to mistake an old message for a current one.
 *
 * Labs differ in what nodes report, so besides a restart and a reported change of role or term, there is a sign that
 * needs no report: the node sends a message type that it has not sent for a long time. */
#ifndef DLAB_TRANSITIONS_H
#define DLAB_TRANSITIONS_H

#include "lab.h"

enum transition { TRANSITION_NONE, TRANSITION_RESTART, TRANSITION_ROLE, TRANSITION_NEW_TYPE };

struct transitions;

/* In the run's arena. */
struct transitions *transitions_new(struct play *);
/* Takes every event in order. A transition is that of the event's `src`. */
enum transition transitions_see(struct transitions *, const struct event *);
/* Draws whether to act on a transition. The more frequent kinds have a lower probability. */
bool transition_is_chosen(enum transition, struct rng *);

#endif

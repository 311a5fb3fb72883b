/* message_model.h - what a lab's fault model allows a storm to do to single messages.
 *
 * All of it follows from test.swarm and test.network, so a lab needs no further declaration. Only messages to nodes
 * are touched, replies from services included: a service never executes a request late or again because of this. */
#ifndef DLAB_MESSAGE_MODEL_H
#define DLAB_MESSAGE_MODEL_H

#include "lab.h"

/* A message may be late on its own: either others may overtake it, or the link is FIFO and they wait behind it. */
bool model_allows_holding(const struct play *);
/* A copy of a message may arrive after later messages. */
bool model_allows_redelivery(const struct play *);
/* How late a message may be. */
int64_t model_longest_delay_ms(const struct play *);
/* True for the SEND of a message to a node, from another node or a service. */
bool model_covers_message(const struct play *, const struct event *);

#endif

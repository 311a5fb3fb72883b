/* message_cost.h - what a message costs a slow node (FAULT_SLOW). */
#ifndef DLAB_MESSAGE_COST_H
#define DLAB_MESSAGE_COST_H

#include "base.h"

/* The bytes of a valid JSON body, however a library has written it: blanks between tokens do not count, and an escape
 * counts as the UTF-8 of the character that it stands for. */
size_t message_size(struct slice body);
/* The time to send or to receive it, if an empty message takes `cost_ns`. */
int64_t message_cost_ns(int64_t cost_ns, struct slice body);

#endif

/* link_settings.h - the loss, delay and other values that links have at a moment, in the notation of faults. */
#ifndef DLAB_LINK_SETTINGS_H
#define DLAB_LINK_SETTINGS_H

#include "moment.h"

/* In the docker fabric's note on its tools, this precedes the reason why dlab's agents delay the messages. A run file
 * has no other record of that. */
#define NO_NETEM_REMARK " (no netem: "

/* Appends those of the first `peers` lanes. The separator precedes each one, unless the buffer is still empty. */
void link_settings_print(struct buf *, const struct moment *, const struct lanes *, int peers, const char *separator);

#endif

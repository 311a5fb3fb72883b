/* late_replies.h - the warnings about replies that no client was waiting for any more. */
#ifndef DLAB_LATE_REPLIES_H
#define DLAB_LATE_REPLIES_H

#include "play.h"

/* Replaces the result's WARNING_EXTRA_REPLY with one warning for replies after the client's deadline, and one for
 * second replies. Each describes its first case. */
void late_replies_explain(struct play *);

#endif

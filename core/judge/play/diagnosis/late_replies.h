/* late_replies.h - replies that no client was waiting for any more, in a verdict and in warnings. */
#ifndef DLAB_LATE_REPLIES_H
#define DLAB_LATE_REPLIES_H

#include "judge/play/play.h"

/* Replaces the result's WARNING_EXTRA_REPLY with one warning for replies after the client's deadline, and one for
 * second replies. Each describes its first case. A failed storm, which records no such warning, gets the second. */
void late_replies_explain(struct play *);
/* Tells those two warnings apart. A stored result gives both the same kind. */
bool warning_is_about_second_reply(const struct warning *);

/* The first reply to an operation that ended without one; or NULL. */
const struct event *late_reply_to(const struct play *, const struct op *);
/* If the finding is about a request without a reply, and that reply came late, this makes the finding say so.
 * Otherwise it adds the late replies to its other claimed requests, as far as they preceded the failure. */
void late_reply_add_to(struct play *, struct finding *);

#endif

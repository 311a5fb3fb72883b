/* socket_reply.h - what a socket server answered, read from the text of its client's events. */
#ifndef DLAB_SOCKET_REPLY_H
#define DLAB_SOCKET_REPLY_H

#include "base/base.h"

/* An event shows only the start of a long reply. One with this prefix follows it. */
#define SOCKET_WHOLE_REPLY "the whole reply: "

/* Replaces `reply` if the event has one. True if it is a new reply. */
bool socket_reply_read(struct slice event_text, struct buf *reply);

#endif

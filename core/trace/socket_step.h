/* socket_step.h - the phrases by which a SOCK event's text says what a client did. The text is the client's name, a
 * space and the step, as in "c1 sent 3 bytes: ...". A run file has no other record of the step, so sock.c and the
 * readers of these events share the phrases, and changing one changes the format. */
#ifndef DLAB_SOCKET_STEP_H
#define DLAB_SOCKET_STEP_H

#include "base/base.h"

/* These begin a step. */
#define STEP_CONNECTED "connected"
#define STEP_NOT_CONNECTED "could not connect: "
#define STEP_SENT "sent "
#define STEP_RECEIVED "received "
#define STEP_HALF_CLOSED "shut down its sending side"
/* These end one. */
#define STEP_END_OF_FILE "reached end of file"
#define STEP_CONNECTION_ENDED " the connection"

#endif

/* malformed_line.h - names the mistake in a line that a node meant as a message. */
#ifndef DLAB_MALFORMED_LINE_H
#define DLAB_MALFORMED_LINE_H

#include "event.h"

/* The hint for an EVENT_BAD whose line shows a known misuse of a JSON library (static); otherwise NULL. */
const char *malformed_line_hint(const struct event *);

#endif

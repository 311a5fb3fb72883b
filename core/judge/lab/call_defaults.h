/* call_defaults.h - what dlab assumes about a request whose lab does not say what it means (struct call, `use`).
 *
 * A user's lab need not say it, and a learner's own request has no row at all. Both are served by their names, but a
 * guess never makes dlab send a request twice. No built-in lab depends on the lists. */
#ifndef DLAB_CALL_DEFAULTS_H
#define DLAB_CALL_DEFAULTS_H

#include "lab.h"

/* The row itself if it declares its use, and otherwise a copy with these defaults. The row may be NULL. */
struct call call_with_defaults(const struct call *row, const char *type);

#endif

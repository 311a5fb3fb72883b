/* call_defaults.h - what dlab assumes about a request whose lab does not say what it means (struct call, `use`).
 *
 * Labs of releases up to 0.10.0 cannot say it, and a learner's own request has no row at all. Both are served by their
 * names, as those releases did. The lists are therefore frozen, and no built-in lab depends on them. */
#ifndef DLAB_CALL_DEFAULTS_H
#define DLAB_CALL_DEFAULTS_H

#include "lab.h"

/* The row itself if it declares its use, and otherwise a copy with these defaults. The row may be NULL. */
struct call call_with_defaults(const struct call *row, const char *type);

#endif

/* finding_kind.h - tells a safety violation from other failures. */
#ifndef DLAB_FINDING_KIND_H
#define DLAB_FINDING_KIND_H

#include "lab.h"

/* The finding's own kind. If it has none: FINDING_SAFETY when its rule begins with the standard name of a safety
 * property, as in "linearizability: ...", and otherwise FINDING_OTHER. */
enum finding_kind finding_kind_of(const struct finding *);

#endif

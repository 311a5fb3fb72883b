/* finding_kind.h - tells a safety violation from other failures. */
#ifndef DLAB_FINDING_KIND_H
#define DLAB_FINDING_KIND_H

#include "lab.h"

/* The finding's own kind. In a user's lab it may have none, and is then FINDING_SAFETY if its rule begins with the name
 * of a safety property, as in "linearizability: ...", and otherwise FINDING_OTHER. */
enum finding_kind finding_kind_of(const struct finding *);

#endif

/* near_signature.h - wrong signatures that pass a careless comparison, such as one of prefixes. */
#ifndef DLAB_NEAR_SIGNATURE_H
#define DLAB_NEAR_SIGNATURE_H

#include "judge/lab/lab.h"

enum near_miss { EMPTY_SIGNATURE, TRUNCATED_SIGNATURE, OTHER_LAST_DIGIT, NEAR_MISSES };

/* In the run's arena. */
const char *near_signature(struct play *, const char *right, enum near_miss);

#endif

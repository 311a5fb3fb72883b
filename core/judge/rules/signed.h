/* signed.h - signatures and digests as replicas compute them, for a grader that writes protocol messages itself.
 * Both return 32 hex digits in the run's arena. The rules about signed messages are in kit.h. */
#ifndef DLAB_SIGNED_H
#define DLAB_SIGNED_H

#include "judge/lab/lab.h"

/* That node's `sig` for a message with these members ("\"type\":\"vote\",..."), as the test's treason defines it. */
const char *play_signature(struct play *, int node, const char *members);
/* The truncated SHA-256 of a string. */
const char *play_digest(struct play *, const char *text);

#endif

/* validation.h - checks that a node rejects malformed requests, for labs whose lesson lists the cases.
 *
 * need_odd_refused (kit.h) generates its requests instead, and covers every field of every call. */
#ifndef DLAB_VALIDATION_H
#define DLAB_VALIDATION_H

#include "judge/play/kit.h"

/* In a test with malformed messages, sends each request to the node and requires error 12. The list ends with NULL.
 * Call it after the part's other checks, because the requests join the history. */
void need_rejected(struct play *, int node, const char *const *requests);

/* The same as need_odd_refused, but at every node instead of only n1. All nodes must be up. */
void need_validation_everywhere(struct play *);

/* For a part's `each`, if its clients send only valid requests: fails on error 12. A lab that lists error 12 in its
 * `calls` needs this, because need_answers counts every listed error as an answer. */
void need_accepted(struct play *, const struct op *);

#endif

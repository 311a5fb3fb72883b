/* pbft_history.h - generated histories for n4 (bft_generated.h): a few sequence numbers through several views. */
#ifndef DLAB_PBFT_HISTORY_H
#define DLAB_PBFT_HISTORY_H

#include "parts/generated.h"

#define PBFT_NULL "null"

void pbft_play_history(struct play *);

/* Checks n4's votes, replies and view changes after place `since`, against the messages that it had been sent.
 * `digests` has that of each request, and PBFT_NULL at NO_VALUE. */
void pbft_check_history(const struct generated *, const char *const *digests, uint64_t since);

/* The signed members of a message. */
const char *pbft_members(struct play *, const char *type, int64_t view, int64_t number, const char *digest);
int pbft_primary(struct play *, int64_t view);
/* The message's digest as JSON, in one spelling for each string; s == NULL if it has none. */
struct slice pbft_digest(struct play *, const struct event *);
/* Its first characters, for a claim. */
const char *pbft_brief_digest(struct play *, const struct event *);

#endif

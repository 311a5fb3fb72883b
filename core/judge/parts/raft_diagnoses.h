/* raft_diagnoses.h - what a failed run's messages show about its cause.
 *
 * These read only messages with the paper's names, and the reports of roles and applied entries, so they need neither
 * lockstep nor a node's own account of its log. Each returns a hint that cites its events, or NULL. */
#ifndef DLAB_RAFT_DIAGNOSES_H
#define DLAB_RAFT_DIAGNOSES_H

#include "raft.h"

/* The leader never asked for votes in its term. */
const char *raft_unelected_hint(struct play *, const struct raft_leader *);
/* The winner of `election` lacks a committed entry, although it or one of its voters once had that entry. */
const char *raft_lost_copy_hint(struct play *, int64_t index, int64_t term, int64_t election);
/* Two apply reports contradict each other (applied.h). */
const char *raft_conflict_hint(struct play *, const struct event *first, const struct event *second);
/* The leaders of both terms sent an entry of their own at the index, and neither had received the other's. */
bool raft_has_two_creators(struct play *, int64_t index, int64_t term, int64_t other_term);
/* The follower rejects this append_entries, although it has acknowledged that index to the same leader. */
const char *raft_retraction_hint(struct play *, const struct event *request);

#endif

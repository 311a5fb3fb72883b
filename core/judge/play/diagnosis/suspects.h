/* suspects.h - evidence for a hint that blames a fault. A hint names a cause only if the trace shows it.
 *
 * Each function looks at the places from `from` to `until`, and returns that of the last match, or 0. */
#ifndef DLAB_SUSPECTS_H
#define DLAB_SUSPECTS_H

#include "judge/lab/lab.h"

#define ANY_LANE (~(lane_set)0)

/* One of the nodes crashed. */
uint64_t suspect_crash(const struct play *, lane_set nodes, uint64_t from, uint64_t until);
/* The same, for a verdict that blames the crash: in its rule, its claims or its sentences. It is 0 if a rerun has shown
 * that the rule is broken without crashes too (needed_faults.h). So 0 does not mean that the nodes stayed up, and
 * whether a run passes must not depend on it. Cite the crash as a claim, because that triggers the rerun. */
uint64_t blamed_crash(const struct play *, lane_set nodes, uint64_t from, uint64_t until);
/* Likewise, the node's last start after `from`. */
uint64_t blamed_restart(const struct play *, int node, uint64_t from, uint64_t until);
/* Likewise, a crash or restart that the check has found itself. */
uint64_t if_blamed(const struct play *, uint64_t seq);
/* One of the nodes crashed inside a handler: between two saves, or right after a file write. */
uint64_t suspect_torn_save(const struct play *, lane_set nodes, uint64_t from, uint64_t until);
/* A node crashed that may have known of the event at `from`. */
uint64_t suspect_informed_crash(struct play *, uint64_t from, uint64_t until);
/* A message from another node to one of the nodes was lost. */
uint64_t suspect_loss(const struct play *, lane_set nodes, uint64_t from, uint64_t until);
/* Any message was lost, including those of clients and services. */
uint64_t suspect_any_loss(const struct play *, uint64_t from, uint64_t until);
/* The first sign of a delay: a message that was held, slow, reordered or duplicated, or a pause. */
uint64_t suspect_delay(struct play *, uint64_t until);
/* The first message among the nodes that had not arrived `ms` after it was sent. Returns the place of its SEND. */
uint64_t suspect_timeout(struct play *, lane_set nodes, int64_t ms, uint64_t until);
/* The network delivered a message twice to one of the nodes. */
uint64_t suspect_duplicate(const struct play *, lane_set nodes, uint64_t from, uint64_t until);
/* A client sent a malformed request, or one of an unknown type, to one of the nodes. */
uint64_t suspect_malformed(struct play *, lane_set nodes, uint64_t from, uint64_t until);
/* The test injected a fault of any kind, other than a change of latency. */
uint64_t suspect_any_fault(const struct play *, uint64_t from, uint64_t until);

/* The hint for a value that no client wrote. `where` is a phrase such as "that adds to the set". */
const char *hint_for_invented(struct play *, const char *where, const struct op *read);

#endif

/* set_workload.h - clients and checker of Maelstrom's g-set workload.
 *
 *   { .begin = g_set_begin, .next = g_set_next, .last = G_SET_READ, .settle_ms = 10000, .judge = g_set_judge }
 *
 * For more than Maelstrom demands, call need_alike with g_set_fields. The workload keeps its state in play_data. */
#ifndef DLAB_SET_WORKLOAD_H
#define DLAB_SET_WORKLOAD_H

#include "judge/check/check.h"
#include "judge/play/kit.h"

#define G_SET_READ "{\"type\":\"read\"}"

extern const struct call g_set_calls[];
extern const struct replicas g_set_fields, broadcast_set_fields;

void g_set_begin(struct play *);
/* Reads, and adds of 0, 1, 2, ..., in equal shares. */
void g_set_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
/* need_set_full with g_set_fields. */
void g_set_judge(struct play *);

/* Jepsen's set-full, which Maelstrom also uses for broadcast. It treats the reads of all nodes as reads of one set, and
 * ignores duplicates and unknown elements. An element is lost if the last read lacks it although it was known to exist.
 * There is no verdict if no element is stable. Clients must add each element only once. */
void need_set_full(struct play *, const struct replicas *);

/* That check without its verdict. All of it is in the arena. */
struct set_full {
	struct set_report report;
	size_t *add_at, *read_at; /* where the report's adds and reads are in the history */
};

struct set_full set_full_check(struct arena *, const struct history *, const struct replicas *);

#endif

/* branched_storm.h - a storm that starts from a deep state.
 *
 * Random faults seldom let a cluster reach a snapshot, a view change or a handoff, whereas the directed tests are
 * written to get there. So some seeds play a directed test up to a random moment, abandon it, and inject the storm's
 * faults from that state. The clients then repeat the test's earlier requests, which reads its keys again and retries
 * its writes.
 *
 * The test's checks know nothing of these faults, so the lab's live checks (monitor.h) judge the rest of the run. Only
 * a safety violation within the lesson's fault model fails it. The other seeds check everything else. */
#ifndef DLAB_BRANCHED_STORM_H
#define DLAB_BRANCHED_STORM_H

#include "judge/play/play.h"

/* If this seed is a branched storm, it takes the place of swarm_draw and returns true. */
bool branched_storm_draw(struct play *);
bool storm_is_branched(const struct play *);
/* Once the nodes are ready. `play_origin` plays the directed test. */
void branched_storm_play(struct play *, void (*play_origin)(struct play *));

#endif

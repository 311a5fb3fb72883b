/* heartbeat_rules.h - checks the heartbeats and the replies of a finished run of the lab `heartbeat`.
 *
 * Each reply is compared with what the test's detector may conclude from the heartbeats that had reached the node
 * (heartbeat_model.h). A false positive that the detector has to make is no error. Detection time and false positives
 * are measured against the true reachability (sight.h), and only reported. */
#ifndef DLAB_HEARTBEAT_RULES_H
#define DLAB_HEARTBEAT_RULES_H

#include "lab.h"

enum { THRESHOLD_MAX = 8, THRESHOLD_DEFAULT = 8 };

/* The detector is the one that the test's config names. The op of a `suspects` holds its threshold in `key`, or 0. */
void need_detector(struct play *);
/* The same without the measurements, after a further phase. */
void need_detector_again(struct play *);

#endif

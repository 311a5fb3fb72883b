/* day.h - plays a test's workload under faults that the caller schedules. */
#ifndef DLAB_DAY_H
#define DLAB_DAY_H

#include "judge/lab/lab.h"

/* As day_play. `start_faults` is called when the clients start, and the quiet phase begins no earlier than `busy_ms`
 * after that. The clients then send some more requests, which must be answered if the part has no final request. */
void day_play_with_faults(struct play *, void (*start_faults)(struct play *), int64_t busy_ms);

/* For a part's `begin`. `wait` plays the quiet phase, and may return before the limit once the nodes have recovered.
 * Each later liveness check must then allow its whole bound, including swarm_recovery_ms. */
void day_set_quiet_phase(struct play *, void (*wait)(struct play *, int64_t limit_ms));

/* For a part's `begin`. A client whose request must be answered (the final one, or any with `answered` = 100) does not
 * give up before `ms`. Clients that are owed no reply keep their shorter timeout, to stay busy during faults. */
void day_set_reply_limit(struct play *, int64_t ms);
/* That limit if it applies to the request; otherwise 0. */
int64_t day_reply_limit_ms(const struct play *, const struct op *);
/* For a request that is about to time out: raises its timeout_ms to that limit if a reply is owed. */
bool day_extend_timeout(const struct play *, struct op *);

#endif

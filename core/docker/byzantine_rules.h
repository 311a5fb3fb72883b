/* byzantine_rules.h - transfers a Byzantine replica's rules (lie.h) from the harness to the replica's agent.
 *
 * The agent applies the rules to the messages that it sends, and the router applies them to the trace. Both call
 * traitor_says, which is deterministic, so the trace shows exactly what went over the network. */
#ifndef DLAB_BYZANTINE_RULES_H
#define DLAB_BYZANTINE_RULES_H

#include "fabric/traitor.h"

/* Appends the rules, the signed fields and the config as one line of JSON, without a newline. */
void byzantine_rules_encode(struct buf *out, const struct traitors *rules);
/* The inverse, except that `who` is 0. The result points into the arena. */
struct traitors byzantine_rules_decode(struct arena *arena, struct slice line);
/* The longest delay that any rule adds to a message. */
int64_t byzantine_max_delay_ns(const struct traitors *rules);

#endif

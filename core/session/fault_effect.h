/* fault_effect.h - recognizes a fault that would change nothing, such as the crash of a node that is down. */
#ifndef DLAB_FAULT_EFFECT_H
#define DLAB_FAULT_EFFECT_H

#include "judge/play/live/run_state.h"

/* For the faults of one command. If none has an effect, `why` gives the reason. In doubt, the result is true. */
bool faults_have_effect(const struct run_state *, const struct fault *, int n, struct err *why);
/* True if the line is a fault on a type of message that no node has sent recently. `why` lists those that they have. */
bool fault_awaits_unknown_type(const struct run_state *, struct slice line, struct err *why);

#endif

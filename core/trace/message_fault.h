/* message_fault.h - from a message in the trace to the fault that names it (fault.h), and back. */
#ifndef DLAB_MESSAGE_FAULT_H
#define DLAB_MESSAGE_FAULT_H

#include "fault.h"
#include "trace.h"

/* True for a SEND from a node or service to another one. */
bool message_fault_can_name(const struct trace *, const struct event *);
/* A fault of this kind on that message. It reads the trace up to the SEND. */
struct fault message_fault(const struct trace *, const struct event *send, int kind);
/* The SEND of the message that a traced lose, hold or redeliver names; NULL if it was not sent, or for other events. */
const struct event *message_fault_target(const struct trace *, const struct event *fault);
/* Says what such a fault did: "the vote message that n1 sent to n2 at 0.120 s was held until 0.900 s". False, with
 * nothing written, if it has no target. */
bool message_fault_describe(struct buf *, const struct trace *, const struct event *fault);
/* True if a heal or a release ends a lose or a hold that lasts, or whose message has not been sent. */
bool fault_cancels(const struct fault *repair, const struct fault *);
/* True for a traced lose or hold that can still affect its message. */
bool message_fault_is_pending(const struct trace *, const struct event *);

#endif

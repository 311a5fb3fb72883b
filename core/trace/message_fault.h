/* message_fault.h - from a message in the trace to the fault that names it (fault.h). */
#ifndef DLAB_MESSAGE_FAULT_H
#define DLAB_MESSAGE_FAULT_H

#include "fault.h"
#include "trace.h"

/* True for a SEND from a node or service to another one. */
bool message_fault_can_name(const struct trace *, const struct event *);
/* A fault of this kind on that message. It reads the trace up to the SEND. */
struct fault message_fault(const struct trace *, const struct event *send, int kind);

#endif

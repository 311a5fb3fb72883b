/* stack_probe.h - what a rerun on sim does differently in order to collect call stacks.
 *
 * With DLAB_STACKS in its environment, an SDK writes {"type": "stack", "text": ...} to "dlab" before each message, and
 * the same with "saved": NAME for each file, and with "handler": true before it calls a handler. The text is a stack
 * trace (stack_trace.h). These become LOG events that go to the watcher and not into the trace, where they would count
 * towards its limits. A node that crashes or hangs writes its runtime's own stack trace instead. */
#ifndef DLAB_STACK_PROBE_H
#define DLAB_STACK_PROBE_H

#include "process/child.h"
#include "route.h"

/* The `arg` of a LOG event. Its text is the body of a "stack" message, or what a hung node wrote when interrupted. */
enum { LOG_OF_CALL = 1, LOG_OF_HANG };

struct stack_probe {
	struct {
		int node;
		int64_t t_ns;
		int64_t limit_ns; /* in real time; 0: no node hung in the original run */
	} hang;
	bool has_crash; /* in the original run */
	bool is_over;   /* the watcher has seen enough: the run ends without a verdict */
};

enum { STACK_PROBE_ENTRIES = 3 };

/* Writes at most STACK_PROBE_ENTRIES entries of a node's environment, owned by the caller. Returns how many. */
int stack_probe_env(const struct stack_probe *, char **entries);
/* The step that is known to hang need not take the usual limit. */
int64_t stack_probe_step_limit(const struct stack_probe *, int64_t now, int node, int64_t usual_ns);
/* Makes a hung node write its stack, and logs it. The node is of no further use. */
void stack_probe_interrupt(struct router *, int64_t now, int node, struct child *);

#endif

/* trace_limit.h - decides when a served run's trace is full (full_trace.h), and tells the user what that means. */
#ifndef DLAB_TRACE_LIMIT_H
#define DLAB_TRACE_LIMIT_H

#include "live_command.h"

struct trace_limit {
	struct live_commands *commands; /* borrowed */
	uint64_t events;                /* DLAB_TRACE_LIMIT can lower it */
	struct full_trace *full;        /* owned; NULL until the limit is reached */
};

void trace_limit_init(struct trace_limit *, struct live_commands *);
/* Between two events. At the limit, it sets the notice of the status (STORE_SERVING). */
void trace_limit_step(struct trace_limit *, json_t *status);
/* After the run has ended. */
void trace_limit_done(struct trace_limit *);

#endif

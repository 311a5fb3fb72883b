#include "strategy.h"

#include "schedule_run.h"

const struct strategy *const strategies[] = {
	&schedule_strategy,
	&strategy_held_messages,
	&strategy_old_messages,
	&strategy_stalled_type,
	&strategy_quick_restarts,
	&strategy_write_crashes,
	&strategy_interrupted_requests,
	&strategy_lost_state,
	NULL,
};

bool search_try(struct play *p, const struct search *search, const struct fault *f)
{
	uint64_t before = trace_count(play_trace(p));
	search->inject(p, f, true);
	return trace_count(play_trace(p)) > before;
}

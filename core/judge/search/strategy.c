#include "strategy.h"

#include "schedule_run.h"

const struct strategy *const strategies[] = {
	&schedule_strategy,
	NULL,
};

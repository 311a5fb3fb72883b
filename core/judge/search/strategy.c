#include "strategy.h"

const struct strategy *const strategies[] = {
	NULL,
};

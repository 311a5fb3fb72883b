/* error_result.h - which errors of the protocol count as successes, in plots and in measurements. */
#ifndef DLAB_ERROR_RESULT_H
#define DLAB_ERROR_RESULT_H

#include "proto.h"

/* "No such key" and the like: the service has worked, and the error is its result. */
static inline bool error_is_result(int64_t code)
{
	return code == ERROR_NO_KEY || code == ERROR_KEY_EXISTS || code == ERROR_PRECONDITION;
}

#endif

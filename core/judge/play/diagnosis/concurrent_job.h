/* concurrent_job.h - keeps the labs of earlier releases compiling. Use FAIL_OPS instead. */
#ifndef DLAB_CONCURRENT_JOB_H
#define DLAB_CONCURRENT_JOB_H

#include "kit.h"

static inline _Noreturn void fail_job_result(struct play *p, const struct op *job, struct finding f)
{
	(play_fail_ops)(p, OPS(job), f);
}
#define FAIL_JOB_RESULT(p, job, ...) FAIL_OPS(p, OPS(job), __VA_ARGS__)

#endif

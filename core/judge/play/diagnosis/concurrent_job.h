/* concurrent_job.h - verdicts on the result of a batch job, in a lab whose input is in pages. */
#ifndef DLAB_CONCURRENT_JOB_H
#define DLAB_CONCURRENT_JOB_H

#include "lab.h"

/* As FAIL_OPS for one operation. If the workers were running another job meanwhile, the verdict says so. */
_Noreturn void fail_job_result(struct play *, const struct op *job, struct finding);
#define FAIL_JOB_RESULT(p, job, ...) fail_job_result(CHECK_HERE(p), (job), (struct finding){ __VA_ARGS__ })

#endif

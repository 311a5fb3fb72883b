/* grader_finding.h - the failure that a grader program reports, as a finding. */
#ifndef DLAB_GRADER_FINDING_H
#define DLAB_GRADER_FINDING_H

#include "lab.h"

/* Fails the test with the reply to `check`. If the reply is malformed, the run gets no verdict. */
_Noreturn void grader_fail_run(struct play *, const json_t *reply);
/* A value of the grader's, for an error message; in the run's arena. */
const char *grader_quote(struct play *, const json_t *value);

#endif

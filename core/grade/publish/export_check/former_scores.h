/* former_scores.h - the scores that the gradebook has had, to tell them from those that were entered on a platform. */
#ifndef DLAB_FORMER_SCORES_H
#define DLAB_FORMER_SCORES_H

#include "semester.h"

/* For one named lab, or with labs_n for their total. The term owns the result. NULL and an error. */
const json_t *former_scores_find(struct semester *, size_t only_lab, struct err *);
/* Larger the more recently the student had this score; 0 if they never did. */
int64_t former_scores_last_had(struct semester *, const json_t *former, const struct student *, double points);
/* How many different scores the student has had. */
int64_t former_scores_count(struct semester *, const json_t *former, const struct student *);

#endif

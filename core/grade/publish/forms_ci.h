/* forms_ci.h - one submission's results as programs read them that start a grader by themselves. */
#ifndef DLAB_FORMS_CI_H
#define DLAB_FORMS_CI_H

#include "gradebook.h"

/* The last line that Autolab reads. */
void form_autolab(struct buf *, const struct grade *, int n);
/* result.json of Classroom 50; false outside of one. */
bool form_classroom50(struct buf *, const struct grade *, int n);
void form_junit(struct buf *, const struct grade *, int n);

#endif

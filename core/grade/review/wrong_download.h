/* wrong_download.h - notices a download that seems to be for another assignment, or older than what was graded. */
#ifndef DLAB_WRONG_DOWNLOAD_H
#define DLAB_WRONG_DOWNLOAD_H

#include "semester.h"

/* Why the current run's entries look wrong, before they are tested; or NULL. The term must be computed. `name` is the
 * download's file or folder, or "". */
const char *wrong_download_doubt(struct semester *, const char *name);
/* After the tests: warns if most of them have exactly the files that were graded for another assignment. */
void wrong_download_warn(struct semester *);

#endif

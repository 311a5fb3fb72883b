/* gradebook_copy.h - opens a private copy of a gradebook, so that the original is only read. */
#ifndef DLAB_GRADEBOOK_COPY_H
#define DLAB_GRADEBOOK_COPY_H

#include "gradebook.h"

/* Makes the folder `copy`, with the database of `folder` and links to what a migration reads beside it. The caller
 * keeps other runs out of `folder`, and removes `copy` afterwards. NULL and an error. */
struct gradebook *gradebook_copy_open(const char *folder, const char *copy, struct err *);

#endif

/* package_secret.h - the key from which a Gradescope autograder derives each submission's seed.
 *
 * It is kept in the output folder, so that a submission has the same seeds after the course is packaged again. */
#ifndef DLAB_PACKAGE_SECRET_H
#define DLAB_PACKAGE_SECRET_H

#include "base.h"

enum { PACKAGE_SECRET_DIGITS = 32 };

struct package_secret {
	char hex[PACKAGE_SECRET_DIGITS + 1];
};

/* The folder's secret, or a random one if it has none. */
int package_secret_get(const char *folder, struct package_secret *, struct err *);
int package_secret_keep(const char *folder, const struct package_secret *, struct err *);

#endif

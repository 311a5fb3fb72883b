/* download.h - finds the submissions in the folders and archives that the instructor names. */
#ifndef DLAB_DOWNLOAD_H
#define DLAB_DOWNLOAD_H

#include "class.h"
#include "lab.h"

struct download_options {
	const struct lab *const *labs;
	const char *out;     /* the output folder, which is never a submission */
	const char *scratch; /* where bulk downloads are extracted; the caller removes it */
	bool single;         /* each path is one submission */
};

/* Fills the class, sorted by name. -1 and an error if a path is missing, nothing is found, or two names collide. */
int download_read(struct class *, char *const *paths, int n, const struct download_options *, struct err *);

#endif

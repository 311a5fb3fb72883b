/* package.h - autograders for other people's platforms: the files of docker/grade with their settings filled in. */
#ifndef DLAB_PACKAGE_H
#define DLAB_PACKAGE_H

#include "json.h"

#define PACKAGE_KINDS "gradescope actions"

/* Its number; -1: there is none. */
int package_find(const char *kind);

struct package_settings {
	const char *labs;     /* separated by commas */
	const char *dlab;     /* the Debian package: a URL for actions; a file, or NULL, for gradescope */
	const json_t *rubric; /* or NULL */
	const char *seeds;
};

/* Writes it into the folder. The path of what was written (owned); NULL and an error. */
char *package_write(int kind, const struct package_settings *, const char *folder, struct err *);

#endif

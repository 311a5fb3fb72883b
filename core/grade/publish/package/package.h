/* package.h - autograders for other people's platforms: the files of docker/grade with their settings filled in. */
#ifndef DLAB_PACKAGE_H
#define DLAB_PACKAGE_H

#include "archive_writer.h"
#include "json.h"
#include "scenario.h"

#define PACKAGE_KINDS "gradescope actions"

/* Its number; -1: there is none. */
int package_find(const char *kind);

struct package_settings {
	const char *labs;     /* separated by commas */
	const char *dlab;     /* the Debian package: a URL for actions; a file, or NULL, for gradescope */
	const json_t *rubric; /* or NULL */
	const char *seeds;
	const char *secret;   /* for package_write_gradescope; package_secret.h */
	const struct scenario *const *scenarios; /* ended by NULL; or NULL */
	/* The folder of a copy of the course, or NULL. Gradescope's archive contains it. A workflow contains nothing of it,
	 * and downloads the students' package instead: `dlab` is its URL, or NULL for a repository variable. */
	const char *course;
};

/* Writes it into the folder. The path of what was written (owned); NULL and an error. */
char *package_write(int kind, const struct package_settings *, const char *folder, struct err *);

/* The same, to a given file. */
int package_write_gradescope(const struct package_settings *, const char *to, struct err *);
int package_write_actions(const struct package_settings *, const char *to, struct err *);
/* One autograder.py for all assignments of a course. */
int package_write_classroom50(const struct package_settings *, const char *to, struct err *);
/* Adds dlab's source, lessons and SDKs under `name`. They contain no reference solutions and no demo nodes. */
int package_add_dlab(struct archive_writer *, const char *name, const char *home, struct err *);

#endif

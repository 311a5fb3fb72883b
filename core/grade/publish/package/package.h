/* package.h - autograders for other people's platforms: the files of docker/grade with their settings filled in. */
#ifndef DLAB_PACKAGE_H
#define DLAB_PACKAGE_H

#include "course/course.h"
#include "grade/publish/archive_writer.h"

#define PACKAGE_KINDS "gradescope actions"

/* Its number; -1: there is none. */
int package_find(const char *kind);

struct package_settings {
	const char *labs;     /* separated by commas */
	const char *dlab;     /* the Debian package: a URL for actions; a file, or NULL, for gradescope */
	const json_t *rubric; /* or NULL */
	const char *seeds;
	const char *secret;   /* for package_write_gradescope; package_secret.c */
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

/* --- package_secret.c: the key from which a Gradescope autograder derives each submission's seed.
 *
 * It is kept in the output folder, so that a submission has the same seeds after the course is packaged again. */

enum { PACKAGE_SECRET_DIGITS = 32 };

struct package_secret {
	char hex[PACKAGE_SECRET_DIGITS + 1];
};

/* The folder's secret, or a random one if it has none. */
int package_secret_get(const char *folder, struct package_secret *, struct err *);
int package_secret_keep(const char *folder, const struct package_secret *, struct err *);

/* --- student_package.c: the archive that students unpack: this dlab with a course, and without solutions.
 *
 *     dlab-course/README.txt
 *                 bin/dlab
 *                 lib/dlab/                the docker fabric's agent
 *                 share/dlab/              lessons, SDKs and dlab's source
 *                 share/dlab/recordings/   the demos, whose nodes are solutions
 *                 share/dlab/course/       the students' copy (course_copy.h) */

#define STUDENT_PACKAGE "dlab-course"

/* `course` and `recordings` are folders. */
int student_package_write(const char *course, const char *recordings, const char *to, struct err *);

/* --- demo_recordings.c: records the demos, for an installation that lacks the solutions that they run --- */
/* Fills a new folder, given by its absolute path, with NAME.db for each demo that belongs to an assigned lab or that
 * its lesson mentions. An installation without solutions passes on its own recordings. */
int demo_recordings_make(struct course *, const char *folder, const char *scratch, struct err *);
/* Records one demo. `scratch` is an existing folder. */
int demo_record(const char *scenario, const char *to, const char *scratch, struct err *);

#endif

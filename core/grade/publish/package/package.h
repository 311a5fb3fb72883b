/* package.h - autograders for other people's platforms: the files of docker/grade with their settings filled in. */
#ifndef DLAB_PACKAGE_H
#define DLAB_PACKAGE_H

#include "course/course.h"
#include "grade/publish/archive_writer.h"

/* --- package_program.c: the built dlab that goes into a package, and whether the platforms can run it. A package has:
 *
 *     bin/dlab
 *     lib/dlab/             the docker fabric's agent, and the libraries of a dlab from an archive
 *     libexec/micromamba    with which an autograder installs GCC and Node.js
 *     share/dlab/           lessons, SDKs and the autograders' scripts, but no solutions or demo nodes */

struct package_program {
	struct arena arena; /* has all strings but `languages` */
	const char *home, *program, *folder, *libraries;
	const char *unpacked;  /* a temporary folder with the archive's files; or NULL */
	const char *languages; /* that the autograders install, separated by spaces */
	const char *installer; /* or NULL */
	bool lacks_installer;  /* the languages need one */
	/* Why the program would not start there, in words that follow "it"; NULL if it would. */
	const char *gradescope_obstacle, *github_obstacle;
};

/* Ends a sentence that begins with "pass". */
#define PACKAGE_ARCHIVE_ADVICE \
	"dlab-" DLAB_VERSION "-linux-x86_64.tar.gz from dlab's Releases page. If you have added labs in C, make that " \
	"archive with `make archive` on an x86-64 machine"
#define PACKAGE_INSTALLER_WARNING \
	"Warning: your PATH has no micromamba for x86-64, with which autograders install GCC 16 and Node.js 26. On " \
	"Gradescope and Classroom 50, code that needs them will not be graded. See `dlab guide autograders`.\n"

/* Takes the program from a release's archive, which is unpacked below `out`; or this one, if `archive` is NULL.
 * Close it after a failure too. */
[[nodiscard]] int package_program_open(struct package_program *, const char *archive, const char *languages,
	const char *out, struct err *);
void package_program_close(struct package_program *);
/* Adds the files above, under `top`. */
[[nodiscard]] int package_add_dlab(struct archive_writer *, const char *top, const struct package_program *,
	bool with_program, struct err *);

/* --- package.c --- */

struct package_settings {
	struct package_program *program;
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

int package_write_gradescope(const struct package_settings *, const char *to, struct err *);
int package_write_actions(const struct package_settings *, const char *to, struct err *);
/* One autograder.py for all assignments of a course. */
int package_write_classroom50(const struct package_settings *, const char *to, struct err *);

#define STUDENT_PACKAGE "dlab-course"

/* The archive that students unpack. Its share/dlab also has course/, the students' copy (course_copy.h), and
 * recordings/, because the demos' nodes are solutions. The two arguments are those folders. */
[[nodiscard]] int package_write_students(struct package_program *, const char *course, const char *recordings,
	const char *to, struct err *);

/* --- package_secret.c: the key from which a Gradescope autograder derives each submission's seed.
 *
 * It is kept in the output folder, so that a submission has the same seeds after the course is packaged again. */

/* The folder's secret, or a random one if it has none; in the arena. NULL and an error. */
const char *package_secret_get(struct arena *, const char *folder, struct err *);
int package_secret_keep(struct arena *, const char *folder, const char *secret, struct err *);

/* --- demo_recordings.c: records the demos, for an installation that lacks the solutions that they run --- */
/* Fills a new folder, given by its absolute path, with NAME.db for each demo that belongs to an assigned lab or that
 * its lesson mentions. An installation without solutions passes on its own recordings. */
int demo_recordings_make(struct course *, const char *home, const char *folder, const char *scratch, struct err *);
/* Records one demo. `scratch` is an existing folder. */
int demo_record(const char *scenario, const char *to, const char *scratch, struct err *);

#endif

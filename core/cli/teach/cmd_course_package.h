/* cmd_course_package.h - `dlab course package`: the students' package and the autograders of a course. */
#ifndef DLAB_CMD_COURSE_PACKAGE_H
#define DLAB_CMD_COURSE_PACKAGE_H

#include "cmd.h"

/* The options of `dlab course package`. Strings are borrowed, and NULL if the option was not given. */
struct course_package_options {
	const char *out, *url, *rubric, *seeds;
};

/* cmd_parse stores them in the struct above. */
extern const struct cmd_option course_package_options[];
/* Returns the exit status. Errors are printed in the name of `command`. */
int cmd_course_package(const struct command *, const char *folder, const struct course_package_options *);

#endif

/* cmd_course_package.h - `dlab course package`: the students' package and the autograders of a course. */
#ifndef DLAB_CMD_COURSE_PACKAGE_H
#define DLAB_CMD_COURSE_PACKAGE_H

#include "cmd.h"

/* The options of `dlab course package`. Strings are borrowed, and NULL if the option was not given. */
struct course_package_options {
	const char *out, *url, *rubric, *seeds;
};

extern const struct cmd_option course_package_options[];
/* For cmd_parse; `options` is the struct above. */
int course_package_take_option(void *options, const struct cmd_option *, const char *value);
/* Returns the exit status. Errors are printed in the name of `command`. */
int cmd_course_package(const struct command *, const char *folder, const struct course_package_options *);

#endif

/* cmd_course.h - the parts of `dlab course`. */
#ifndef DLAB_CMD_COURSE_H
#define DLAB_CMD_COURSE_H

#include "cli/command/cmd.h"
#include "course/course.h"

/* --- course_review.c: the report of `dlab course check`, for the followed course --- */
/* Appends the assignments and the files that students get, and what they do not get. */
[[nodiscard]] int course_review_contents(struct buf *, const struct course *, struct err *);
/* Appends a line for each thing that is valid, but probably a mistake. Returns their number. */
int course_review_warnings(struct buf *, struct course *);

/* --- own_lab_package.c: prepares a course's own labs for the students' package --- */
/* `copy` is the students' copy of the course, and `scratch` an existing folder; both are absolute. For each own lab
 * that has a Python reference, checks that its grader works in the copy, and adds a recording of its demo. */
[[nodiscard]] int own_labs_package(struct course *, const char *copy, const char *scratch, struct err *);

/* --- cmd_course_package.c: `dlab course package`: the students' package and the autograders of a course --- */
/* The options of `dlab course package`. Strings are borrowed, and NULL if the option was not given. */
struct course_package_options {
	const char *out, *url, *rubric, *seeds, *archive, *languages;
};

/* cmd_parse stores them in the struct above. */
extern const struct cmd_option course_package_options[];
/* Returns the exit status. Errors are printed in the name of `command`. */
int cmd_course_package(const struct command *, const char *folder, const struct course_package_options *);

#endif

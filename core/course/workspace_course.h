/* workspace_course.h - a workspace's copy of its course.
 *
 *     dlab.json      "course": {"copy": ".course/2", "source": "/home/student/ds-course"}
 *     .course/2/     the students' copy
 *
 * An update writes the next number, and then replaces dlab.json, so it takes effect completely or not at all. Without
 * "source", updates come from the installed course. */
#ifndef DLAB_WORKSPACE_COURSE_H
#define DLAB_WORKSPACE_COURSE_H

#include "base/json.h"
#include "course.h"

#define COURSE_COPIES ".course"
/* If this variable is set, no workspace's course and no installed course is followed. Graders set it for the dlab
 * processes that they start in a submission. */
#define NO_COURSE_VARIABLE "DLAB_NO_COURSE"

/* The folder of the installed course, which the caller frees; NULL if there is none. */
char *course_installed(void);
/* course_load for an original or a copy that is to be handed on; a copy is verified first. */
struct course *course_load_source(const char *folder, struct err *);

/* `root` is a workspace, and `doc` its dlab.json. */
bool workspace_has_course(const json_t *doc);
/* The absolute path of the copy, which the caller frees, after verifying it. NULL and an error. */
char *workspace_course_copy(const char *root, const json_t *doc, struct err *);
/* Follows the workspace's course, if it has one. The error says how to repair a damaged copy. */
[[nodiscard]] int workspace_course_follow(const char *root, const json_t *doc, struct err *);
/* The same for the current folder. Outside any workspace, follows the installed course if `or_installed`.
 * In a checkout of MIT 6.5840 it follows that course, unless the user gave the command of a node. */
[[nodiscard]] int course_follow_here(bool or_installed, bool has_own_node, struct err *);

/* Writes a new copy beside the current one, and names it in `doc`, which the caller then saves. */
[[nodiscard]] int workspace_course_stage(const char *root, json_t *doc, const struct course *, struct err *);
/* Removes the copies that `doc` does not name. */
void workspace_course_prune(const char *root, const json_t *doc);

/* Appends the README's section on the course, between marks. */
void course_readme_section(struct buf *, const struct course *);
/* Rewrites what is between those marks in the workspace's README.md, if it has them. */
[[nodiscard]] int course_readme_update(const char *root, const struct course *, struct err *);

#endif

/* exercise.h - the code that a learner fixes in a lab of real servers: the subfolder that `exercise:` names in lab.txt.
 * The learner's copy is the workspace's folder with the lab's name. It is not in dlab.json, and earns no points. */
#ifndef DLAB_EXERCISE_H
#define DLAB_EXERCISE_H

#include "base/workspace.h"
#include "judge/lab/lab.h"

/* The path of the learner's copy, which need not exist. Owned by the caller. */
char *exercise_folder(const struct workspace *, const struct lab *);
/* Copies the lab's own code to a new folder. */
[[nodiscard]] int exercise_copy(const struct lab *, const char *to, struct err *);
/* Gives the workspace its copy, whole or not at all. Files that are already there stay as they are. */
[[nodiscard]] int exercise_add(const struct workspace *, const struct lab *, struct err *);

/* The command of any lab of real servers, as from server_lab_command. An exercise runs the folder in `after`, the words
 * after "--"; without these, the learner's copy. The lab's own code runs only where there never was a copy, which it
 * says on stderr.
 * Confined nodes, in a container or the sandbox, see only the lab's folder. With `after`, no workspace is needed. */
char **exercise_command(const struct workspace *, const struct lab *, char *const *after, bool is_confined,
	struct err *);
/* For commands that judge code: an error if the workspace has no copy, even if it never had one. */
[[nodiscard]] int exercise_need_copy(const struct workspace *, const struct lab *, struct err *);
/* Whether exercise_command applies. It does not if `after` is already a whole command, such as a demo's. */
bool runs_lab_servers(const struct lab *, char *const *after);

#endif

/* workspace_labs.h - adds labs to a workspace. No file of the learner is overwritten; dlab.json only gains entries,
 * and Cargo.toml changes only in its list of members. */
#ifndef DLAB_WORKSPACE_LABS_H
#define DLAB_WORKSPACE_LABS_H

#include "base/workspace.h"
#include "language.h"

/* Waits until no other command is changing the workspace, and then reads dlab.json again. Calls may nest. */
void workspace_lock(struct workspace *);
void workspace_unlock(void);

bool workspace_has_lab(const struct workspace *, const struct lab *);
/* True if the lab's folder lacks its program, and the starter would supply it. `entry` is the lab's in dlab.json, or
 * NULL. With a custom command, the program can be anywhere, so this is false. */
bool workspace_lacks_program(const char *folder, const struct language *, const struct lab *, const json_t *entry);
/* Creates the lab's starter if the lab is new or its folder is empty, adds its entry if dlab.json lacks it, and says so
 * on stderr. Does nothing without a dlab.json, or if that names no language with starters. A program that is missing
 * among other files may have been renamed, which is an error. */
[[nodiscard]] int workspace_need_lab(struct workspace *, const struct lab *, struct err *);
/* The same for a command that runs the program. If that is gone, a starter must not be graded in its place. */
[[nodiscard]] int workspace_need_program(struct workspace *, const struct lab *, struct err *);
/* Adds the files that the language's build tool needs for a lab, if `entry` has the starter's commands. */
[[nodiscard]]
int workspace_register_lab(const char *root, const struct language *, const struct lab *, const json_t *entry,
	struct err *);
/* Copies the SDK files that the folder lacks, and updates the types of the labs' messages. `home` is dlab_home(). */
[[nodiscard]] int workspace_copy_sdk(const char *home, const struct language *, const char *folder, struct err *);
/* Writes the folder's dlab.json, with a line for each lab. */
[[nodiscard]] int workspace_write(const char *folder, const json_t *doc, struct err *);

#endif

/* lab_search.h - finds the labs without C that belong to no course (stages/manual/own-lab.md). */
#ifndef DLAB_LAB_SEARCH_H
#define DLAB_LAB_SEARCH_H

#include "base/base.h"

#define LABS_VARIABLE "DLAB_LABS"

/* The folder `labs` of the workspace, or else of the current folder. It need not exist. Owned by the caller. */
char *lab_search_folder(void);
/* Loads the labs that a command is to know: those in LABS_VARIABLE, those near the current folder, and the case
 * studies. Commands that handle submissions or courses get none of them.
 * A lab that cannot be loaded is passed to `warn`, and left out. */
void lab_search(const char *command, void (*warn)(const struct err *));
/* From now on, child dlab processes load the labs in these folders and no others, wherever they start. The folders are
 * absolute and end with NULL. Fails if LABS_VARIABLE cannot hold one. */
[[nodiscard]] int lab_search_restrict(const char *const *folders, struct err *);
/* Whether this process or an ancestor has called lab_search_restrict. */
bool lab_search_is_restricted(void);
/* Lets a child dlab find the lab in this absolute folder, wherever it starts. False if the path has a colon. */
bool lab_search_pass_on(const char *folder);

#endif

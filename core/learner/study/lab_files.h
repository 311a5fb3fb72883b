/* lab_files.h - which files of a workspace belong to which lab. Paths are relative to its root. */
#ifndef DLAB_LAB_FILES_H
#define DLAB_LAB_FILES_H

#include "lab.h"
#include "workspace.h"

/* Owned by the caller. */
char *lab_code_folder(const struct workspace *, const char *lab);
/* The source file to edit, or the lab's folder if there is no obvious one. Owned by the caller. */
char *lab_main_file(const struct workspace *, const struct lab *);
/* The lab whose folder holds the file. NULL for a shared file, such as the SDK. */
const struct lab *lab_of_file(const struct workspace *, const char *path);
/* Whether its name is that of source code or of a build configuration. */
bool is_source_file(const char *path);
bool lab_awaits_first_go_build(const struct workspace *, const struct lab *);

#endif

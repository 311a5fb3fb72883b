/* loose_files.h - a download in an unknown layout, whose files are named STUDENT, a separator, and the file's own name.
 *
 * A name is divided after a time of submission (Brightspace), or before a usual file name such as the
 * lab's. Other files belong to the longest such prefix that they have. */
#ifndef DLAB_LOOSE_FILES_H
#define DLAB_LOOSE_FILES_H

#include "file_list.h"
#include "json.h"
#include "lab.h"

/* Maps file names to their students' prefixes; owned. NULL if each file can be one student's whole submission. */
json_t *loose_files_group(const struct file_list *names, const struct lab *const *labs);
/* What follows the prefix: the name that the student gave the file. Borrowed from `name`. */
const char *loose_file_own_name(const char *name, const char *prefix);
/* The name has a time of submission, as a platform that dlab does not know writes it. */
bool loose_file_has_time(const char *name);

#endif

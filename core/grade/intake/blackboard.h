/* blackboard.h - reads the names in Blackboard's download: TITLE_LOGIN_attempt_2027-03-01-09-30-00_FILE.
 * Each attempt also has a receipt, with ".txt" in place of "_FILE", whose first line is "Name: FULL NAME (LOGIN)". */
#ifndef DLAB_BLACKBOARD_H
#define DLAB_BLACKBOARD_H

#include "file_list.h"
#include "json.h"

/* What follows the time in such a name; NULL for any other name. */
const char *blackboard_suffix(const char *name);
/* Maps each such path below the folder to its attempt: "people" and "submitted" (identity.h), "who" for the
 * submission's name, and "has_files" if there is more than a receipt. Owned; NULL if most paths are something else. */
json_t *blackboard_read(struct arena *, const char *folder, const struct file_list *paths);

#endif

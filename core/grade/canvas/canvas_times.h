/* canvas_times.h - reads when the files of a Canvas download were submitted.
 *
 * A student may have resubmitted since the download. So the time is that of the attempt, in the submission's history,
 * that has the download's attachments. Their IDs are in the file names (platform.h), also for anonymous work. */
#ifndef DLAB_CANVAS_TIMES_H
#define DLAB_CANVAS_TIMES_H

#include "json.h"

/* Whether the value of --times is an assignment's URL, and not a file. */
bool canvas_times_is_url(const char *value);
/* Returns owned rows as times_file.h describes them, with a "source", for the submissions in `identities`
 * (identity.h). It warns of those that Canvas does not have. NULL and an error. */
json_t *canvas_times_read(const char *url, const char *token, json_t *identities, json_t *warnings, struct err *);

#endif

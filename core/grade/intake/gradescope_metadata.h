/* gradescope_metadata.h - reads submission_metadata.yml of a Gradescope export. libyaml is loaded only for this. */
#ifndef DLAB_GRADESCOPE_METADATA_H
#define DLAB_GRADESCOPE_METADATA_H

#include "json.h"

/* Maps each folder of the export to {"people": [...], "submitted": its time, "history": [...]} (identity.h); owned.
 * NULL and an error. */
json_t *gradescope_metadata_read(const char *path, struct err *);

#endif

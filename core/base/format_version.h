/* format_version.h - checks the version number in a JSON file that users write or keep. */
#ifndef DLAB_FORMAT_VERSION_H
#define DLAB_FORMAT_VERSION_H

#include "json.h"

/* The member `key` is optional. -1 and an error unless it is an integer from 1 to `newest`. */
[[nodiscard]] int format_version_check(const json_t *doc, const char *key, int newest, struct err *);

#endif

/* verdict_places.h - the source lines that a verdict names, so that an editor can open them.
 *
 * They are taken from the verdict as it is printed, so whatever writes FILE:LINE is covered. A verdict omits a file's
 * folder. So the file is looked for beside those of its code findings and stacks, then in `folder`, then in `root`. */
#ifndef DLAB_VERDICT_PLACES_H
#define DLAB_VERDICT_PLACES_H

#include "json.h"

/* [{file, line}], most important first, without repeats or files of the SDK. Those in the text `selected` come before
 * all others. `folder` and the files are absolute, or relative to `root`. Owned by the caller. */
json_t *verdict_places(const json_t *verdict, const char *selected, const char *root, const char *folder);

#endif

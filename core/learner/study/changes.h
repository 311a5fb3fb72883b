/* changes.h - which files of a folder, and of the folders in it, are saved. It compares the files periodically,
 * because the shared folders of containers and virtual machines often send no file-change events.
 *
 * An editor writes a file, or writes another one and renames it: both count. What is hidden, what editors leave beside
 * a file, and what a build makes (bin/, target/, *.o) does not. */
#ifndef DLAB_CHANGES_H
#define DLAB_CHANGES_H

#include "json.h"

struct changes;

struct changes *changes_open(const char *root);
void changes_close(struct changes *);
/* An object whose keys are the files that have changed, as paths from the root. Owned by the caller.
 * Call it several times a second. It looks in the subfolder `focus` nearly every time, and elsewhere about once a
 * second or when `everywhere` is set. */
json_t *changes_poll(struct changes *, const char *focus, bool everywhere);
/* By path, a hash of the contents of each chosen file and of each one in the subfolder `whole`, which may be NULL. Only
 * the files that the last poll found count. Owned by the caller. */
json_t *changes_hashes(const struct changes *, bool (*is_chosen)(const char *path), const char *whole);
/* One hash of the chosen files. */
uint64_t changes_digest(const struct changes *, bool (*is_chosen)(const char *path));

#endif

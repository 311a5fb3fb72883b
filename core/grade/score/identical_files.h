/* identical_files.h - source files that several submissions have, and SDK copies that no release had.
 *
 * Winnowing (likeness.h) says nothing about a short program, and skips the SDK. So each attempt also has a NOTE_FILE
 * for each of its own source files: a hash that ignores white space, a space, and the file's name. */
#ifndef DLAB_IDENTICAL_FILES_H
#define DLAB_IDENTICAL_FILES_H

#include "gradebook.h"
#include "intake.h"

/* The hashes of the source files in a folder, as keys; owned. */
json_t *identical_files_hash_all(const char *folder);
/* Whether the file is in `starters`, or is the starter of an earlier release. */
bool identical_files_is_starter(const json_t *starters, struct intake *, const char *file);
/* Whether the file is one of the SDK, as `starters` or an earlier release has it. */
bool identical_files_is_unedited_sdk(const json_t *starters, struct intake *, const char *file);
/* Stores the notes for the lab's files that are not in `starters`, and a NOTE_COPY for each edited file of the SDK. */
int identical_files_note(struct gradebook *, const json_t *starters, const char *who, const char *lab, struct intake *,
	struct err *);
/* `entries` is as for look_similar. Maps the id of each that shares a file to a sentence; owned. */
json_t *identical_files_find(const json_t *entries);
/* Of two such entries. */
bool entries_share_author(const json_t *a, const json_t *b);

#endif

/* changes.h - which files of a folder, and of the folders in it, are saved. It compares the files periodically,
 * because the shared folders of containers and virtual machines often send no file-change events.
 *
 * An editor writes a file, or writes another one and renames it: both count. Only the files of source_tree.h are
 * compared. */
#ifndef DLAB_CHANGES_H
#define DLAB_CHANGES_H

#include "base/source_tree.h"
#include "base/workspace.h"
#include "judge/lab/lab.h"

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

/* --- lab_files.c: which files of a workspace belong to which lab. Paths are relative to its root --- */
/* Owned by the caller. */
char *lab_code_folder(const struct workspace *, const char *lab);
/* The source file to edit, or the lab's folder if there is no obvious one. Owned by the caller. */
char *lab_main_file(const struct workspace *, const struct lab *);
/* The lab whose folder holds the file. NULL for a shared file, such as the SDK. */
const struct lab *lab_of_file(const struct workspace *, const char *path);
/* Whether the lab's code imports that file or folder from outside its own folder (imports.h). */
bool lab_imports(const struct workspace *, const char *lab, const char *path);
bool lab_awaits_first_go_build(const struct workspace *, const struct lab *);

/* --- stale_build.c: makes a build follow the contents of the sources, whatever their timestamps are.
 *
 * make and Cargo compare timestamps. They miss a source that was restored from a copy, that was saved during the last
 * build, or that is not among their prerequisites. So each build records the hashes of the workspace's sources in
 * .dlab/builds, and the next one backdates what was built from other contents. The sources are never touched. */

/* As build_and_keep_warnings, for a lab that has a build command. No other build may be running. */
int build_current_sources(const struct workspace *, const char *lab, run_command *, struct err *);
/* Python's cache compares timestamps too. `saved` is a path from the workspace's root. */
void stale_bytecode_remove(const struct workspace *, const char *saved);

/* --- working_folder.c: notices the files that nodes leave in their working folder, where the next run would find them.
 *
 * It compares the folder before and after the tests, so it cannot know who wrote a file. It leaves out what editors and
 * builds write, and files that a process still has open, such as redirected output. A large folder is read only in
 * part, from the top. */

/* `root` is a real path. Owned by the caller. */
json_t *working_folder_snapshot(const char *root);
/* A warning that names what was written since the snapshot, owned by the caller. NULL if there is nothing. */
char *working_folder_warning(const char *root, const json_t *before);
/* The keys of `written` are paths from the root. Removes the files that some process has open, such as its output. */
void working_folder_drop_open_files(json_t *written, const char *root);

#endif

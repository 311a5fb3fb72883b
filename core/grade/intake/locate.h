/* locate.h - finds a lab's code in an unpacked submission, and writes a dlab.json that runs it. */
#ifndef DLAB_LOCATE_H
#define DLAB_LOCATE_H

#include "intake.h"

enum { LOCATE_NOTHING = 1 };

/* Sets in->root. Returns 0; or, with an error, LOCATE_NOTHING if there is no code for the lab and -1 if the
 * submission is ambiguous or cannot be repaired. */
[[nodiscard]] int locate_work(struct intake *, struct err *);
/* True for names such as "raft-kv", "Raft_KV.py" and "raft-kv (1).py". */
bool locate_is_named(const char *name, const char *lab);
/* The source files in in->tree, except those that belong to another lab by their name or folder. */
struct file_list locate_lab_files(struct intake *);

/* --- repair.c: undoes what a student's operating system or archiver did to a workspace. Each change is reported.
 * `entry` is the lab's member of dlab.json --- */

/* Fixes interpreters and paths in the entry. -1 and the reason if its files are missing or cannot run on Linux. */
[[nodiscard]] int repair_commands(struct intake *, json_t *entry, struct err *reason);
/* Fixes line endings, encodings and execute permissions, and removes old binaries before a build. */
[[nodiscard]] int repair_files(struct intake *, const json_t *entry, struct err *);

/* --- cargo_submission.c: prepares a submitted Cargo workspace for the build of one lab --- */
/* Whether a manifest in any folder declares the package in->lab, and has not lost the folder above it. */
bool cargo_submission_has_package(struct intake *);
/* Whether a file is LAB/src/main.rs, in a package that expects the SDK in the folder above it. */
bool cargo_submission_is_member(struct intake *, const char *file);
/* With the starter's build command: removes old build output, adds missing manifests and leaves out the other labs. */
[[nodiscard]] int cargo_submission_prepare(struct intake *, const json_t *entry, struct err *);

/* --- java_submission.c: submissions in the layout of a Java project: each lab is a package in src/main/java --- */
/* The folder of in->lab's package, relative to the project. In the arena. */
const char *java_submission_folder(struct intake *);
/* If a file is directly in that folder of some project, the project's folder; otherwise NULL. In the arena. */
const char *java_submission_project_of(struct intake *, const char *file);
/* With the starter's build command: adds java.mk and the SDK's files if they are missing. */
[[nodiscard]] int java_submission_prepare(struct intake *, const json_t *entry, struct err *);

#endif

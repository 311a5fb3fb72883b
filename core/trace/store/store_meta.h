/* store_meta.h - the meta table of a run file. */
#ifndef DLAB_STORE_META_H
#define DLAB_STORE_META_H

#include "store.h"

#define STORE_CREDENTIALS "credentials" /* "hidden" (credentials.h). Missing up to release 0.12.0 */

/* --- store_origin.c: which build of dlab made a run file, and in which workspace.
 *
 * A seed determines a run only within one build: another one may draw its faults and latencies differently. So if a
 * run of another build does not repeat, that says nothing about the node.
 *
 * A run follows its workspace. The paths in a run file are absolute, so they are translated when the file is read from
 * the .dlab/runs of another folder than the one where it was written. */

bool store_is_from_this_build(struct store_run *);
/* NULL for a run of this build. Otherwise a clause that is safe to print, such as "another release made this run (dlab
 * 0.2.0; this is dlab 0.3.0)". Owned by the caller. */
char *store_foreign_origin(struct store_run *);

/* How STORE_CWD ends after the workspace's folder: "" or "/echo"; or STORE_OUTSIDE. Missing up to release 0.4.0. */
#define STORE_SUBFOLDER "subfolder"
#define STORE_OUTSIDE "outside"

/* The value of STORE_SUBFOLDER for a run that is written to `file`. Static, or a part of `cwd`. */
const char *store_place_subfolder(const char *file, const char *cwd);

struct store_move {
	const char *from, *to; /* the workspace then and now; NULL if it has not moved */
};

/* Strings are made in the arena. Without a subfolder, nodes that started outside the workspace are taken to have
 * started in its former folder. */
struct store_move store_move_find(struct arena *, const char *file, const char *cwd, const char *subfolder);
/* Translates a path, or the paths in a command, which is a JSON array. */
struct slice store_move_path(struct arena *, const struct store_move *, struct slice path);
struct slice store_move_command(struct arena *, const struct store_move *, struct slice command);

/* --- store_amend.c: changes the meta table of a finished run file, and copies the file --- */
constexpr uint64_t STORE_SAME_EVIDENCE = UINT64_MAX;

/* Sets the pairs, and makes `evidence` the only cited event (0: none). All or nothing. Only for a file that this
 * process wrote. */
[[nodiscard]] int store_amend(const char *path, const struct store_pair *, size_t n, uint64_t evidence, struct err *);
/* The same with a list of evidence, in which 0 is ignored. Without a list, the evidence stays. */
[[nodiscard]] int store_amend_verdict(const char *path, const struct store_meta *, struct err *);
/* If an older release made the run, replaces the messages in its copy with what readers show: without credentials. */
[[nodiscard]] int store_hide_credentials(const char *run_file, const char *copy, struct err *);
/* Copies a finished run into a new file, without the remains of values that were replaced. */
[[nodiscard]] int store_copy(const char *from, const char *to, struct err *);

#endif

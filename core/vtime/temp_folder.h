/* temp_folder.h - keeps the temporary files of one `dlab warp` run from affecting another.
 *
 * A seed draws the same "random" file names in every run, so a rerun would collide with what a failed run left behind,
 * and take another path. Each run therefore starts with an empty TMPDIR, whose path depends only on the user and seed:
 *
 *   $TMPDIR/dlab-warp-UID-SEEDa/   locked during the run; concurrent runs with this seed use b, c, ...
 *     tmp/                         the run's TMPDIR
 *     tmp.1/, tmp.2/, ...          what earlier runs left there
 *     created/                     a symbolic link to each temporary file that the run created directly in /tmp
 *     earlier/                     those links of earlier runs, while their files exist
 *
 * Leftovers are renamed, never deleted. The only files that are deleted are those in the TMPDIR of a discarded run. */
#ifndef DLAB_TEMP_FOLDER_H
#define DLAB_TEMP_FOLDER_H

#include "base/base.h"

struct temp_folder;

/* NULL if the folder cannot be created. argv is borrowed: paths in it are the user's. Owned: temp_folder_close. */
struct temp_folder *temp_folder_open(uint64_t seed, char *const *argv);
/* The value for TMPDIR; borrowed. */
const char *temp_folder_path(const struct temp_folder *);
/* The program is about to create `path` as mkstemp or mkdtemp would. If an earlier run with this seed left that file
 * in a shared temporary folder, it is renamed. */
void temp_folder_before_create(const struct temp_folder *, const char *path);
/* The program has created it. -1 and errno if that cannot be recorded. */
int temp_folder_after_create(const struct temp_folder *, const char *path);
/* Call after all processes have exited. `discard` deletes the contents of TMPDIR. Returns the folder that holds the
 * files left there, owned by the caller, or NULL if there are none. Accepts NULL. */
char *temp_folder_close(struct temp_folder *, bool discard);

#endif

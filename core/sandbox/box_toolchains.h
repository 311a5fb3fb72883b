/* box_toolchains.h - compilers and interpreters outside the system folders that the sandbox mounts read-only.
 *
 * A folder counts only if its layout identifies a toolchain (conda, rustup, Go, Node.js, a JDK, Python or a virtual
 * environment), so that folders such as ~/.local stay hidden. dlab looks at each PATH entry, and at wherever the
 * programs of the supported languages really are, behind links and version managers' shims. $DLAB_TOOLCHAINS lists
 * further installation prefixes, separated by colons. */
#ifndef DLAB_BOX_TOOLCHAINS_H
#define DLAB_BOX_TOOLCHAINS_H

#include "base/base.h"

enum { TOOLCHAIN_PATHS_MAX = 64 };

struct toolchains {
	char *mount[TOOLCHAIN_PATHS_MAX]; /* folders and files; absolute, without symbolic links */
	size_t mounts;
	struct { char *path, *target; } link[TOOLCHAIN_PATHS_MAX]; /* symbolic links on the way to them */
	size_t links;
	char *rustup_home; /* one of the mounts, or NULL */
	struct buf path;   /* PATH inside the sandbox */
};

/* Detected on the first call, and kept for the life of the process. */
const struct toolchains *box_toolchains(void);
/* If the sandbox does not run the program that this name means outside it, a sentence that says why; otherwise NULL.
 * Static. */
const char *box_toolchain_problem(const char *program);

#endif

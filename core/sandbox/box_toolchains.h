/* box_toolchains.h - compilers and interpreters outside the system folders that the sandbox mounts read-only.
 *
 * A PATH entry counts only if its layout identifies a toolchain (conda, rustup, Go, Node.js, a JDK), so that folders
 * such as ~/.local stay hidden. $DLAB_TOOLCHAINS lists further installation prefixes, separated by colons. */
#ifndef DLAB_BOX_TOOLCHAINS_H
#define DLAB_BOX_TOOLCHAINS_H

#include "base.h"

enum { TOOLCHAIN_FOLDERS_MAX = 32 };

struct toolchains {
	char *folder[TOOLCHAIN_FOLDERS_MAX]; /* absolute, without symbolic links */
	size_t n;
	char *rustup_home; /* one of the folders, or NULL */
	struct buf path;   /* PATH inside the sandbox */
};

/* Detected on the first call, and kept for the life of the process. */
const struct toolchains *box_toolchains(void);

#endif

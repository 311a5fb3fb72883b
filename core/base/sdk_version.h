/* sdk_version.h - which SDK a workspace holds, and which protocol version a node expects.
 *
 * Protocol 1 (dlab 0.1.0) puts a node's settings in `init` and the time in every message. Protocol 2 uses the
 * environment instead, because strictly typed Maelstrom nodes reject unknown keys. dlab speaks first, so it has to
 * choose before the node starts. It looks for the names that the node's code reads, not at checksums, so an edited
 * SDK copy is still recognized. */
#ifndef DLAB_SDK_VERSION_H
#define DLAB_SDK_VERSION_H

#include "base.h"

enum { SDK_CURRENT = 3, PROTOCOL_CURRENT = 2 };

/* The version of the oldest SDK copy in a folder, or 0 if it has none. */
int sdk_version_in(const char *folder);
/* Fails if the folder has an SDK copy from a newer dlab. */
int sdk_check(const char *folder, struct err *);
/* Whether the folder has the dlab_containers.h of release 0.11.0, and what its owner should do. */
bool sdk_has_faulty_lists(const char *folder);
#define SDK_FAULTY_LISTS \
	"in your copy of dlab_containers.h, DLAB_LIST_ADD can read freed memory. To get the current copy, run " \
	"`mv dlab_containers.h dlab_containers.h.old && dlab new --add .` in the workspace."
/* Whether a command started in `cwd` seems to use an SDK. */
bool node_uses_sdk(const char *cwd, char *const *argv);
/* The protocol version for a command started in `cwd`. Remembers its last answer, since every run asks. */
int node_protocol(const char *cwd, char *const *argv);

#endif

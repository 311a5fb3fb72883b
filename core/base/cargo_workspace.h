/* cargo_workspace.h - the manifests of a Rust workspace. The root package is the SDK, and each lab is a member.
 *
 * Cargo builds nothing if one member is missing, so dlab maintains the list `members`. It edits nothing else. */
#ifndef DLAB_CARGO_WORKSPACE_H
#define DLAB_CARGO_WORKSPACE_H

#include "base.h"

/* Whether the folder has a Cargo.toml that is no workspace around the SDK. */
bool cargo_is_foreign(const char *root);
/* Creates the root's and the lab's Cargo.toml if they are missing, and makes the lab a member. */
[[nodiscard]] int cargo_add_member(const char *root, const char *lab, struct err *);
/* Drops the members whose folder is missing or empty. */
[[nodiscard]] int cargo_drop_missing_members(const char *root, struct err *);
/* Makes the lab the only member, so that a broken manifest or a dependency of another lab cannot fail its build.
 * The packages that it depends on by path stay members. */
[[nodiscard]] int cargo_keep_only_member(const char *root, const char *lab, struct err *);

#endif

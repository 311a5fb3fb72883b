/* cargo_submission.h - prepares a submitted Cargo workspace for the build of one lab. */
#ifndef DLAB_CARGO_SUBMISSION_H
#define DLAB_CARGO_SUBMISSION_H

#include "intake.h"

/* Whether the command is the starter's `cargo build` of in->lab. */
bool cargo_submission_has_usual_build(struct intake *, const json_t *build);
/* Whether a manifest in any folder declares the package in->lab, and has not lost the folder above it. */
bool cargo_submission_has_package(struct intake *);
/* Whether a file is LAB/src/main.rs, in a package that expects the SDK in the folder above it. */
bool cargo_submission_is_member(struct intake *, const char *file);
/* With the starter's build command: removes old build output, adds missing manifests and leaves out the other labs. */
int cargo_submission_prepare(struct intake *, const json_t *entry, struct err *);

#endif

/* toolchain_probe.h - builds and runs a small program of dlab's own in a submission's language, isolated in the same
 * way. If that fails, the machine is at fault, and the submission must not get 0 points. */
#ifndef DLAB_TOOLCHAIN_PROBE_H
#define DLAB_TOOLCHAIN_PROBE_H

#include "grader.h"
#include "intake.h"
#include "workspace.h"

/* -1 and an error if a toolchain that the lab's commands use is broken. A toolchain that works is probed only once in
 * a run, by whichever worker needs it first. */
int toolchain_probe(const struct grading *, struct intake *, const struct workspace *, struct err *);
/* A sentence for the instructor if the toolchain would give the submission another meaning than its author's; or NULL.
 * It is in the intake's arena. */
const char *toolchain_doubt(const struct grading *, struct intake *, const char *log_path);

#endif

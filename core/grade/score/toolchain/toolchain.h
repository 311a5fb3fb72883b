/* toolchain.h - tells what the grading machine lacks from a student's error. */
#ifndef DLAB_TOOLCHAIN_H
#define DLAB_TOOLCHAIN_H

#include "base/workspace.h"
#include "grade/score/grader.h"

/* --- toolchain_probe.c: builds and runs a small program of dlab's own in a submission's language, isolated in the same
 * way. If that fails, the machine is at fault, and the submission must not get 0 points --- */

/* -1 and an error if a toolchain that the lab's commands use is broken. A toolchain that works is probed only once in
 * a run, by whichever worker needs it first. */
[[nodiscard]] int toolchain_probe(const struct grading *, struct intake *, const struct workspace *, struct err *);
/* A sentence for the instructor if the toolchain would give the submission another meaning than its author's; or NULL.
 * It is in the intake's arena. */
const char *toolchain_doubt(const struct grading *, struct intake *, const char *log_path);

/* --- missing_dependency.c: recognizes a build or a node that failed because this machine lacks something. The same
 * code may work on the student's machine, so such a failure is not a score of 0. A wrong import of the SDK or the
 * standard library gives the same messages, but is the student's mistake. In doubt, a dependency is missing --- */

/* The first line of `output` that reports a missing tool, library or network; NULL if none does.
 * `output` is that of a failed build, or the log of a node that did not start. The line is in the intake's arena. */
const char *missing_dependency(struct intake *, const char *output);
/* The same for the log of a node that crashed later, in which only a failed import counts. */
const char *missing_dependency_after_start(struct intake *, const char *log);

/* --- missing_import.c: reads a compiler's or an interpreter's message about an import that it cannot find --- */
/* True if it may name something that is installed on the student's machine. `following` is the output after it. */
bool is_missing_import(struct intake *, const char *line, const char *following);

/* --- version_differences.c: recognizes code that fails only with this version of a compiler or runtime --- */

/* -1 and an error if another version could accept the code. `output` is that of the failed command `build`, or a
 * node's log if `build` is NULL. It may repeat the build, and overwrites the file `log`. */
[[nodiscard]] int version_check(const struct grading *, struct intake *, const json_t *build, const char *log,
	const char *output, struct err *);

/* --- standard_names.c: recognizes a typo in a common name of a standard library --- */
/* `name` is a module, header or package, or a name imported from a Python module. `extension` gives the language, as
 * in ".py". Only two swapped letters or a dropped one count: many libraries add or change a letter (ujson, bson). */
bool misspells_standard_name(struct arena *, const char *name, const char *extension);

#endif

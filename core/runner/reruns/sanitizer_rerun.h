/* sanitizer_rerun.h - names the memory errors and the undefined behaviour of a C node that failed (code_findings.h).
 *
 * The last two functions add to the result's explanation and may offer advice. The verdict never changes. */
#ifndef DLAB_SANITIZER_RERUN_H
#define DLAB_SANITIZER_RERUN_H

#include "judge/play/run.h"

/* Whether a node of the failed run ended by itself. */
bool result_is_crash(const struct result *);
/* Repeats the run with a sanitized build of the node. False if there can be none. */
bool sanitizer_rerun(const struct run_spec *, struct result *, const char *run_file);
/* Reads the reports in the run itself, for a node that the learner built with a sanitizer. */
void sanitizer_read_run(const struct run_spec *, struct result *, const char *run_file);

/* --- sanitized_program.c: a C node's program with AddressSanitizer and UBSan.
 *
 * It is kept beside the program, as bin/.NAME.sanitized, because a sandbox hides .dlab. It has the program's
 * modification time for as long as it is current. */

/* Builds it if necessary. Returns its path, owned by the caller; NULL if it cannot be built. */
char *sanitized_program(const struct run_spec *);

#endif

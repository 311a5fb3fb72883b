/* source_slips.h - slips (slips.h) that neither an SDK nor the trace can see, found in the learner's source files.
 *
 * This is no linter. It has only expressions that cannot do what they seem to do in a node that runs in lockstep
 * (source_traps.h), and it reads only the functions that the failed run's stacks contain. */
#ifndef DLAB_SOURCE_SLIPS_H
#define DLAB_SOURCE_SLIPS_H

#include "run.h"

/* The stacks are those of stack_trace.h. Returns the first slip with its line, which the caller owns; or NULL. */
char *source_slip_find(const struct run_spec *, const struct result *, const json_t *stacks);
/* Appends a file that a stack names. Nothing if it is too large, or no regular file. */
void source_file_read(struct buf *, const char *cwd, const char *file);

#endif

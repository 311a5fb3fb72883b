/* source_lines.h - adds call stacks (call_stacks.h) to a failure that is about to be reported. */
#ifndef DLAB_SOURCE_LINES_H
#define DLAB_SOURCE_LINES_H

#include "run.h"

/* Updates the result and its run file. If it `repeats`, it runs the spec up to the failure. Otherwise only a crash gets
 * a stack, from the node's log. Whatever goes wrong, the verdict stays as it is. */
void source_lines_add(const struct run_spec *, bool repeats, struct result *, const char *run_file);

#endif

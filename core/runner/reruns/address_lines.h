/* address_lines.h - turns the code addresses in a compiled node's stack traces into source lines, with addr2line. */
#ifndef DLAB_ADDRESS_LINES_H
#define DLAB_ADDRESS_LINES_H

#include "run.h"

/* In each string of the array, replaces the lines "0xADDRESS" by frames that stack_trace.h reads. An address is that
 * of the program's file. Without addr2line or debug information, such lines are dropped. addr2line parses a file that
 * the learner made, so it gets the isolation of the run's nodes. */
void address_lines_resolve(json_t *texts, const struct run_spec *);

#endif

/* needs.h - compares what a test, a phase or a check needs (phase.h) with what a fabric offers on this machine. */
#ifndef DLAB_NEEDS_H
#define DLAB_NEEDS_H

#include "fabric/fabric.h"
#include "judge/lab/phase.h"

/* What a machine lacks if it forbids ptrace. */
enum { NEEDS_TRACING = NEEDS_WRITE_CRASH | NEEDS_DISK_MODEL };

/* What no node has on this fabric and machine. */
unsigned needs_missing_on(const struct fabric_ops *);
/* The row's `needs`, and those that follow from its faults. */
unsigned needs_of_test(const struct test *);
/* Ends the run without a verdict unless it has what its whole test needs. */
void needs_check_test(struct play *);
/* The same after the play, if the machine allowed none of its phases, and there is nothing to judge. */
void needs_check_phases(struct play *);
/* Adds "fault_tools" to the run's phase log. */
void needs_log_fault_tools(struct play *);

/* --- test_row.c: finds the settings in a lab's test row that would have no effect, or that the engine cannot run.
 *
 * A test that ignores its own faults passes wrong nodes, so such a row gets no verdict. What a row's own `play` reads
 * is not known here, so a row that has one is checked less. */

/* The first mistake, as a static clause; NULL if there is none. */
const char *test_row_mistake(const struct test *);
/* Whether the row's `script` is for the engine, which runs it before the workload's first request. */
bool test_row_has_steps(const struct test *);
/* After the play: reports each phase that it neither ran nor skipped, as not checked. */
void test_row_report_unreached(struct play *);

/* Whether the text has several steps, or begins with one that every script knows. It is in scene.c, with the steps. */
bool scene_looks_like_script(const char *);

#endif

/* needs.h - compares what a test, a phase or a check needs (phase.h) with what a fabric offers on this machine. */
#ifndef DLAB_NEEDS_H
#define DLAB_NEEDS_H

#include "fabric.h"
#include "phase.h"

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

#endif

/* machine_faults.h - the clock and disk faults that a test asks for in its table entry (lab.h). Not for labs. */
#ifndef DLAB_MACHINE_FAULTS_H
#define DLAB_MACHINE_FAULTS_H

#include "judge/lab/lab.h"

/* True if the test sets `disk`, or its schedule or script names a disk fault. */
bool test_needs_disks(const struct test *);
/* It has disk faults outside the phases that declare NEEDS_DISK_MODEL, and so cannot run without them. */
bool test_has_disk_faults(const struct test *);
/* Before the nodes start. Leaves the verdict open if the fabric cannot inject what the test needs. */
void machine_faults_check(struct play *);
/* Starts the random clock faults, if the test has any. */
void clock_faults_begin(struct play *);
/* Stops them, and corrects every clock that is wrong. */
void clock_faults_end(struct play *);
/* Keeps track of the clocks. Call for each fault that is injected. */
void clock_faults_note(struct play *, const struct fault *);
/* Call after a crash. With BIT_FLIPS, it may corrupt a file. */
void bit_flips_after_crash(struct play *, lane_set crashed);
/* After a failure: adds a notice on the data that disk faults had destroyed by then. */
void damage_notice(struct play *);

#endif

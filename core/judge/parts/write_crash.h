/* write_crash.h - steps for a crash right after a node's nth file write, whatever its files are called.
 *
 * In lockstep, nothing that the interrupted handler has printed leaves the node, so a checker sees whole handlers only.
 * The node may have saved what it never reported. */
#ifndef DLAB_WRITE_CRASH_H
#define DLAB_WRITE_CRASH_H

#include "judge/lab/lab.h"

/* If not, these crashes are reported as skipped. */
bool write_crash_is_supported(struct play *);
/* The first write from now is 1. False, with no fault, if it is not supported. */
bool write_crash_arm(struct play *, int node, int nth);
/* Waits until the node is down, at most so long. */
void write_crash_await(struct play *, int node, int64_t limit_ms);
/* True if the node is down. The caller restarts it. */
bool write_crash_disarm(struct play *, int node);
/* A script's word, before that of a storm: adds such crashes to it, and isolates those who could repair the damage. */
void write_crashes_in_storm(struct play *, lane_set unused, int64_t unused_n);
/* True for a quarter of the seeds of a randomized fault test, and for the others. */
bool has_write_crashes(struct play *);
bool has_no_write_crashes(struct play *);

#endif

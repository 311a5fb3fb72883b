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

#endif

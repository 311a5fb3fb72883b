/* torn_save.h - crashes a node between two saves of one handler, whatever its messages are called. */
#ifndef DLAB_TORN_SAVE_H
#define DLAB_TORN_SAVE_H

#include "judge/lab/lab.h"

/* Waits up to a second for the node's nth step (from 1) that sends a message after its files have changed. The node
 * crashes there, and restarts. Only that step's first save survives, and none of its messages: the node cannot send to
 * the others until the caller heals the network. False, with no fault, if there was no such step.
 *
 * Needs EXACT_TIME. Two saves of one file are separated only from their second occurrence (play_watch_saves). */
bool crash_between_saves(struct play *, int node, int nth);

#endif

/* short_workload.h - when the clients of an explored workload send their requests.
 *
 * The workload's time is divided into rounds. The first has no requests, so that the nodes can elect a leader. In each
 * other round, a few clients send one request each at nearly the same time. A fault lasts two rounds, so a held or
 * repeated message arrives while its receiver handles a later request. */
#ifndef DLAB_SHORT_WORKLOAD_H
#define DLAB_SHORT_WORKLOAD_H

#include "lab.h"

enum { WORKLOAD_ROUNDS = 5, FAULT_ROUNDS = 2 };

/* The time of a client's request number `request`, since the workload began; both count from 0. -1: there is none. */
int64_t short_workload_due_ns(const struct workload *, int client, int64_t request);

#endif

/* pollers.h - requests with which the grader watches a node. They are no part of the workload (op_is_poll). */
#ifndef DLAB_POLLERS_H
#define DLAB_POLLERS_H

#include "judge/lab/lab.h"

/* Pollers are numbered from 0, and each has a client that is reserved for it from its first poll on. Returns NULL, and
 * sends nothing, while that client is still waiting. */
struct op *play_poll(struct play *, int poller, int node, struct slice body, int64_t timeout_ms);
/* Notes in a client's message why it was sent. Other events stay as they are. */
void play_record_origin(const struct play *, struct event *);
/* In workload.c. */
bool play_workload_has_client(const struct play *, int client);

#endif

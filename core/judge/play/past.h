/* past.h - what could be known where: word travels between nodes in messages, and in nothing else.
 *
 * The clocks of the trace (trace_before) also follow clients, who carry no word from one node to another. Here only
 * messages between nodes, and between nodes and services, count: a place in the trace is known at a node when a chain
 * of them leads there (Lamport 1978, without the clients).
 *
 * Between the arrival of a message and the moment when the node has read it lies a time that nobody sees from outside.
 *   PAST_POSSIBLE  what has arrived may be known: to excuse a node, or to say that it could not have known.
 *   PAST_PROVEN    the node has written something that it could only write after it had read the message: to blame it.
 * In lockstep (sim) the two differ only in this: an answer proves nothing when it is the second one, or when the node
 * may have given the request up: SDKs drop it then. By the machine's clock no answer does: nodes have clocks, too. */
#ifndef DLAB_PAST_H
#define DLAB_PAST_H

#include "judge/lab/lab.h"

enum past { PAST_POSSIBLE, PAST_PROVEN, PAST_KINDS };

/* Word of event `a` had come to the node of event `b` before `b` (also when both are of one node, and a is not after
 * b). Both are places in the trace, of events at nodes; a CALL happens at the node that is asked. May be asked at any
 * time; each event is looked at once. */
bool was_known(struct play *, uint64_t a, uint64_t b, enum past);

/* The last place of that node or service of which word had come to the node of event `b` before `b`; 0: none. */
uint64_t known_until(struct play *, int lane, uint64_t b, enum past);

/* By which message did word of `a` come to the node of `b`: the place of its first RECV that brought it; 0: by none. */
uint64_t heard_at(struct play *, uint64_t a, uint64_t b, enum past);

#endif

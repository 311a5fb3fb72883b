/* voices.h - a client that asks all nodes the same, and believes what enough of them say.
 *
 * When f nodes may lie, an answer that f + 1 nodes give comes from at least one that does not. */
#ifndef DLAB_VOICES_H
#define DLAB_VOICES_H

#include "judge/lab/lab.h"

struct voices;
/* f + 1 of 3 f + 1 nodes. */
int voices_needed(const struct play *);
/* For a new request; in the run's arena. */
struct voices *voices_begin(struct play *);
/* Takes an answer. True when enough nodes have given it; op->node is then the one that came last. */
bool voices_agree(struct play *, struct voices *, struct op *, const struct event *reply);
/* The msg_id that all copies of the request share. */
int64_t voices_request_id(struct play *, const struct op *);
/* The event is some node's reply to the request. */
bool voices_answers(struct play *, const struct event *, const struct op *);
/* "n1 answered {...}; n2, n3 answered nothing" */
const char *say_voices(struct play *, const struct op *);
/* Ends the test: not enough nodes gave the same answer. */
_Noreturn void fail_voices(struct play *, const struct op *, const char *hint);

#endif

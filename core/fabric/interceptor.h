/* interceptor.h - lets the grader decide what becomes of each message between nodes. Only sim has this.
 *
 * The functions are called inside the fabric, so they must return, and must not call it except for the time.
 *
 * With twins, one node runs as two processes with the same name and key. Twin A has the node's own number, and twin B
 * has the number after the last node. Only this interface shows that number: in the trace both are the one node, and a
 * mark says which of them took part (byzantine_mark.h). */
#ifndef DLAB_INTERCEPTOR_H
#define DLAB_INTERCEPTOR_H

#include "trace/byzantine_mark.h"
#include "fabric.h"

enum { DELIVERIES_MAX = 3 };

enum delivery_fate { DELIVERY_SENT, DELIVERY_CUT, DELIVERY_WITHHELD };

/* One of the things that happen instead of a message. Strings are in the run's arena, or are the message's own. */
struct delivery {
	struct slice note; /* recorded first, if there is one */
	int note_arg;
	struct slice body; /* s == NULL: only the note */
	int dst;
	enum alteration alteration;
	enum delivery_fate fate;
	int64_t delay_ns;
};

struct interceptor {
	void *ctx;
	/* Returns how many deliveries replace the message. `dst` is never twin B. */
	int (*send)(void *ctx, int src, int dst, const struct envelope *, struct delivery out[DELIVERIES_MAX]);
	int twin; /* the node that runs twice, or LANE_NONE */
	/* A client's request on its way to twin A and twin B. Only `body` and `delay_ns` count. */
	void (*request)(void *ctx, struct delivery both[2]);
};

/* --- fabric_twins.c: replaces fabric_sim in a run whose interceptor names a twin (interceptor.h) --- */
extern const struct fabric_ops fabric_twins;

#endif

/* named_workloads.h - the built-in workloads, each with its checker, that lab.txt can name. */
#ifndef DLAB_NAMED_WORKLOADS_H
#define DLAB_NAMED_WORKLOADS_H

#include "judge/lab/live_check.h"

struct named_workload {
	const char *name;
	const struct call *calls;
	struct part part;
	struct live_check live;   /* it has the part's `begin`, and by default its `judge` */
	bool checks_any_requests; /* its checker assumes nothing about the values, so a grader may draw them */
	bool has_isolation;       /* it takes `isolation:` */
};

extern const struct named_workload named_workloads[]; /* ended by one without a name */

const struct named_workload *named_workload_find(struct slice name);

/* --- linearizable_workloads.c: clients and checkers of four linearizable objects, for named_workloads.c --- */
extern const struct call lin_register_calls[], lin_kv_calls[], lin_queue_calls[];

void lin_register_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void lin_kv_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void lin_queue_next(struct play *, struct op *, struct rng *, struct buf *body, void *);

/* These read everything from the requests and replies, so they also check requests that a grader has drawn. */
void need_lin_register(struct play *);
void need_lin_kv(struct play *);
void need_lin_counter(struct play *);
void need_lin_queue(struct play *);

#endif

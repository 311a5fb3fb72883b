/* kv_bulk.h - many requests to a replicated store, each with one possible result. They exceed a fixed capacity for
 * keys, sessions or waiting clients. kv.h does not track them, so its clients must not read what they write. */
#ifndef DLAB_KV_BULK_H
#define DLAB_KV_BULK_H

#include "judge/lab/lab.h"

enum { KV_BURST = 70 };

struct kv_bulk {
	lane_set nodes;       /* whom to ask; they have a connected majority */
	size_t n;
	/* The request with this number. An update needs a session, because it may be retried. */
	const char *(*body)(struct play *, size_t i);
	int64_t (*value)(size_t i); /* what a read must return; NULL for updates, which must succeed */
	bool concurrent;      /* KV_BURST at a time, instead of one after another */
	int64_t extra_ms;     /* added to the time limit of each request */
	const char *rule, *expected, *hint; /* for a wrong result; `expected` gives the reason */
	const char *property; /* of kv_findings.h; NULL: linearizability */
};

/* Returns the node that gave the last result. */
int kv_bulk_need(struct play *, const struct kv_bulk *);

#endif

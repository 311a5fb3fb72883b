/* sidecar.h - the lesson's settings, the control plane's configurations, and the rules that every run is checked
 * against. In a call's op, `value` says whether it is idempotent. */
#ifndef DLAB_SIDECAR_H
#define DLAB_SIDECAR_H

#include "parts/proxy.h"

enum { MAX_ATTEMPTS = 2, ATTEMPT_MS = 500, EJECT_AFTER = 3, EJECT_MS = 1000, HOSTS = 4, MARGIN_MS = 100 };
enum policy { ROUND_ROBIN, WEIGHTED, LEAST_CONN, RING_HASH, POLICIES };

struct config {
	int64_t epoch;           /* 0: a new one */
	enum policy policy;
	int weights[HOSTS + 1];  /* by node; 0: not listed */
	int canary, percent;     /* canary 0: none */
	bool is_reversed;        /* the order of the hosts in the message */
	const struct op *op;
	const struct config *earlier;
};

/* Checks each attempt's host, duration and outcome. `latest` is the last configuration that was sent. A test demands
 * the mechanisms of its own part and of the earlier ones. Needs exact steps, and does nothing without them. */
void need_sidecar_rules(struct play *, const struct config *latest);

#endif
